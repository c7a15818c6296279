using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ShareGroupStatePartitionMetadataValue;

namespace KafkaCompatBroker.Coordination.Groups.Share;

/// <summary>
/// The share coordinator has to begin to keep the state of partitions of a group; then <see cref="GroupShard.ShareStateInitialized"/>.
/// Comes again while that has not been called for all.
/// </summary>
/// <param name="GroupId">The group.</param>
/// <param name="StateEpoch">Epoch of the group, which tells this use of the partitions from older ones.</param>
/// <param name="Partitions">Partitions that nobody shares before they have state.</param>
public sealed record InitializeShareState(
    string GroupId, int StateEpoch, IReadOnlyList<(Uuid Topic, int Partition)> Partitions) : ShardEffect;

/// <summary>Brings partitions that are new to a share group to where they can be shared.</summary>
internal static class ShareInitialization
{
    /// <summary>Asks for the state of partitions that have none.</summary>
    public static void Begin(ShareGroups context, ShardStep step, ShareGroup group, int epoch, IEnumerable<TopicImage> topics)
    {
        Item[] initialized = [.. Items(group.State.InitializedTopics)];
        Item[] initializing = [.. Items(group.State.InitializingTopics)];
        Item[] missing = [.. topics.SelectMany(static topic => Enumerable.Range(0, topic.Partitions.Length)
            .Select(partition => new Item(topic.Id, topic.Name, partition))).Except(initialized)];
        bool isOverdue = step.NowMs >= group.InitializingUntilMs;
        Item[] asked = isOverdue ? [.. missing.Union(initializing)] : [.. missing.Except(initializing)];
        if (asked.Length == 0) return;

        Expect(context, step, group, asked);
        step.Then(new InitializeShareState(group.GroupId, epoch, [.. asked.Select(static item => (item.TopicId, item.Partition))]));
    }

    /// <summary>Somebody else has the state of partitions begun.</summary>
    public static void Expect(
        ShareGroups context, ShardStep step, ShareGroup group, IEnumerable<(Uuid Topic, int Partition)> partitions) =>
        Expect(context, step, group, [.. partitions.Select(partition =>
            new Item(partition.Topic, context.Table.Image.Topic(partition.Topic)?.Name ?? "", partition.Partition))
                .Except(Items(group.State.InitializedTopics))]);

    /// <summary>Partitions have state: they can be shared from the next assignment on.</summary>
    public static void End(ShareGroups context, ShardStep step, string groupId, IReadOnlyCollection<(Uuid Topic, int Partition)> partitions)
    {
        if (context.Find(groupId) is not { } group) return;
        Item[] initializing = [.. Items(group.State.InitializingTopics)];
        HashSet<(Uuid, int)> begun = [.. partitions];
        Item[] done = [.. initializing.Where(item => begun.Contains((item.TopicId, item.Partition)))];
        if (done.Length == 0) return;
        step.Write(ShareRecords.State(groupId, new()
        {
            InitializedTopics = Topics(Items(group.State.InitializedTopics).Union(done)),
            InitializingTopics = Topics(initializing.Except(done)),
            DeletingTopics = group.State.DeletingTopics,
        }));
    }

    private static void Expect(ShareGroups context, ShardStep step, ShareGroup group, Item[] asked)
    {
        Item[] initializing = [.. Items(group.State.InitializingTopics)];
        if (asked.Except(initializing).Any())
        {
            Uuid[] begun = [.. asked.Select(static item => item.TopicId).Distinct()];
            step.Write(ShareRecords.State(group.GroupId, new()
            {
                InitializedTopics = group.State.InitializedTopics,
                InitializingTopics = Topics(initializing.Union(asked)),
                DeletingTopics = [.. group.State.DeletingTopics.Where(topic => !begun.Contains(topic.TopicId))],
            }));
        }

        group.InitializingUntilMs = step.NowMs + context.Table.Settings.ShareInitializeRetryIntervalMs;
    }

    private static IEnumerable<Item> Items(TopicPartitionsInfo[] topics) =>
        topics.SelectMany(static topic => topic.Partitions.Select(partition => new Item(topic.TopicId, topic.TopicName, partition)));

    private static TopicPartitionsInfo[] Topics(IEnumerable<Item> items) =>
        [.. items.GroupBy(static item => (item.TopicId, item.TopicName)).Select(static topic => new TopicPartitionsInfo
        {
            TopicId = topic.Key.TopicId,
            TopicName = topic.Key.TopicName,
            Partitions = [.. topic.Select(static item => item.Partition).Order()],
        })];

    private readonly record struct Item(Uuid TopicId, string TopicName, int Partition);
}
