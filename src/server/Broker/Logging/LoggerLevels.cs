using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// The levels of this node's loggers. They can be changed at run time (KIP-412) and are not persisted. A logger without its own level
/// inherits that of its nearest ancestor by name, up to the root. Thread-safe.
/// </summary>
public sealed class LoggerLevels
{
    private ImmutableSortedDictionary<string, LogLevel> _levels = ImmutableSortedDictionary.Create<string, LogLevel>(StringComparer.Ordinal)
        .Add(KafkaLoggers.Root, LogLevel.Information);

    private string[] _named = [KafkaLoggers.Root];
    private int _version;

    /// <summary>Incremented on every change, so that loggers can cache their level.</summary>
    public int Version => Volatile.Read(ref _version);

    /// <summary>Every logger with its effective level, sorted by name.</summary>
    public IEnumerable<(string Name, LogLevel Level)> All
    {
        get
        {
            ImmutableSortedDictionary<string, LogLevel> levels = _levels;
            return KafkaLoggers.Names.Union(_named).Order(StringComparer.Ordinal).Select(name => (name, LevelOf(levels, name)));
        }
    }

    /// <summary>As with log4j, a logger that was ever given a level exists.</summary>
    public bool Exists(string name) => _named.Contains(name) || KafkaLoggers.Names.Contains(name);

    public LogLevel LevelOf(string name) => LevelOf(_levels, name);

    public void Set(string name, LogLevel level)
    {
        if (!_named.Contains(name)) ImmutableInterlocked.Update(ref _named, static (named, added) => [.. named, added], name);
        ImmutableInterlocked.Update(ref _levels, static (levels, change) => levels.SetItem(change.name, change.level), (name, level));
        Interlocked.Increment(ref _version);
    }

    /// <summary>Makes a logger inherit its level again; the root keeps its own.</summary>
    public void Unset(string name)
    {
        if (name == KafkaLoggers.Root) return;
        ImmutableInterlocked.Update(ref _levels, static (levels, removed) => levels.Remove(removed), name);
        Interlocked.Increment(ref _version);
    }

    private static LogLevel LevelOf(ImmutableSortedDictionary<string, LogLevel> levels, string name)
    {
        for (string ancestor = name; ; ancestor = ancestor[..ancestor.LastIndexOf('.')])
        {
            if (levels.TryGetValue(ancestor, out LogLevel level)) return level;
            if (!ancestor.Contains('.', StringComparison.Ordinal)) return levels[KafkaLoggers.Root];
        }
    }
}
