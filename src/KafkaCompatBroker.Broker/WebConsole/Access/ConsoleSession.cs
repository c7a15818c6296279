using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.WebConsole.Cluster;
using KafkaCompatBroker.Coordination.Security;

namespace KafkaCompatBroker.Broker.WebConsole.Access;

/// <summary>
/// One log-in, or all visitors where there is none: connections, and what was seen through them. Nothing is shared between sessions, so
/// nobody sees what was answered to somebody else.
/// </summary>
internal sealed class ConsoleSession : IDisposable
{
    public const long LifetimeMs = 8 * 60 * 60 * 1000;

    private readonly ConsoleNode _node;
    private readonly Entrance _entrance;
    private readonly Func<ISaslClient>? _logIn;
    private readonly long _endsAtMs;
    private volatile object? _checkedUsers;

    /// <param name="node">Serves it.</param>
    /// <param name="entrance">Where it comes in.</param>
    /// <param name="logIn">Holds the password, which every new connection needs; null where nobody logs in.</param>
    /// <param name="identity">Who has logged in.</param>
    public ConsoleSession(ConsoleNode node, Entrance entrance, Func<ISaslClient>? logIn = null, SaslIdentity? identity = null)
    {
        _node = node;
        _entrance = entrance;
        _logIn = logIn;
        UsedAtMs = node.NowMs;
        _endsAtMs = identity is null ? long.MaxValue : Math.Min(UsedAtMs + LifetimeMs, identity.EndsAtMs ?? long.MaxValue);
        Principal = identity is null ? Principal.Anonymous : new(Principal.UserType, identity.Name);
        Link = entrance.Connect(logIn);
        Watch = new ClusterWatch(Link, node);
    }

    public Principal Principal { get; }

    public ClusterLink Link { get; }

    public ClusterWatch Watch { get; }

    /// <summary>Records are searched by one call at a time: a visitor takes one processor at most.</summary>
    public SemaphoreSlim ReadingTurn { get; } = new(1, 1);

    public long UsedAtMs { get; set; }

    /// <summary>Whether its time is over, or its user was deleted or has another password.</summary>
    public bool HasEnded()
    {
        if (_node.NowMs >= _endsAtMs) return true;
        object users = _node.Cluster.Image.ScramCredentials;
        if (_logIn is not null && users != _checkedUsers && _entrance.Identify(_logIn()) is null) return true;
        _checkedUsers = users;
        return false;
    }

    public void Dispose() => Link.Dispose();
}
