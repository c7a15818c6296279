using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The traffic of the cluster's clients, and the metrics that they push to this node.</summary>
internal static class ClientCalls
{
    private const string Prefix = "org_apache_kafka_";

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().WithoutHostPool();
        ClientRates rates = await call.Node.ClientMeter.GetAsync(call.Link, call.Node.Image).WaitAsync(call.Cancellation).WithoutHostPool();
        bool showsInternal = call.Given.Flag("internal");
        ListPage<ClientRate> page = new(call.Given, rates.Clients.Where(client => showsInternal || !client.IsInternal), NameOf, FigureOf);
        JsonObject response = page.ToJson(static client => new JsonObject
        {
            ["clientId"] = client.ClientId,
            ["user"] = client.User,
            ["host"] = client.Host,
            ["software"] = client.Software.ToJson(),
            ["listeners"] = client.Listeners.ToJson(),
            ["connections"] = client.Connections,
            ["bytesIn"] = client.BytesIn,
            ["bytesOut"] = client.BytesOut,
            ["requests"] = client.Requests,
            ["throttledMs"] = client.ThrottledMs,
        });
        response["unavailableBrokers"] = rates.UnavailableBrokers.ToJson();
        response["unsupportedBrokers"] = rates.UnsupportedBrokers.ToJson();
        return response;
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

    private static string NameOf(ClientRate client) =>
        $"{client.ClientId} {client.User} {client.Host} {string.Join(' ', client.Software.Concat(client.Listeners))}";

    private static double? FigureOf(ClientRate client, string column) => column switch
    {
        "connections" => client.Connections,
        "bytesIn" => client.BytesIn,
        "bytesOut" => client.BytesOut,
        "requests" => client.Requests,
        "throttledMs" => client.ThrottledMs,
        _ => null,
    };
}
