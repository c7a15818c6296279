using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Logs when topic rules are set but do not hold: they are invalid, Apache Kafka is the active controller, or this broker has defaults
/// that the controller does not know.
/// </summary>
internal sealed partial class TopicRuleWarnings(ClusterView cluster, ILogger logger)
{
    private IReadOnlyList<string> _logged = [];
    private (object? Configs, int Topics, bool IsBroker) _checked;
    private bool _hasLoggedDefaults;

    public NodeService CreateService() =>
        NodeService.Of("topic rules", () => cluster.Publisher.Subscribe(Check, (_, image, _) => Check(image)), static () => { });

    private void Check(MetadataImage image)
    {
        TopicRules rules = cluster.TopicRules;
        CheckOwnDefaults(rules, image);
        IReadOnlyList<string> warnings =
            !rules.IsEmpty && image.Controllers.GetValueOrDefault(cluster.ActiveControllerId) is { } active && !active.IsOwn()
                ? [.. rules.Warnings, $"Topic rules are not enforced while node {active.Id} is the active controller: "
                    + "it runs Apache Kafka."]
                : rules.Warnings;
        if (ReferenceEquals(warnings, _logged)) return;
        foreach (string warning in warnings.Except(_logged)) NotEnforced(logger, warning);
        _logged = warnings;
    }

    private void CheckOwnDefaults(TopicRules rules, MetadataImage image)
    {
        (object?, int, bool IsBroker) inputs = (image.Configs, image.TopicsByName.Count, image.Brokers.ContainsKey(cluster.NodeId));
        if (inputs == _checked || !inputs.IsBroker) return;
        _checked = inputs;
        string? violation = rules.CheckBroker(image, cluster.Configs, cluster.NodeId);
        if (violation is not null && !_hasLoggedDefaults)
        {
            NotEnforced(logger, $"A default of this broker breaks a rule. {violation} Change the default, or set the value on the topic.");
        }

        _hasLoggedDefaults = violation is not null;
    }

    [LoggerMessage(7303, LogLevel.Warning, "{Warning}")]
    private static partial void NotEnforced(ILogger logger, string warning);
}
