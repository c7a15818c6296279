using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Who is at the console. Without visitors there is no timer, no connection and no history. Any thread.</summary>
internal sealed class ConsoleSessions(IConsoleNode node) : IDisposable
{
    // Each has a connection to every broker, and a picture of the cluster.
    private const int SessionsMax = 64;
    private const int KeyLength = 64;

    private readonly Lock _lock = new();

    // Changed under the lock; concurrent for the socket callback, which must not wait for it.
    private readonly ConcurrentDictionary<string, ConsoleSession> _sessions = [];
    private Entrance? _entrance;
    private ITimer? _timer;

    /// <summary>The way into the cluster as the listeners are now. When it becomes another, all sessions end.</summary>
    /// <exception cref="RefusedCallException">There is none.</exception>
    public Entrance FindEntrance()
    {
        if (!node.Config.IsBroker)
            throw new RefusedCallException(HttpStatusCode.NotFound, "This node is only a controller: open the console of a broker.");
        lock (_lock)
        {
            if (!node.IsRunning)
                throw new RefusedCallException(HttpStatusCode.ServiceUnavailable, "This broker is starting or stopping.");
            ListenerIdentity listener = Entrance.Choose(node);
            if (_entrance is not null && _entrance.Listener == listener) return _entrance;
            EndAll();
            return _entrance = new Entrance(node, listener);
        }
    }

    /// <summary>Whether a cookie is that of a log-in. The keys of other sessions can be guessed, and contain a blank.</summary>
    public bool IsLoggedIn(string? key) => key is not null && !key.Contains(' ') && _sessions.ContainsKey(key);

    /// <summary>The session of a visit; null when the visitor has to log in.</summary>
    public ConsoleSession? Find(Visit visit)
    {
        string? key = visit.Key;
        Entrance entrance;
        ConsoleSession? session;
        lock (_lock)
        {
            entrance = FindEntrance();
            if (!entrance.NeedsLogIn)
            {
                Principal visitor = entrance.Identify(visit);
                IPAddress? host = HostOf(visitor, visit, entrance);
                key = $"{host} {visitor}";
                if (!_sessions.ContainsKey(key)) Add(key, new ConsoleSession(node, entrance, visitor, host));
            }

            if (key is null || !_sessions.TryGetValue(key, out session)) return null;
        }

        if (entrance.NeedsLogIn && (session.HasEnded() || !Equals(session.Host, HostOf(session.Principal, visit, entrance))))
        {
            End(key);
            return null;
        }

        session.UsedAtMs = node.NowMs;
        return session;
    }

    /// <summary>Gives the key of a new session. The delay after a failure cannot be cancelled, or guessing could skip it.</summary>
    public async Task<string> LogInAsync(Arguments given, Visit visit)
    {
        Entrance entrance = FindEntrance();
        Func<ISaslClient>[] ways = given.TextOrNull("token") is { Length: > 0 } token
            ? Credentials.OfToken(token) : Credentials.OfPassword(given.Text("user"), given.Text("password"));
        foreach (Func<ISaslClient> way in ways)
        {
            if (entrance.Identify(way()) is not { } identity) continue;
            Principal visitor = new(Principal.UserType, identity.Name);
            ConsoleSession session = new(node, entrance, visitor, HostOf(visitor, visit, entrance), way, identity.EndsAtMs);
            string key = RandomNumberGenerator.GetHexString(KeyLength);
            lock (_lock)
            {
                // The node may have stopped meanwhile, or changed its listeners.
                if (FindEntrance() != entrance) break;
                Add(key, session);
            }

            ConsoleLog.ConsoleLogIn(node.Logger, session.Principal.Text, visit.Address);
            return key;
        }

        ConsoleLog.ConsoleLogInFailed(node.Logger, visit.Address);
        await Task.Delay(entrance.FailureDelay, node.Time).ConfigureAwait(false);
        throw new RefusedCallException(HttpStatusCode.Unauthorized, "The cluster does not accept these credentials.");
    }

    public void End(string? key)
    {
        lock (_lock)
        {
            if (key is not null && _sessions.TryRemove(key, out ConsoleSession? session)) session.Dispose();
            if (!_sessions.IsEmpty) return;
            _timer?.Dispose();
            _timer = null;
        }
    }

    public void Dispose()
    {
        lock (_lock) EndAll();
    }

    private void EndAll() => _sessions.Keys.ToList().ForEach(End);

    private void Add(string key, ConsoleSession session)
    {
        // Whoever has the most makes room, so that nobody can log the others out.
        if (_sessions.Count >= SessionsMax)
        {
            End(_sessions.GroupBy(static one => one.Value.Principal).MaxBy(static all => all.Count())!
                .MinBy(static one => one.Value.UsedAtMs).Key);
        }

        _sessions[key] = session;
        TimeSpan interval = TimeSpan.FromMilliseconds(Trend.StepMs);
        _timer ??= node.Time.CreateTimer(_ => KeepUp(), null, interval, interval);
    }

    /// <summary>Goes on with the history of those who were here lately, and ends the sessions of the others.</summary>
    private void KeepUp()
    {
        KeyValuePair<string, ConsoleSession>[] sessions;
        lock (_lock) sessions = [.. _sessions];
        foreach ((string key, ConsoleSession session) in sessions)
        {
            if (node.NowMs - session.UsedAtMs >= Trend.SpanMs || session.HasEnded()) End(key);
            else _ = session.Watch.LookAsync();
        }
    }

    // Brokers see the address of this node unless they are told the browser's, which an ACL that tells hosts apart is about.
    private IPAddress? HostOf(Principal principal, Visit visit, Entrance entrance)
    {
        if (!IsBoundToHosts(principal)) return entrance.TakesCertificates ? visit.Address : null;
        return !visit.IsProxied ? visit.Address : throw RefusedCallException.Forbidden(
            $"The ACLs of {principal} depend on the client's host, which a proxy hides. Open the console without one.");
    }

    private bool IsBoundToHosts(Principal principal) => node.Authorizer is { } rules && !rules.IsSuperUser(principal.Text)
        && node.Image.Acls.Values.Any(
            acl => acl.Host != AclNames.Wildcard && (acl.Principal == principal.Text || acl.Principal == AclNames.AnyUser));
}
