using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>Warns the operator about what other machines can read over HTTP without authentication.</summary>
internal static partial class HttpExposure
{
    /// <param name="node">The node, with its listeners bound.</param>
    /// <param name="endpoints">The endpoints that serve HTTP.</param>
    /// <param name="metricsOnly">The endpoint that serves only metrics, or null.</param>
    public static void Warn(IConsoleNode node, IEnumerable<IPEndPoint> endpoints, IPEndPoint? metricsOnly = null)
    {
        if (ShowingMessages(node, endpoints) is { Length: > 0 } console) MessagesExposed(node.Logger, console);
        IPv6Exposure.Warn(node.Logger, endpoints.Where(endpoint => FindOpen(node, [endpoint], null).Any()).Except(node.Endpoints.Values));
        if (metricsOnly is not null && FindOpen(node, [], metricsOnly).Any()) IPv6Exposure.Warn(node.Logger, [metricsOnly]);
        if (node.Authorizer is not null && ShowingNames(node, endpoints, metricsOnly) is { Length: > 0 } reachable)
        {
            NamesExposed(node.Logger, reachable, ObservationConfig.MetricsAuthenticationProperty.Name);
        }
    }

    /// <param name="node">The node, with its listeners bound.</param>
    /// <param name="endpoint">A listener of the Schema Registry.</param>
    /// <param name="isOpen">Whether it needs no authentication.</param>
    /// <param name="takesCertificates">Whether it asks clients for certificates.</param>
    public static void WarnOfRegistry(IConsoleNode node, IPEndPoint endpoint, bool isOpen, bool takesCertificates)
    {
        bool isReachable = !IPAddress.IsLoopback(endpoint.Address);
        if (isOpen) IPv6Exposure.Warn(node.Logger, [endpoint]);
        if (isOpen && isReachable) RegistryExposed(node.Logger, endpoint, RegistryConfig.ListenersProperty.Name);
        foreach (ListenerIdentity listener in HttpAuthenticator.SaslListenersOf(node))
        {
            if (isReachable && listener.Sasl!.AcceptsUnsignedTokens) UnsignedTokens(node.Logger, listener.Name, endpoint);
            if (!takesCertificates && listener.Tls is { RequiresCertificates: true }) UsersRefused(node.Logger, listener.Name, endpoint);
        }
    }

    /// <summary>What other machines can read there without a log-in, and how to end that. The parameters are those of Warn.</summary>
    public static IEnumerable<string> FindOpen(IConsoleNode node, IPEndPoint[] endpoints, IPEndPoint? metricsOnly)
    {
        if (ShowingMessages(node, endpoints) is { Length: > 0 } console)
        {
            yield return $"the console at {console} shows messages. Set console.mode=off, or console.listener.name to a listener with "
                + "SASL.";
        }

        if (ShowingNames(node, endpoints, metricsOnly) is { Length: > 0 } metrics)
        {
            yield return $"the metrics at {metrics} show the names of topics, groups and users. Set "
                + $"{ObservationConfig.MetricsAuthenticationProperty.Name}=true, or false to accept this.";
        }
    }

    /// <summary>The same for a listener of a Schema Registry that needs no authentication.</summary>
    public static IEnumerable<string> FindOpenRegistry(IPEndPoint endpoint) => IPAddress.IsLoopback(endpoint.Address) ? []
        : [$"the Schema Registry at {endpoint} is open. Require authentication, or bind {RegistryConfig.ListenersProperty.Name} to "
            + "127.0.0.1."];

    private static string ShowingMessages(IConsoleNode node, IEnumerable<IPEndPoint> endpoints) =>
        Reachable(endpoints.Where(endpoint => MessageAccess.IsOpenToAll(node, isAtKafkaPort: node.Endpoints.Values.Contains(endpoint))));

    // An operator who has set the property has chosen.
    private static string ShowingNames(IConsoleNode node, IEnumerable<IPEndPoint> endpoints, IPEndPoint? metricsOnly) =>
        node.Config.Observation.MetricsRequireAuthentication is not null ? ""
        : Reachable((HttpAuthenticator.IsSecured(node) ? [] : endpoints).Append(metricsOnly).OfType<IPEndPoint>());

    private static string Reachable(IEnumerable<IPEndPoint> endpoints) =>
        string.Join(", ", endpoints.Where(static endpoint => !IPAddress.IsLoopback(endpoint.Address)));

    [LoggerMessage(
        660, LogLevel.Warning,
        "Anybody who reaches {Endpoints} can read messages in the console without authentication. Set console.mode=off, bind http.listener "
        + "to 127.0.0.1, or let the console use a listener with SASL")]
    private static partial void MessagesExposed(ILogger logger, string endpoints);

    [LoggerMessage(
        661, LogLevel.Warning,
        "Anybody who reaches {Endpoints} can read the names of topics, groups and users in /metrics, whatever the ACLs say. "
        + "Set {Property}=true to require authentication, or false to accept this")]
    private static partial void NamesExposed(ILogger logger, string endpoints, string property);

    [LoggerMessage(
        663, LogLevel.Warning,
        "Anybody who reaches {Endpoint} can use the Schema Registry without authentication. Bind {Property} to 127.0.0.1, or require the "
        + "users of a listener with SASL")]
    private static partial void RegistryExposed(ILogger logger, IPEndPoint endpoint, string property);

    [LoggerMessage(
        664, LogLevel.Warning,
        "Listener {Listener} accepts unsigned tokens, so whoever reaches it can be any user of the Schema Registry at {Endpoint}, too. "
        + "Set sasl.oauthbearer.jwks.endpoint.url to validate tokens")]
    private static partial void UnsignedTokens(ILogger logger, string listener, IPEndPoint endpoint);

    [LoggerMessage(
        665, LogLevel.Warning,
        "Listener {Listener} requires client certificates, so the Schema Registry at {Endpoint} refuses its passwords and tokens. Use "
        + "https with listener.name.schemaregistry.ssl.client.auth=requested")]
    private static partial void UsersRefused(ILogger logger, string listener, IPEndPoint endpoint);
}
