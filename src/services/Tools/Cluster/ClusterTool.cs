using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-cluster.sh: shows the cluster id and the endpoints of the nodes.</summary>
internal static class ClusterTool
{
    private static readonly Option[] Place =
    [
        ClusterOptions.Server with { Letter = 'b' }, ClusterOptions.Controller with { Letter = 'C' },
        ClusterOptions.Config with { Letter = 'c' },
        new("config", "The former name of --command-config."),
    ];

    public static readonly SubcommandTable Commands = new(
        "kafka-cluster", [],
        new Subcommand("cluster-id", "Get information about the ID of a cluster.", Place, PrintId),
        new Subcommand("unregister", "Unregister a broker.", [new("id", "The broker's id.") { Letter = 'i', IsRequired = true }, .. Place],
            Unregister),
        new Subcommand(
            "unregister-controller", "Unregister a controller.", [new("id", "Its node.id.") { Letter = 'i', IsRequired = true }, .. Place],
            UnregisterController),
        new Subcommand("api-versions", "What each node serves.", Place, PrintApiVersions),
        new Subcommand("list-endpoints", "List endpoints.", [
            new("include-fenced-brokers", null, "Brokers that do not serve at the moment, too."), .. Place,
        ], PrintEndpoints))
    {
        HelpExitCode = 1,
    };

    public static void UnregisterController(ClusterClient client, int id) =>
        client.Call(
            "unregisterController", new UnregisterControllerRequest { ControllerId = id },
            static response => (response.ErrorCode, response.ErrorMessage));

    private static int UnregisterController(ToolContext context, GivenOptions given)
    {
        int id = given.Int("id")!.Value;
        using ClusterClient client = ClusterOptions.Connect(context, given, $"unregister controller {id}");
        UnregisterController(client, id);
        context.Out.WriteLine($"Controller {id} is no longer registered.");
        return 0;
    }

    private static int PrintApiVersions(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        return BrokerApiVersionsTool.Print(context, client);
    }

    private static int PrintId(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        string? id = client.Describe().ClusterId;
        context.Out.WriteLine(id is null ? "No cluster ID found. The Kafka version is probably too old." : $"Cluster ID: {id}");
        return 0;
    }

    private static int Unregister(ToolContext context, GivenOptions given)
    {
        int id = given.Int("id")!.Value;
        using ClusterClient client = ClusterOptions.Connect(context, given, $"unregister broker {id}");
        client.Call(
            "unregisterBroker", new UnregisterBrokerRequest { BrokerId = id },
            static response => (response.ErrorCode, response.ErrorMessage));
        context.Out.WriteLine($"Broker {id} is no longer registered.");
        return 0;
    }

    private static int PrintEndpoints(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        bool isController = client.Settings.AreControllers;
        if (isController && given.Has("include-fenced-brokers"))
        {
            throw new ToolFailure("The option --include-fenced-brokers is only supported with --bootstrap-server option");
        }

        DescribeClusterResponse.DescribeClusterBroker[] nodes = client.Describe(given.Has("include-fenced-brokers")).Brokers;
        TextTable table = new(
            new("ID", 10), new("HOST", 0, Grows: true), new("PORT", 10),
            new("RACK", nodes.Max(static node => node.Rack?.Length) ?? 10), new("STATE", 10, IsShown: !isController),
            new("ENDPOINT_TYPE", 15));
        foreach (DescribeClusterResponse.DescribeClusterBroker node in nodes.OrderBy(static broker => broker.BrokerId))
        {
            table.Add(
                $"{node.BrokerId}", node.Host, $"{node.Port}", node.Rack ?? "null", node.IsFenced ? "fenced" : "unfenced",
                isController ? "controller" : "broker");
        }

        table.Write(context);
        return 0;
    }
}
