using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ShareGroupStatePartitionMetadataValue;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>
/// A request to initialize the state of a group's partitions in the share coordinator and then call <see
/// cref="GroupShard.ShareStateInitialized"/>. It is repeated until that has been called for all of them.
/// </summary>
/// <param name="StateEpoch">The group epoch, which distinguishes this use of the partitions from older ones.</param>
/// <param name="Partitions">The partitions; they are not assigned until they have state.</param>
public sealed record InitializeShareState(
    string GroupId, int StateEpoch, IReadOnlyList<(Uuid Topic, int Partition)> Partitions) : ShardEffect
{
    /// <summary>The topics of which the group has initialized partitions already.</summary>
    public IReadOnlyCollection<Uuid> KnownTopics { get; init; } = [];

    /// <summary>
    /// 0 for a partition that was added to a known topic, so that none of its records is skipped. For a new topic it is -1, which leaves
    /// the choice to share.auto.offset.reset.
    /// </summary>
    public long StartOffsetOf(Uuid topic) => KnownTopics.Contains(topic) ? 0 : -1;

    /// <summary>
    /// The partitions that count as initialized after these have succeeded. A new topic counts only as a whole, or the retry would take its
    /// other partitions for added ones.
    /// </summary>
    internal (Uuid Topic, int Partition)[] Completed(IReadOnlyCollection<(Uuid Topic, int Partition)> succeeded)
    {
        HashSet<Uuid> incomplete = [.. Partitions.Except(succeeded).Select(static failed => failed.Topic).Except(KnownTopics)];
        return [.. succeeded.Where(partition => !incomplete.Contains(partition.Topic))];
    }
}

/// <summary>Initializes the state of partitions that are new to a share group, so that they can be assigned.</summary>
internal static class ShareInitialization
{
    /// <summary>Requests the initialization of partitions that have no state.</summary>
    public static void Begin(ShareGroups context, ShardStep step, ShareGroup group, int epoch, IEnumerable<TopicImage> topics)
    {
        Item[] initialized = [.. Items(group.State.InitializedTopics)];
        Item[] initializing = [.. Items(group.State.InitializingTopics)];
        Item[] missing = [.. topics.SelectMany(static topic => Enumerable.Range(0, topic.Partitions.Length)
            .Select(partition => new Item(topic.Id, topic.Name, partition))).Except(initialized)];
        bool isOverdue = step.NowMs >= group.InitializingUntilMs;
        HashSet<Uuid> known = [.. initialized.Select(static item => item.TopicId)];
        // A partition that is added meanwhile waits for these topics, because its own success would make its topic a known one.
        HashSet<Uuid> becomingKnown = [.. initializing.Select(static item => item.TopicId).Except(known)];
        Item[] requested = isOverdue ? [.. missing.Union(initializing)]
            : [.. missing.Except(initializing).Where(item => !becomingKnown.Contains(item.TopicId))];
        if (requested.Length == 0) return;

        Expect(context, step, group, requested);
        (Uuid, int)[] partitions = [.. requested.Select(static item => (item.TopicId, item.Partition))];
        step.AddEffect(new InitializeShareState(group.GroupId, epoch, partitions) { KnownTopics = known });
    }

    /// <summary>Marks partitions as initializing when the caller initializes their state itself.</summary>
    public static void Expect(
        ShareGroups context, ShardStep step, ShareGroup group, IEnumerable<(Uuid Topic, int Partition)> partitions) =>
        Expect(context, step, group, [.. partitions.Select(partition =>
            new Item(partition.Topic, context.Table.Image.Topic(partition.Topic)?.Name ?? "", partition.Partition))
                .Except(Items(group.State.InitializedTopics))]);

    /// <summary>Marks partitions as initialized, so that the next assignment includes them.</summary>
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

    private static void Expect(ShareGroups context, ShardStep step, ShareGroup group, Item[] requested)
    {
        Item[] initializing = [.. Items(group.State.InitializingTopics)];
        if (requested.Except(initializing).Any())
        {
            HashSet<Uuid> begun = [.. requested.Select(static item => item.TopicId)];
            step.Write(ShareRecords.State(group.GroupId, new()
            {
                InitializedTopics = group.State.InitializedTopics,
                InitializingTopics = Topics(initializing.Union(requested)),
                DeletingTopics = [.. group.State.DeletingTopics.Where(topic => !begun.Contains(topic.TopicId))],
            }));
        }

        group.InitializingUntilMs = step.NowMs + context.Table.Settings.ShareInitializeRetryIntervalMs;
    }

    private static IEnumerable<Item> Items(TopicPartitionsInfo[] topics) =>
        topics.SelectMany(static topic => topic.Partitions.Select(partition => new Item(topic.TopicId, topic.TopicName, partition)));

    private static TopicPartitionsInfo[] Topics(IEnumerable<Item> items) =>
        items.GroupBy(static item => (item.TopicId, item.TopicName)).ToArray(static topic => new TopicPartitionsInfo
        {
            TopicId = topic.Key.TopicId,
            TopicName = topic.Key.TopicName,
            Partitions = [.. topic.Select(static item => item.Partition).Order()],
        });

    private readonly record struct Item(Uuid TopicId, string TopicName, int Partition);
}
