using System.Net;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>
/// The connections and cached cluster state of one log-in, or of all anonymous users. Sessions share nothing, so no user sees the responses
/// to another's requests.
/// </summary>
internal sealed class ConsoleSession : IDisposable
{
    public const long LifetimeMs = 8 * 60 * 60 * 1000;

    private readonly IConsoleNode _node;
    private readonly ConsoleListener _access;
    private readonly Func<ISaslClient>? _logIn;
    private readonly long _endsAtMs;
    private volatile object? _checkedUsers;

    /// <param name="node">The node that serves the console.</param>
    /// <param name="access">The listener that its connections use.</param>
    /// <param name="principal">Its user.</param>
    /// <param name="host">The client host that brokers are to authorize; null for the address of this node.</param>
    /// <param name="logIn">Holds the password, which every new connection needs; null where nobody logs in.</param>
    /// <param name="endsAtMs">When the credentials expire.</param>
    public ConsoleSession(
        IConsoleNode node, ConsoleListener access, Principal principal, IPAddress? host, Func<ISaslClient>? logIn = null,
        long? endsAtMs = null)
    {
        _node = node;
        _access = access;
        _logIn = logIn;
        UsedAtMs = node.NowMs;
        _endsAtMs = logIn is null ? long.MaxValue : Math.Min(UsedAtMs + LifetimeMs, endsAtMs ?? long.MaxValue);
        (Principal, Host) = (principal, host);
        Link = host is null ? access.Connect(logIn) : access.Introduce(principal, host);
        Cache = new OverviewCache(Link, node);
    }

    public Principal Principal { get; }

    public IPAddress? Host { get; }

    public ClusterLink Link { get; }

    public OverviewCache Cache { get; }

    /// <summary>Lets one call at a time search records, so a user takes one processor at most.</summary>
    public SemaphoreSlim ReadingTurn { get; } = new(1, 1);

    public long UsedAtMs { get; set; }

    /// <summary>Whether it has expired, or its user was deleted or has a new password.</summary>
    public bool HasEnded()
    {
        if (_node.NowMs >= _endsAtMs) return true;
        object users = _node.Image.ScramCredentials;
        if (_logIn is not null && users != _checkedUsers && _access.Identify(_logIn()) is null) return true;
        _checkedUsers = users;
        return false;
    }

    public void Dispose() => Link.Dispose();
}
