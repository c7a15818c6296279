using System.Net;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>
/// One log-in, or all visitors where there is none: connections, and what was seen through them. Nothing is shared between sessions, so
/// nobody sees what was answered to somebody else.
/// </summary>
internal sealed class ConsoleSession : IDisposable
{
    public const long LifetimeMs = 8 * 60 * 60 * 1000;

    private readonly IConsoleNode _node;
    private readonly Entrance _entrance;
    private readonly Func<ISaslClient>? _logIn;
    private readonly long _endsAtMs;
    private volatile object? _checkedUsers;

    /// <param name="node">Serves it.</param>
    /// <param name="entrance">Where it comes in.</param>
    /// <param name="principal">Whose it is.</param>
    /// <param name="host">As from where brokers are to treat its requests; null for this node.</param>
    /// <param name="logIn">Holds the password, which every new connection needs; null where nobody logs in.</param>
    /// <param name="endsAtMs">When the log-in is over at the latest.</param>
    public ConsoleSession(
        IConsoleNode node, Entrance entrance, Principal principal, IPAddress? host, Func<ISaslClient>? logIn = null, long? endsAtMs = null)
    {
        _node = node;
        _entrance = entrance;
        _logIn = logIn;
        UsedAtMs = node.NowMs;
        _endsAtMs = logIn is null ? long.MaxValue : Math.Min(UsedAtMs + LifetimeMs, endsAtMs ?? long.MaxValue);
        (Principal, Host) = (principal, host);
        Link = host is null ? entrance.Connect(logIn) : entrance.Introduce(principal, host);
        Watch = new ClusterWatch(Link, node);
    }

    public Principal Principal { get; }

    public IPAddress? Host { get; }

    public ClusterLink Link { get; }

    public ClusterWatch Watch { get; }

    /// <summary>Records are searched by one call at a time: a visitor takes one processor at most.</summary>
    public SemaphoreSlim ReadingTurn { get; } = new(1, 1);

    public long UsedAtMs { get; set; }

    /// <summary>Whether its time is over, or its user was deleted or has another password.</summary>
    public bool HasEnded()
    {
        if (_node.NowMs >= _endsAtMs) return true;
        object users = _node.Image.ScramCredentials;
        if (_logIn is not null && users != _checkedUsers && _entrance.Identify(_logIn()) is null) return true;
        _checkedUsers = users;
        return false;
    }

    public void Dispose() => Link.Dispose();
}
