using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Compares the <see cref="SharedProperties"/> of a broker that is about to join with those of the running brokers.</summary>
internal sealed class PropertyCheck(ToolContext context, GivenOptions given, BrokerConfig node)
{
    public static readonly Option Accept =
        new("accept-differences", null, "Joins although properties of retention, durability or access differ from the running brokers'.");

    private readonly Dictionary<int, Dictionary<string, string>> _brokers = [];
    private readonly Dictionary<int, NodeConfiguration> _told = [];

    /// <summary>Whether any difference refuses the node, as for a folder that was made without the cluster.</summary>
    public bool ComparesAll { get; init; }

    public static Dictionary<string, string> ValuesIn(DescribeFindingsResponse response) =>
        response.Properties.ToDictionary(static property => property.Name, static property => property.Value);

    /// <param name="file">Where the user mends a difference.</param>
    /// <returns>False if there was no broker to ask.</returns>
    /// <exception cref="ToolFailure">They differ, or no running broker has told them, and that is not accepted.</exception>
    public bool Run(ClusterClient controllers, string file)
    {
        if (!node.IsBroker || FindProblem(controllers) is not { } problem) return _brokers.Count > 0;
        context.Say(given.Has(Accept.Name) ? problem : throw new ToolFailure(
            $"{problem}\nThe node was not started. Give {file} and the unit's variables the values of a running broker, and repeat this "
            + $"command. kafka-broker cluster add HOST makes a folder with them. --{Accept.Name} joins all the same."));
        return true;
    }

    private string? FindProblem(ClusterClient controllers)
    {
        DescribeFindingsResponse cluster = controllers.Retry("describeFindings", () => Describe(controllers.Any()));
        EndpointData[] endpoints = cluster.Endpoints;
        string[] failures =
            [.. endpoints.Where(each => each.NodeId != node.NodeId).GroupBy(static each => each.NodeId).Select(Ask).OfType<string>()];
        if (_brokers.Count == 0) return Report(ComparisonVerdict.Untold, failures);

        foreach (string failure in failures) context.Say($"The properties were not compared with {failure}");
        Dictionary<string, string> own =
            cluster.Overrides.Where(each => each.NodeId == node.NodeId).ToDictionary(static each => each.Name, static each => each.Value);
        DynamicBrokerConfigs dynamic = new(own, ReadDefaults(controllers));
        _brokers[node.NodeId] = SharedProperties.Of(node, dynamic);
        _told[node.NodeId] = NodeConfiguration.Of(node, dynamic.AtLevel(isOneBroker: false));
        string[] differences = [.. PropertyDifference.Among(_brokers, node.NodeId).Select(each => each.Describe(_told))];
        return Report(ComparisonVerdict.Differ, differences) ?? CompareOthers();
    }

    private string? CompareOthers()
    {
        var settings = _told.Values.SelectMany(static each => each.Settings).ToLookup(static each => NodeConfiguration.MainName(each.Name));
        List<string> refused = [];
        foreach (PropertyDifference difference in NodeConfiguration.Compare(_told, node.NodeId))
        {
            // The other brokers tell the variables of their config providers, and this node has only the values.
            if (settings[difference.Name].Any(static each => ConfigProviders.MayHaveVariable(each.Value))) continue;

            // A folder never had what the brokers get from their environment, so that does not show it to be out of date.
            string line = ShellText.OneLine($"{difference}");
            if (ComparesAll && settings[difference.Name].All(static each => each.Source != PropertySource.Environment)) refused.Add(line);
            else context.Say($"Warning: {line}.");
        }

        return Report(ComparisonVerdict.Differ, [.. refused]);
    }

    /// <returns>Why the broker has not told its properties, or null.</returns>
    private string? Ask(IGrouping<int, EndpointData> broker)
    {
        EndpointData? endpoint = broker.FirstOrDefault(each => each.Listener == node.InterBrokerListener);
        if (endpoint is null) return $"broker {broker.Key}: it has no listener {node.InterBrokerListener}.";
        ClientSettings settings =
            ClientProperties.Settings(context, NodeIdentity.Join(endpoint.Host, endpoint.Port), NodeIdentity.ForBrokers(node));
        try
        {
            using ServerConnection connection = ServerConnection.Open(settings.Servers[0], settings);
            DescribeFindingsResponse response = Describe(connection);
            Dictionary<string, string> values = ValuesIn(response);
            if (values.Count == 0) return $"broker {broker.Key}: it runs Apache Kafka, or denies this node DESCRIBE_CONFIGS.";
            _brokers[broker.Key] = values;
            if (NodeConfiguration.From(response) is { } told) _told[broker.Key] = told.WithoutOwnDynamic;
            return null;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return $"broker {broker.Key}: {cause.Message}";
        }
    }

    private string? Report(ComparisonVerdict verdict, string[] lines) =>
        lines is [] ? null : ComparisonProblem.Of(node.NodeId, verdict, lines).Text;

    private static DescribeFindingsResponse Describe(ServerConnection server) =>
        server.Serves(ApiKey.DescribeFindings) ? server.Call(new DescribeFindingsRequest()) : new();

    // They will win over this node's file, too.
    private static Dictionary<string, string> ReadDefaults(ClusterClient controllers) => controllers
        .Call("describeConfigs", ConfigRequests.Describe(ConfigResourceType.Broker, [""]), ResponseErrors.First).Results[0].Configs
        .Where(static config => config.Value is not null).ToDictionary(static config => config.Name, static config => config.Value!);
}
