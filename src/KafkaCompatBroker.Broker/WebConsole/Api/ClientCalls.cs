using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.Observability;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.Security;

namespace KafkaCompatBroker.Broker.WebConsole.Api;

/// <summary>Who is connected to this node. Connections that differ only by their port are one row.</summary>
internal static class ClientCalls
{
    private const string Prefix = "org_apache_kafka_";

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().ConfigureAwait(false);
        IEnumerable<JsonObject> rows =
            from connection in call.Node.Network.Connections
            let session = connection.State as ClientSession
            where session is { IsIdentified: true }
            let software = session.HasSoftware ? $"{session.SoftwareName} {session.SoftwareVersion}" : null
            let host = ClientAddress.Of((session.VisitorAddress ?? (IPEndPoint)connection.RemoteAddress).Address).Text
            group connection by (session.LastClientId, software, session.Principal.Name, host, connection.ListenerName) into same
            select new JsonObject
            {
                ["clientId"] = same.Key.LastClientId,
                ["software"] = same.Key.software,
                ["user"] = same.Key.Name,
                ["host"] = same.Key.host,
                ["listener"] = same.Key.ListenerName,
                ["connections"] = same.Count(),
                ["isThrottled"] = same.Any(static one => one.IsMuted),
            };
        return call.PageOf(rows);
    }

    /// <summary>The last values that clients have pushed to this node (KIP-714).</summary>
    public static async Task<JsonObject> ListMetricsAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().ConfigureAwait(false);
        MetricSamples pushed = new(call.Node.Config.Observation, static one => one.Name.StartsWith(Prefix, StringComparison.Ordinal));
        await call.Node.WriteClientMetrics(pushed).ConfigureAwait(false);
        ListPage<MetricSample> page = new(call.Given, pushed.Samples, static one => $"{one["client_id"]} {one.Metric.Name}");
        return page.ToJson(static one => new JsonObject
        {
            ["clientId"] = one["client_id"],
            ["instanceId"] = one["client_instance_id"],
            ["name"] = one.Metric.Name[Prefix.Length..],
            ["labels"] = one.Labels.Where(static label => !label.Name.StartsWith("client_", StringComparison.Ordinal))
                .ToJson(static label => $"{label.Name}={label.Value}"),
            ["value"] = double.IsFinite(one.Value) ? one.Value : null,
        });
    }
}
