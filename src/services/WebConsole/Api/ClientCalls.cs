using System.Text.Json.Nodes;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The clients of this node. Connections that differ only by their port are one row.</summary>
internal static class ClientCalls
{
    private const string Prefix = "org_apache_kafka_";

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().WithoutHostPool();
        IEnumerable<JsonObject> rows =
            from client in call.Node.Clients
            group client by client with { IsThrottled = false } into same
            select new JsonObject
            {
                ["clientId"] = same.Key.ClientId,
                ["software"] = same.Key.Software,
                ["user"] = same.Key.User,
                ["host"] = same.Key.Host,
                ["listener"] = same.Key.Listener,
                ["connections"] = same.Count(),
                ["isThrottled"] = same.Any(static client => client.IsThrottled),
            };
        return call.PageOf(rows);
    }

    /// <summary>The last values that clients have pushed to this node (KIP-714).</summary>
    public static async Task<JsonObject> ListMetricsAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().WithoutHostPool();
        List<PushedMetric> pushed = await call.Node.ReadPushedMetricsAsync(Prefix).WithoutHostPool();
        ListPage<PushedMetric> page = new(call.Given, pushed, static metric => $"{metric["client_id"]} {metric.Name}");
        return page.ToJson(static metric => new JsonObject
        {
            ["clientId"] = metric["client_id"],
            ["instanceId"] = metric["client_instance_id"],
            ["name"] = metric.Name[Prefix.Length..],
            ["labels"] = metric.Labels.Where(static label => !label.Name.StartsWith("client_", StringComparison.Ordinal))
                .ToJson(static label => $"{label.Name}={label.Value}"),
            ["value"] = double.IsFinite(metric.Value) ? metric.Value : null,
        });
    }
}
