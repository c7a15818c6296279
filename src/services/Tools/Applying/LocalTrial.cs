using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>Runs the controller's checks on the changes of topics that the cluster does not try, so that a pull request can fail.</summary>
internal sealed class LocalTrial
{
    private readonly ClusterAccess _cluster;
    private readonly PlanReport _report;
    private readonly int _brokers;
    private readonly ClusterRules? _rules;

    public LocalTrial(ClusterAccess cluster, PlanReport report)
    {
        (_cluster, _report) = (cluster, report);
        var registered = cluster.Admin.DescribeRegisteredBrokers();
        _brokers = registered.Length;
        _rules = ClusterRules.Read(cluster, [.. from broker in registered where !broker.IsFenced select broker.BrokerId]);
    }

    private ILookup<string, string> Names =>
        field ??= _cluster.ListTopics().Select(static topic => topic.Name!).ToLookup(static name => TopicName.CollisionKey(name));

    /// <param name="denied">The lines whose changes the cluster has not checked.</param>
    public void Check(TopicPlan plan, ClusterState state, HashSet<Place> denied)
    {
        foreach (WantedTopic topic in plan.Created.Where(topic => denied.Contains(topic.Place))) CheckCreation(topic);
        foreach (WantedTopic topic in plan.Grown.Where(topic => denied.Contains(topic.Place)))
        {
            (ExistingTopic existing, int count) = (state.Topics[topic.Name], topic.Partitions!.Value);
            string? refusal = CheckLayout(count - existing.Partitions, existing.ReplicationFactor ?? 1);
            Judge(topic, refusal, rules => rules.CheckPartitions(topic.Name, null, count));
        }

        foreach ((WantedTopic topic, _) in plan.Configured.Where(each => denied.Contains(each.Topic.Place)))
        {
            CheckProperties(topic, state.Topics[topic.Name].Own);
        }

        foreach ((WantedTopic topic, _) in plan.Deleted)
        {
            if (_rules?.Binding.CheckDelete(topic.Name, null) is { } refusal) Refuse(topic, $"deletion of {topic.Name}", refusal);
            else _report.NotValidated.Add($"{topic.Place}, because a deletion cannot be tried.");
        }
    }

    // A property of another release of Kafka may stay, and TopicPlan has refused any other unknown one.
    private static Dictionary<string, string> PropertiesOf(WantedTopic topic) => topic.Properties
        .Where(static each => ConfigDefinitions.Topic.Find(each.Key) is not null)
        .ToDictionary(static each => each.Key, static each => each.Value.Value);

    private void CheckCreation(WantedTopic topic)
    {
        Dictionary<string, string> own = PropertiesOf(topic);
        int partitions = topic.Partitions ?? _rules?.DefaultPartitions ?? 1, factor = topic.ReplicationFactor ?? _rules?.DefaultFactor ?? 1;
        string? refusal = Names[TopicName.CollisionKey(topic.Name)].FirstOrDefault() is { } other
            ? $"It differs from the topic {other} only in periods and underscores."
            : CheckLayout(partitions, factor) ?? (own.Count == 0 ? null : CheckValues(own));
        Judge(topic, refusal, rules => rules.CheckCreate(topic.Name, null, partitions, factor, _rules!.ValuesOf(own)));
    }

    private void CheckProperties(WantedTopic topic, Dictionary<string, string> before)
    {
        Dictionary<string, string> after = PropertiesOf(topic);
        string? refusal =
            _rules is null ? null : CheckValues(after) ?? TopicConfigRules.CheckChange(before, after, _rules.Resolver)?.Message;
        Judge(topic, refusal, rules => _rules!.ValuesOf(before)
            .Zip(_rules.ValuesOf(after), (old, next) => rules.CheckConfigs(topic.Name, null, old, next)).OfType<string>().FirstOrDefault());
    }

    private string? CheckValues(Dictionary<string, string> own) =>
        _rules is null ? null : TopicConfigRules.Check(own, _rules.Resolver, _rules.Brokers[0])?.Message;

    private string? CheckLayout(int newPartitions, int factor) => newPartitions > PlacementLimits.PartitionsMax
        ? $"At most {PlacementLimits.PartitionsMax} partitions can be added at once." : PlacementLimits.CheckFactor(factor, _brokers);

    private void Judge(WantedTopic topic, string? refusal, Func<TopicRules, string?> check)
    {
        refusal ??= _rules is null ? null : check(_rules.Binding);
        if (refusal is not null)
        {
            Refuse(topic, $"topic {topic.Name}", refusal);
            return;
        }

        string? doubt = _rules is null ? "the cluster checks a change only for a user who may make it, and the plan cannot read its rules."
            : check(_rules.All) is { } violation ? $"only a user whom this rule exempts can make the change: {violation}"
            : _rules.Gap is { } gap ? $"{gap}." : null;
        string line = $"{topic.Place}, because {doubt}";
        if (doubt is not null && !_report.NotValidated.Contains(line)) _report.NotValidated.Add(line);
    }

    private void Refuse(WantedTopic topic, string subject, string reason) =>
        _report.Errors.Add(new(topic.Place, $"The cluster would refuse the {subject}: {reason}"));
}
