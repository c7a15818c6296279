using System.Diagnostics;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// Lets one thread at a time create, delete or promote the log of a name. Each of these takes several steps on the disk, between which
/// the directory of that name is not what the store says. Logs of other names do not wait. Reentrant.
/// </summary>
internal sealed class LogNameLocks
{
    // A healthy disk has promoted a copy by then.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    // Only names that are in use have an entry.
    private readonly Dictionary<TopicPartition, Entry> _entries = [];

    public Held Enter(TopicPartition name)
    {
        Join(name).Lock.Enter();
        return new(this, name);
    }

    /// <summary>Null if the name has been in use for long. Repeated attempts do not wait again for the same hang.</summary>
    public Held? TryEnter(TopicPartition name)
    {
        Entry entry = Join(name);
        TimeSpan left = Patience - Stopwatch.GetElapsedTime(entry.SinceTicks);
        if (entry.Lock.TryEnter(left > TimeSpan.Zero ? left : TimeSpan.Zero)) return new(this, name);
        Leave(name, isHolder: false);
        return null;
    }

    private Entry Join(TopicPartition name)
    {
        lock (_entries)
        {
            if (!_entries.TryGetValue(name, out Entry? entry)) _entries[name] = entry = new();
            entry.Users++;
            return entry;
        }
    }

    private void Leave(TopicPartition name, bool isHolder)
    {
        lock (_entries)
        {
            Entry entry = _entries[name];
            if (isHolder) entry.Lock.Exit();
            if (--entry.Users == 0) _entries.Remove(name);
        }
    }

    public readonly struct Held(LogNameLocks locks, TopicPartition name) : IDisposable
    {
        public void Dispose() => locks.Leave(name, isHolder: true);
    }

    private sealed class Entry
    {
        public Lock Lock { get; } = new();

        public long SinceTicks { get; } = Stopwatch.GetTimestamp();

        public int Users { get; set; }
    }
}
