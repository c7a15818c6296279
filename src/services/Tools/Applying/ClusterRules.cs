using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Messages;
using Config = KafkaCompatBroker.Protocol.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>What the controller judges a change of a topic by, as far as a user who may only read can learn it.</summary>
/// <param name="Binding">The rules that exempt nobody.</param>
/// <param name="All">Also those with an exception, which may or may not apply to the user who makes the change.</param>
/// <param name="Resolver">The controller's properties file.</param>
/// <param name="Brokers">The dynamic properties of each running broker, beginning with the controller.</param>
internal sealed record ClusterRules(TopicRules Binding, TopicRules All, ConfigResolver Resolver, DynamicBrokerConfigs[] Brokers)
{
    public required int DefaultPartitions { get; init; }

    public required int DefaultFactor { get; init; }

    /// <summary>Why the controller may have rules that are missing here, as a clause; null if it has none.</summary>
    public string? Gap { get; init; }

    /// <param name="running">The ids of the brokers that are not fenced.</param>
    /// <returns>Null if no rule can be read.</returns>
    public static ClusterRules? Read(ClusterAccess cluster, int[] running)
    {
        // Apache Kafka has policy classes instead.
        if (!cluster.Serves(ApiKey.DescribeFindings)) return null;
        int? controller = FindController(cluster.Admin);
        List<Config[]> described = [];
        foreach (int id in running.OrderBy(id => id != controller))
        {
            DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Broker, [$"{id}"]);
            request.IncludeSynonyms = true;
            if (cluster.Admin.BrokerIfReachable(id)?.Call(request).Results is not [{ ErrorCode: ErrorCode.None } result]) return null;
            described.Add(result.Configs);
        }

        if (described is not [var first, ..]) return null;
        Config[] rules = Array.FindAll(first, static config => TopicRules.IsProperty(config.Name));
        string[] hidden = [.. from rule in rules where rule.Value is null select RuleOf(rule)];
        string[] exempting =
        [
            .. from rule in rules
               where rule.Name.EndsWith(".except", StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(rule.Value)
               select RuleOf(rule),
        ];
        DynamicBrokerConfigs[] brokers =
        [
            .. described.Select(static each => new DynamicBrokerConfigs(
                From(each, ConfigSource.DynamicBroker), From(each, ConfigSource.DynamicDefaultBroker))),
        ];
        return new(Without([.. hidden, .. exempting]), Without(hidden), new(From(first, ConfigSource.StaticBroker)), brokers)
        {
            DefaultPartitions = NumberOf("num.partitions"),
            DefaultFactor = NumberOf(DefaultReplication.Property),
            Gap = hidden is [var name, ..] ? $"the plan cannot read the rule {name}"
                : controller is null ? "the plan cannot tell which node is the controller, whose file may have other topic rules"
                : !running.Contains(controller.Value) ? $"the plan cannot read the topic rules in the file of controller {controller}"
                : null,
        };

        int NumberOf(string property) =>
            int.Parse(Array.Find(first, config => config.Name == property)?.Value ?? "1", CultureInfo.InvariantCulture);

        TopicRules Without(string[] names) => TopicRules.None.Update(
            new(rules.Where(rule => !names.Contains(RuleOf(rule))).ToDictionary(static rule => rule.Name, static rule => rule.Value!))
            {
                RegistryTopic = cluster.RegistryTopic,
            },
            MetadataImage.Empty);
    }

    public IEnumerable<ConfigValues> ValuesOf(Dictionary<string, string> own) => Brokers.Select(each => Resolver.TopicValues(own, each));

    private static string RuleOf(Config property) => property.Name[..property.Name.LastIndexOf('.')];

    private static Dictionary<string, string> From(Config[] configs, ConfigSource source) =>
    (
        from config in configs
        from synonym in config.Synonyms
        where synonym.Name == config.Name && (ConfigSource)synonym.Source == source && synonym.Value is not null
        select (config.Name, synonym.Value!)
    ).ToDictionary();

    private static int? FindController(ClusterClient client) =>
        client.Call("describeQuorum", PartitionRequests.DescribeQuorum()) is { ErrorCode: ErrorCode.None, Topics: [var topic] }
        && topic.Partitions is [{ ErrorCode: ErrorCode.None, LeaderId: >= 0 } quorum] ? quorum.LeaderId : null;
}
