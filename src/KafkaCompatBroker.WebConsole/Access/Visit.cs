using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>What a request shows of its sender.</summary>
/// <param name="Key">The cookie of a log-in.</param>
/// <param name="Address">Where the connection comes from.</param>
/// <param name="IsProxied">That is a proxy, and where the browser is cannot be known.</param>
/// <param name="Certificate">One that the endpoint has asked for and trusts.</param>
internal sealed record Visit(string? Key, IPAddress Address, bool IsProxied, X509Certificate2? Certificate);
