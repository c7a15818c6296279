using System.Globalization;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-broker clients: the traffic of each client, over all brokers.</summary>
internal static class ClientsTool
{
    private const int DefaultSeconds = 5;

    // A broker's two responses must be less than a minute apart, even if other brokers hang in between.
    private const int SecondsMax = 30;
    private const string TimeoutMs = "10000";

    private static readonly Option Sort =
        new("sort", "COLUMN", "Lists the highest first of bytes-in (the default), bytes-out, requests, throttled or connections.");

    private static readonly Option Seconds =
        new("seconds", "NUMBER", $"How long to measure, up to {SecondsMax}; by default {DefaultSeconds}.");

    private static readonly Option Internal = new("internal", null, "Includes the connections of the cluster itself, such as replication.");

    public static CommandGroup Commands { get; } = new(
        "clients", "shows the traffic and the throttling of each client id, user and address, over all brokers",
        [BalanceClient.Server, Option.Config, Sort, Seconds, Internal, Option.Json], Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        Func<ClientRate, double> figure = SortedFigure(given);
        int seconds = given.Int(Seconds.Name) ?? DefaultSeconds;
        if (seconds is < 1 or > SecondsMax) throw given.Refuse($"--{Seconds.Name} must be between 1 and {SecondsMax}.");

        ClusterConnection connection = ClusterConnection.Choose(context, given);
        connection.Properties.TryAdd("request.timeout.ms", TimeoutMs);
        connection.Properties.TryAdd("default.api.timeout.ms", connection.Properties["request.timeout.ms"]);
        using ClusterClient client = new(connection.Settings(context));
        int[] brokers = [.. client.DescribeRegisteredBrokers().Select(static broker => broker.BrokerId)];
        ClientRates rates = ClientRates.MeasureAsync(brokers, id => Task.FromResult(Ask(client, id)), Pause).GetAwaiter().GetResult();

        ReportMissing(context, rates.UnavailableBrokers, "They are down or have just restarted.");
        ReportMissing(context, rates.UnsupportedBrokers, "They run Apache Kafka or an earlier release.");
        if (rates.UnavailableBrokers.Count + rates.UnsupportedBrokers.Count == brokers.Length) return 1;
        IEnumerable<ClientRate> shown = rates.Clients.Where(each => given.Has(Internal.Name) || !each.IsInternal)
            .OrderByDescending(figure).ThenBy(static each => each.ClientId, StringComparer.Ordinal);
        if (given.Has(Option.Json.Name)) PrintJson(context, shown, rates);
        else PrintText(context, shown);
        return 0;

        Task Pause()
        {
            Thread.Sleep(TimeSpan.FromSeconds(seconds));
            return Task.CompletedTask;
        }
    }

    private static Func<ClientRate, double> SortedFigure(GivenOptions given) => given.Value(Sort.Name) switch
    {
        null or "bytes-in" => static client => client.BytesIn,
        "bytes-out" => static client => client.BytesOut,
        "requests" => static client => client.Requests,
        "throttled" => static client => client.ThrottledMs,
        "connections" => static client => client.Connections,
        var other => throw given.Refuse($"--{Sort.Name} must be bytes-in, bytes-out, requests, throttled or connections, not: {other}"),
    };

    private static DescribeClientsResponse? Ask(ClusterClient client, int broker)
    {
        DescribeClientsResponse? response = null;
        client.Attempt(() => response = client.BrokerIfReachable(broker) switch
        {
            null => null,
            var server => server.Serves(ApiKey.DescribeClients) ? server.Call(new DescribeClientsRequest()) : ClientRates.Unsupported,
        });
        return response?.ErrorCode == ErrorCode.ClusterAuthorizationFailed
            ? throw new ServerErrorException(ErrorCode.ClusterAuthorizationFailed, "Listing the clients needs Describe on the cluster.")
            : response;
    }

    private static void ReportMissing(ToolContext context, IReadOnlyList<int> brokers, string reason)
    {
        if (brokers.Count > 0) context.Error.WriteLine($"The clients of these brokers are missing: {string.Join(", ", brokers)}. {reason}");
    }

    private static void PrintText(ToolContext context, IEnumerable<ClientRate> clients)
    {
        TextTable table = new(
            Column.Names("CLIENT-ID"), Column.Names("USER"), Column.Names("HOST"), new("BYTES-IN/S", 11), new("BYTES-OUT/S", 12),
            new("REQUESTS/S", 11), new("THROTTLED-MS/S", 15), new("CONNECTIONS", 0));
        foreach (ClientRate client in clients)
        {
            table.Add(
                client.User is null ? "(others)" : Name(client.ClientId), Name(client.User), Name(client.Host), Whole(client.BytesIn),
                Whole(client.BytesOut), client.Requests.ToString("0.#", CultureInfo.InvariantCulture), Whole(client.ThrottledMs),
                $"{client.Connections}");
        }

        table.Write(context);

        static string Name(string? name) => string.IsNullOrEmpty(name) ? TextTable.Unknown : name;

        static string Whole(double rate) => rate.ToString("0", CultureInfo.InvariantCulture);
    }

    private static void PrintJson(ToolContext context, IEnumerable<ClientRate> clients, ClientRates rates) =>
        JsonOutput.Write(context.Out, new()
        {
            ["clients"] = JsonOutput.List(clients, static client => new JsonObject
            {
                ["clientId"] = client.ClientId,
                ["user"] = client.User,
                ["host"] = client.Host,
                ["software"] = JsonOutput.List(client.Software),
                ["listeners"] = JsonOutput.List(client.Listeners),
                ["internal"] = client.IsInternal,
                ["connections"] = client.Connections,
                ["bytesInPerSecond"] = client.BytesIn,
                ["bytesOutPerSecond"] = client.BytesOut,
                ["requestsPerSecond"] = client.Requests,
                ["throttledMsPerSecond"] = client.ThrottledMs,
            }),
            ["unavailableBrokers"] = JsonOutput.List(rates.UnavailableBrokers, static id => id),
            ["unsupportedBrokers"] = JsonOutput.List(rates.UnsupportedBrokers, static id => id),
        });
}
