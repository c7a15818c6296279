using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Asks <see cref="ChangeRisk"/> about each topic that a change of dynamic properties reaches. Returns sentences.</summary>
/// <param name="changes">A value of null removes the property.</param>
internal sealed class RiskReport(ClusterClient client, IReadOnlyDictionary<string, string?> changes)
{
    private const int TopicsAtOnce = 500;
    private const int TopicsNamedMax = 50;

    /// <summary>The values that a broker gives to a topic without properties of its own.</summary>
    public static Func<string, string?> TopicDefaultsOf(NodeConfiguration broker) => ConfigDefinitions.Topic.Definitions
        .ToDictionary(static each => each.Name, each => each.BrokerSynonyms is [var main, ..] ? broker.ValueOf(main.Name) : each.Default)
        .GetValueOrDefault;

    /// <summary>For commands that scripts run without --yes: only a person is asked.</summary>
    public static void AskOrWarn(ToolContext context, string[] risks)
    {
        foreach (string risk in risks.Select(ShellText.OneLine))
        {
            if (context.IsInteractive) context.Say(risk);
            else context.Log("WARN", risk);
        }

        if (risks is [] || !context.IsInteractive) return;
        if (!context.Agrees("Continue?")) throw new UnconfirmedException("Nothing was changed.");
    }

    /// <summary>The topics that would have no replica to spare. Whoever asks for fewer replicas knows of the other risk.</summary>
    public static string[] OfReplicationFactor(ClusterClient client, string[] topics, int factor)
    {
        const string MinInSync = "min.insync.replicas";
        var lowered = client.Metadata("describeTopics", topics).Topics
            .Select(static topic => (Name: topic.Name!, Before: topic.Partitions.Max(static each => (int?)each.ReplicaNodes.Length) ?? 0))
            .Where(topic => topic.Before > factor).ToDictionary();
        return
        [
            .. from some in lowered.Keys.Chunk(TopicsAtOnce)
               from result in client.Call("describeConfigs", ConfigRequests.Describe(ConfigResourceType.Topic, some, [MinInSync])).Results
               let minInSync = int.TryParse(result.Configs.FirstOrDefault()?.Value, out int number) ? number : (int?)null
               let risk = ChangeRisk.OfReplicationFactor(lowered[result.ResourceName], factor, minInSync ?? factor)!
               where risk.Kind == RiskKind.Availability
               select $"Going from {lowered[result.ResourceName]} to {factor} replicas of {result.ResourceName} {risk.Effect}"
                   + (minInSync is null ? $", unless its {MinInSync} is lower. You may not read that." : $": {MinInSync} is {minInSync}."),
        ];
    }

    public string[] OfTopic(string topic)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Topic, [topic]);
        request.IncludeSynonyms = true;
        var configs = client.Call("describeConfigs", request, ResponseErrors.First).Results[0].Configs
            .ToDictionary(static config => config.Name);
        InheritedValues inherited = new(client);
        return
        [
            .. ChangeRisk.Find(Before, After)
                .Select(risk => $"{Describe(risk.Property, Before(risk.Property), After(risk.Property), risk)} of the topic {topic}.")
                .Distinct(),
        ];

        string? Before(string name) => configs.GetValueOrDefault(name)?.Value;

        string? After(string name) => !changes.TryGetValue(name, out string? value) ? Before(name)
            : value ?? (configs.TryGetValue(name, out var config) ? inherited.Of(config, mayAskBroker: true) : null);
    }

    /// <param name="brokers">The running brokers.</param>
    /// <param name="brokerId">The one whose properties change; null for the defaults of all.</param>
    public string[] OfBrokers(BrokerProperties brokers, int? brokerId = null)
    {
        // A broker that is down, or joins later, may lack the overrides of the others.
        IEnumerable<NodeConfiguration> reached = brokerId is not { } id
            ? brokers.ByNode.Values.SelectMany(static each => new[] { each, each.WithoutOwnDynamic })
            : [brokers.ByNode.GetValueOrDefault(id) ?? throw new ToolFailure($"Broker {id} does not tell its properties.")];
        PropertySource source = brokerId is null ? PropertySource.Cluster : PropertySource.Broker;
        var views = reached.Select(each => (Before: TopicDefaultsOf(each), After: TopicDefaultsOf(Changed(each, source))))
            .Where(static view => ChangeRisk.FindForAnyTopic(view.Before, view.After).Any()).ToArray();
        if (views is []) return [];
        return
        [
            .. from topic in ReadTopics(brokers).OrderBy(static each => each.Key, StringComparer.Ordinal)
               from view in views
               from risk in topic.Value is not { } own ? ChangeRisk.FindForAnyTopic(view.Before, view.After) : ChangeRisk.Find(
                   name => own.GetValueOrDefault(name) ?? view.Before(name), name => own.GetValueOrDefault(name) ?? view.After(name))
               let name = ConfigDefinitions.Topic[risk.Property].BrokerSynonyms[0].Name
               group topic.Key by Describe(name, view.Before(risk.Property), view.After(risk.Property), risk) into same
               let affected = same.Distinct().ToArray()
               let more = affected.Length > TopicsNamedMax ? $" and {affected.Length - TopicsNamedMax} more" : ""
               select $"{same.Key} of the topics that follow it: {string.Join(", ", affected.Take(TopicsNamedMax))}{more}",
        ];
    }

    private static string Describe(string name, string? before, string? after, ChangeRisk risk) =>
        $"Changing {name} from {before ?? InheritedValues.Unknown} to {after ?? InheritedValues.Unknown} {risk.Effect}";

    private NodeConfiguration Changed(NodeConfiguration broker, PropertySource source) => new(
    [
        .. broker.Settings.Where(each => each.Source != source || !changes.ContainsKey(each.Name)),
        .. from change in changes where change.Value is not null select new PropertySetting(change.Key, change.Value, source),
    ]);

    /// <summary>The topics' own properties; null if the user may not read them.</summary>
    private Dictionary<string, Dictionary<string, string>?> ReadTopics(BrokerProperties brokers)
    {
        HashSet<string> names = [.. client.Metadata("listTopics").Topics.Select(static topic => topic.Name!)];

        // The logs also show topics that this user may not describe.
        bool areAllKnown = true;
        foreach (int id in brokers.ByNode.Keys)
        {
            DescribeLogDirsResponse logs = client.CallBroker("describeLogDirs", id, PartitionRequests.DescribeLogDirs(partitions: null));
            names.UnionWith(logs.Results.SelectMany(static directory => directory.Topics).Select(static topic => topic.Name));
            areAllKnown &= logs.ErrorCode == ErrorCode.None;
        }

        Dictionary<string, Dictionary<string, string>?> topics = names.Chunk(TopicsAtOnce)
            .SelectMany(some => client.Call("describeConfigs", ConfigRequests.Describe(ConfigResourceType.Topic, some)).Results)
            .Where(static result => result.ErrorCode != ErrorCode.UnknownTopicOrPartition)
            .ToDictionary(static result => result.ResourceName, static result => result.ErrorCode != ErrorCode.None ? null : result.Configs
                .Where(InheritedValues.IsOwn).ToDictionary(static config => config.Name, static config => config.Value ?? ""));
        if (!areAllKnown) topics["(any that this user may not describe)"] = null;
        return topics;
    }
}
