using System.Net;
using KafkaCompatBroker.Metadata.Security;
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
    private readonly long _endsAtMs;
    private volatile Login? _login;

    /// <param name="node">The node that serves the console.</param>
    /// <param name="access">The listener that its connections use.</param>
    /// <param name="principal">Its user.</param>
    /// <param name="host">The client host that brokers are to authorize; null for the address of this node.</param>
    /// <param name="login">Holds the password, which every new connection needs; null where nobody logs in.</param>
    public ConsoleSession(IConsoleNode node, ConsoleListener access, Principal principal, IPAddress? host, Login? login = null)
    {
        _node = node;
        _login = login;
        UsedAtMs = node.MonotonicMs;
        _endsAtMs = login is null ? long.MaxValue : UsedAtMs + LifetimeMs;
        Principal = principal;
        Host = host;
        Link = host is null ? access.Connect(login?.NewClient) : access.Introduce(principal, host);
        Cache = new OverviewCache(Link, node);
    }

    public Principal Principal { get; }

    public IPAddress? Host { get; }

    public ClusterLink Link { get; }

    public OverviewCache Cache { get; }

    /// <summary>Lets one call at a time search records, so a user takes one processor at most.</summary>
    public SemaphoreSlim ReadingTurn { get; } = new(1, 1);

    public long UsedAtMs { get; set; }

    /// <summary>Whether it has expired, or the listener no longer accepts its credentials.</summary>
    public bool HasEnded()
    {
        if (_node.MonotonicMs >= _endsAtMs) return true;
        if (_login is not { } login) return false;
        if (login.Renew(_node.NowMs) is not { } renewed) return true;
        _login = renewed;
        return false;
    }

    public void Dispose() => Link.Dispose();
}
