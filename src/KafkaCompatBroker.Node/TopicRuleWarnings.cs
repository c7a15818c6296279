using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Policies;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>Logs when topic rules are set but not enforced: they are invalid, or Apache Kafka is the active controller.</summary>
internal sealed partial class TopicRuleWarnings(ClusterView cluster, ILogger logger)
{
    private IReadOnlyList<string> _logged = [];

    public NodeService CreateService() =>
        NodeService.Of("topic rules", () => cluster.Publisher.Follow(Check, (_, image, _) => Check(image)), static () => { });

    private void Check(MetadataImage image)
    {
        TopicRules rules = cluster.TopicRules;
        IReadOnlyList<string> warnings =
            !rules.IsEmpty && image.Controllers.GetValueOrDefault(cluster.ActiveControllerId) is { } active && !active.IsOwn()
                ? [.. rules.Warnings, $"Topic rules are not enforced while node {active.Id} is the active controller: it runs Apache Kafka "
                    + "or an earlier release."]
                : rules.Warnings;
        if (ReferenceEquals(warnings, _logged)) return;
        foreach (string warning in warnings.Except(_logged)) NotEnforced(logger, warning);
        _logged = warnings;
    }

    [LoggerMessage(7303, LogLevel.Warning, "{Warning}")]
    private static partial void NotEnforced(ILogger logger, string warning);
}
