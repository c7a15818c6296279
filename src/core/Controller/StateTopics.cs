using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Protects the topics in which the cluster keeps its own state from changes that are meant for "all topics". Each method returns why a
/// change is refused, or null.
/// </summary>
internal static class StateTopics
{
    private const string Compact = "compact";
    private const string Delete = "delete";
    private const string WayOut = "Leave this topic out of the change.";

    /// <summary>The number of partitions decides in which of them a record is looked for.</summary>
    public static string? CheckGrowth(ControllerContext context, string topic) => Find(context, topic) is var (content, _)
        ? $"Topic {topic} stores {content}, which depend on its number of partitions. {WayOut}" : null;

    /// <summary>A setting that is already harmful does not block other changes, and may be undone step by step.</summary>
    public static string? CheckChange(ControllerContext context, ConfigChange change)
    {
        string topic = change.Resource.Name;
        if (Find(context, topic) is not var (content, policy)) return null;
        string? harmful = context.DynamicOfBrokers.Select(dynamic => FindHarmful(
            policy, context.Resolver.TopicValues(change.Before, dynamic), context.Resolver.TopicValues(change.After, dynamic)))
            .OfType<string>().FirstOrDefault();
        return harmful is null ? null : $"Topic {topic} stores {content}, which this change of {harmful} could erase. {WayOut}";
    }

    private static (string Content, string Policy)? Find(ControllerContext context, string topic) => topic switch
    {
        TopicName.GroupMetadata => ("the offsets of all groups", Compact),
        TopicName.TransactionState => ("the states of all transactions", Compact),
        TopicName.ShareGroupState => ("the positions of all share groups", Delete),
        RemoteLogRecords.Topic => ("the locations of all remote segments", Delete),
        _ when topic == context.Resolver.RegistryTopic => ("the registry's schemas", Compact),
        _ => null,
    };

    private static string? FindHarmful(string policy, ConfigValues before, ConfigValues after)
    {
        IReadOnlyList<string> had = before.Get(TopicDefinitions.CleanupPolicy), has = after.Get(TopicDefinitions.CleanupPolicy);
        if (has.Except(had).Any(added => added != policy) || (had.Contains(policy) && !has.Contains(policy)))
        {
            return TopicDefinitions.CleanupPolicy.Name;
        }

        return Array.Find([TopicDefinitions.RetentionMs, TopicDefinitions.RetentionBytes], each => Limit(after, each) < Limit(before, each))
            ?.Name;
    }

    private static long Limit(ConfigValues values, ConfigDefinition<long> retention) =>
        values.Get(TopicDefinitions.CleanupPolicy).Contains(Delete) && values.Get(retention) is >= 0 and var limit ? limit : long.MaxValue;
}
