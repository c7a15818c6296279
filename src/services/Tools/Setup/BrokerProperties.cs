using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The properties of all running brokers, of any release.</summary>
internal sealed class BrokerProperties
{
    public BrokerProperties(ClusterClient client)
    {
        var brokers = client.DescribeRegisteredBrokers();
        var told = client.AskForProperties(brokers.Where(static each => !each.IsFenced).Select(static each => each.BrokerId));
        foreach (var broker in brokers.OrderBy(static each => each.BrokerId))
        {
            int id = broker.BrokerId;
            if (told.TryGetValue(id, out DescribeFindingsResponse? response))
            {
                ByNode[id] = NodeConfiguration.From(response)!;
            }
            else if (!broker.IsFenced && client.BrokerIfReachable(id) is { } server)
            {
                ByNode[id] = Describe(server, $"{id}");
                Partial.Add(id);
            }
            else
            {
                Down.Add(id);
            }
        }

        if (ByNode.Count == 0) throw new ToolFailure("No broker responds at its advertised address. kafka-broker doctor may know why.");

        // Operators reach a machine by the name that the other nodes use, which clients may not.
        string? listener = ByNode.Values.First().ValueOf("inter.broker.listener.name");
        Hosts =
        [
            .. (told.Values.FirstOrDefault()?.Registrations ?? [])
                .Where(each => each.IsController || each.Listener.Equals(listener, StringComparison.OrdinalIgnoreCase))
                .Select(static each => (Id: each.NodeId, each.Host, each.IsController))
                .Concat(brokers.Select(static each => (Id: each.BrokerId, each.Host, IsController: false)))
                .OrderBy(static each => each.Id).ThenBy(static each => each.IsController).DistinctBy(static each => each.Id)
                .Select(static each => each.Host),
        ];
    }

    public SortedDictionary<int, NodeConfiguration> ByNode { get; } = [];

    /// <summary>The brokers of which only DescribeConfigs tells.</summary>
    public List<int> Partial { get; } = [];

    public List<int> Down { get; } = [];

    /// <summary>The machine of each node.</summary>
    public string[] Hosts { get; }

    /// <summary>Asks the brokers that do not set default.replication.factor for it, because its default depends on the cluster.</summary>
    public void AddAutomaticFactor(ClusterClient client)
    {
        string name = DefaultReplication.Property;
        foreach (int id in ByNode.Keys.Where(id => ByNode[id].Find(name).Source == PropertySource.Default).ToArray())
        {
            var result = client.BrokerIfReachable(id)?.Call(ConfigRequests.Describe(ConfigResourceType.Broker, [$"{id}"], [name]));
            string? value = result?.Results[0].Configs.FirstOrDefault()?.Value;
            ByNode[id] = new([.. ByNode[id].Settings, new(name, value, PropertySource.Default)]);
        }
    }

    /// <summary>What DescribeConfigs tells of a broker, or with an empty name of the dynamic defaults.</summary>
    public static NodeConfiguration Describe(ServerConnection server, string resource)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Broker, [resource]);
        request.IncludeSynonyms = true;
        var result = server.Call(request).Results[0];
        if (result.ErrorCode != ErrorCode.None)
        {
            throw new ToolFailure(result.ErrorCode == ErrorCode.ClusterAuthorizationFailed
                ? "Reading the brokers' properties needs DESCRIBE_CONFIGS on the cluster." : result.ErrorMessage ?? $"{result.ErrorCode}");
        }

        return new(
        [
            .. from config in result.Configs
               from synonym in config.Synonyms
               let source = SourceOf((ConfigSource)synonym.Source)
               where synonym.Name == config.Name && source != PropertySource.Default
               select new PropertySetting(config.Name, synonym.Value, source),
        ]);
    }

    private static PropertySource SourceOf(ConfigSource source) => source switch
    {
        ConfigSource.DynamicBroker => PropertySource.Broker,
        ConfigSource.DynamicDefaultBroker => PropertySource.Cluster,
        ConfigSource.StaticBroker => PropertySource.File,
        _ => PropertySource.Default,
    };
}
