using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>What a request shows of its sender.</summary>
/// <param name="Key">The cookie of a log-in.</param>
/// <param name="Address">Where the connection comes from.</param>
/// <param name="IsProxied">The address is a proxy's, so the browser's is unknown.</param>
/// <param name="Certificate">A client certificate that the HTTP listener trusts.</param>
internal sealed record Caller(string? Key, IPAddress Address, bool IsProxied, X509Certificate2? Certificate);
