using System.Net;
using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>What a request shows of its sender.</summary>
/// <param name="Key">The cookie of a log-in.</param>
internal sealed record Caller(string? Key, HttpRequest Request)
{
    public IPAddress Address => Request.RemoteAddress;

    /// <summary>A browser that has once sent a password to this host also sends it with the requests of other sites.</summary>
    public string? Authorization => RequestOrigin.IsBrowser(Request) ? null : Request.Header("Authorization");

    /// <summary>The address is a proxy's, so the browser's is unknown.</summary>
    public bool IsProxied => RequestOrigin.IsProxied(Request);
}
