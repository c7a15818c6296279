using System.Net;
using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>What a request shows of its sender.</summary>
/// <param name="Key">The cookie of a log-in.</param>
internal sealed record Caller(string? Key, HttpRequest Request)
{
    public IPAddress Address => Request.RemoteAddress;

    /// <summary>The address is a proxy's, so the browser's is unknown.</summary>
    public bool IsProxied => RequestOrigin.IsProxied(Request);
}
