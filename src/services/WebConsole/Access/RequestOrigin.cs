using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Protects the console against cross-site requests and DNS rebinding.</summary>
internal static class RequestOrigin
{
    // A form cannot send this header, and another site's script only after a CORS preflight, which is never granted.
    private const string OwnHeader = "X-Kafka-Console";

    /// <exception cref="RefusedCallException">The request may be another site's.</exception>
    public static void Check(HttpRequest request, BrokerConfig config)
    {
        if (FindProblem(request, config) is { } problem) throw RefusedCallException.Forbidden(problem);
        if (request.Method is not ("GET" or "HEAD") && request.Header(OwnHeader) is null)
        {
            throw RefusedCallException.Forbidden($"The header {OwnHeader} is missing.");
        }
    }

    /// <summary>Why a browser's request may come from another site; null if it does not.</summary>
    public static string? FindProblem(HttpRequest request, BrokerConfig config)
    {
        // To the browser, a site that points its name at this node has the same origin; only the Host header shows it.
        string host = HostOf(request);
        if (!IsOwn(host, config)) return $"This node is not known as {host}: add that name to {ConsoleConfig.HostsProperty}.";
        return IsOfSameOrigin(request) ? null : "This node serves no pages of other sites. A proxy has to pass on the Host header.";
    }

    /// <summary>Whether the user is on this machine, and not behind a proxy on it.</summary>
    public static bool IsThisMachine(HttpRequest request) =>
        IPAddress.IsLoopback(request.RemoteAddress) && IsLoopback(HostOf(request))
        && (request.Header("Origin") is not { } origin || IsLoopback(HostOf(origin)))
        && !IsProxied(request);

    public static bool IsProxied(HttpRequest request) =>
        (request.Header("Forwarded") ?? request.Header("X-Forwarded-For") ?? request.Header("X-Real-IP")) is not null;

    /// <summary>Whether a proxy forwards the request for a name that the operator has given to the console.</summary>
    public static bool IsOfKnownProxy(HttpRequest request, BrokerConfig config) =>
        IsProxied(request) && config.Observation.Console.Hosts.Contains(HostOf(request));

    public static bool IsBrowser(HttpRequest request) =>
        request.Header("Origin") is not null || request.Header("User-Agent")?.StartsWith("Mozilla/", StringComparison.Ordinal) == true;

    // Browsers send Sec-Fetch-Site only to HTTPS and to localhost.
    private static bool IsOfSameOrigin(HttpRequest request) => request.Header("Sec-Fetch-Site") is { } site
        ? site is "same-origin" or "none"
        : request.Header("Origin") is not { } origin || AreSame(origin.Split("://", 2)[^1], request.Header("Host"));

    private static bool IsOwn(string host, BrokerConfig config) => host.Length > 0
        && (IPAddress.TryParse(host, out _) || IsLoopback(host) || config.Observation.Console.Hosts.Contains(host)
            || AreSame(host, config.Observation.Host) || AreSame(host, Dns.GetHostName())
            || config.Listeners.Any(listener => AreSame(host, listener.Host) || AreSame(host, listener.AdvertisedHost))
            || (config.Listeners.Any(static listener => !listener.NamesHost) && MachineNames.OfProcess.Any(name => AreSame(host, name))));

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static string HostOf(HttpRequest request) => HostOf($"http://{request.Header("Host")}");

    private static string HostOf(string origin) => Uri.TryCreate(origin, UriKind.Absolute, out Uri? address) ? address.DnsSafeHost : "";

    private static bool AreSame(string name, string? other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
