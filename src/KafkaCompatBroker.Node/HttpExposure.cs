using System.Net;
using KafkaCompatBroker.Configuration;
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
        if (Reachable(endpoints) is { Length: > 0 } console && MessageAccess.IsOpenToAll(node)) MessagesExposed(node.Logger, console);
        if (node.Authorizer is not null && node.Config.Observation.MetricsRequireAuthentication is null
            && Reachable(endpoints.Append(metricsOnly).OfType<IPEndPoint>()) is { Length: > 0 } reachable)
        {
            NamesExposed(node.Logger, reachable, ObservationConfig.MetricsAuthenticationProperty);
        }
    }

    private static string Reachable(IEnumerable<IPEndPoint> endpoints) =>
        string.Join(", ", endpoints.Where(static endpoint => !IPAddress.IsLoopback(endpoint.Address)));

    [LoggerMessage(
        660, LogLevel.Warning,
        "Anybody who reaches {Endpoints} can read messages in the console without logging in. Set console.mode=off, bind http.listener "
        + "to 127.0.0.1, or let the console use a listener with SASL")]
    private static partial void MessagesExposed(ILogger logger, string endpoints);

    [LoggerMessage(
        661, LogLevel.Warning,
        "Anybody who reaches {Endpoints} can read the names of topics, groups and users in /metrics and /jolokia, whatever the ACLs say. "
        + "Set {Property}=true to require authentication, or false to accept this")]
    private static partial void NamesExposed(ILogger logger, string endpoints, string property);
}
