using System.Collections.ObjectModel;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Http;

/// <summary>An HTTP request, with what its connection shows of the client.</summary>
/// <param name="Method">GET, HEAD, POST and so on.</param>
/// <param name="Target">Path and query as they were sent.</param>
/// <param name="Headers">By name, in any case. The values of a repeated header are joined.</param>
/// <param name="RemoteAddress">Where the connection comes from; that may be a proxy.</param>
public sealed record HttpRequest(string Method, string Target, IReadOnlyDictionary<string, string> Headers, IPAddress RemoteAddress)
{
    /// <summary>Without the query and without a slash at its end; not decoded.</summary>
    public string Path { get; } = "/" + Target.Split('?', 2)[0][1..].TrimEnd('/');

    /// <summary>The parameters of the query in their order, decoded.</summary>
    public IReadOnlyList<(string Name, string Value)> Query { get; } = ParseQuery(Target);

    /// <summary>What stood in the path in place of the parameters of the route's template, decoded.</summary>
    public IReadOnlyDictionary<string, string> PathParameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The request's own copy.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The address of this machine at which the connection has arrived.</summary>
    public IPAddress LocalAddress { get; init; } = IPAddress.None;

    /// <summary>The name of the listener that has accepted the connection; null for a request from within the process.</summary>
    public string? Listener { get; init; }

    /// <summary>One that the listener has asked for and trusts; null when there is none.</summary>
    public X509Certificate2? ClientCertificate { get; init; }

    /// <summary>Whether the response may be compressed.</summary>
    public bool AcceptsGzip => Header("Accept-Encoding")?.Split(',', StringSplitOptions.TrimEntries).Any(IsGzip) == true;

    public string? Header(string name) => Headers.GetValueOrDefault(name);

    private static (string Name, string Value)[] ParseQuery(string target) => target.Split('?', 2) is not [_, var query] ? [] :
    [
        .. from parameter in query.Split('&', StringSplitOptions.RemoveEmptyEntries)
           let pair = parameter.Split('=', 2)
           select (WebUtility.UrlDecode(pair[0]), WebUtility.UrlDecode(pair.ElementAtOrDefault(1) ?? "")),
    ];

    private static bool IsGzip(string encoding) => encoding.Equals("gzip", StringComparison.OrdinalIgnoreCase)
        || (encoding.StartsWith("gzip;", StringComparison.OrdinalIgnoreCase) && !encoding.EndsWith("q=0", StringComparison.Ordinal));
}
