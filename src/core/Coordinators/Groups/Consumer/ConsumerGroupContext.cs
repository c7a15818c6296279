using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>The state that the consumer groups of a shard share. None of it is persisted.</summary>
internal sealed class ConsumerGroupContext(GroupTable table) : GroupsOfKind<ConsumerGroup, ConsumerMember, PartitionsByTopic>(table)
{
    private const int ResolutionTimeoutMs = 30_000;

    private readonly Dictionary<string, Deadline> _resolutions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _fenced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IGroupAssignor> _assignors =
        new IGroupAssignor[] { new UniformAssignor(), new RangeAssignor() }.ToDictionary(static assignor => assignor.Name);

    private ShardStep? _fencing;

    public TopicSubscribers Subscribers { get; } = new();
    public TopicPatterns Patterns { get; } = new();

    /// <summary>
    /// The metadata offset of the last topic creation known to this shard. Regular expressions resolved before it must be resolved again.
    /// </summary>
    public long NewTopicsOffset { get; private set; } = long.MaxValue;

    /// <summary>Names of the assignors that members may request, the default first.</summary>
    public IEnumerable<string> AssignorNames => Table.Settings.ConsumerAssignors.Where(_assignors.ContainsKey);

    public string DefaultAssignor => AssignorNames.FirstOrDefault(UniformAssignor.AssignorName);

    public IGroupAssignor Assignor(string name) => _assignors[name];

    /// <summary>A member's session timeout.</summary>
    public int SessionTimeoutMs(string groupId, ConsumerMember? member = null) => member?.Classic?.SessionTimeoutMs ??
        Table.Config(groupId, "consumer.session.timeout.ms", Table.Settings.ConsumerSessionTimeoutMs,
            Table.Settings.ConsumerMinSessionTimeoutMs, Table.Settings.ConsumerMaxSessionTimeoutMs);

    /// <summary>How often members should send heartbeats.</summary>
    public int HeartbeatIntervalMs(string groupId) =>
        Table.Config(groupId, "consumer.heartbeat.interval.ms", Table.Settings.ConsumerHeartbeatIntervalMs,
            Table.Settings.ConsumerMinHeartbeatIntervalMs, Table.Settings.ConsumerMaxHeartbeatIntervalMs);

    /// <summary>Minimum time between two target assignments (KIP-1263).</summary>
    public int AssignmentIntervalMs(string groupId) =>
        Table.Config(groupId, "consumer.assignment.interval.ms", Table.Settings.ConsumerAssignmentIntervalMs,
            Table.Settings.ConsumerMinAssignmentIntervalMs, Table.Settings.ConsumerMaxAssignmentIntervalMs);

    /// <summary>The shard has read its log.</summary>
    public void Loaded() => NewTopicsOffset = Table.Image.Offset;

    /// <summary>Called on a metadata change, before the groups are notified.</summary>
    public void MetadataChanging(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        Hashes.Clear();
        if (changes.ChangedTopics.Any(id => before.Topic(id) is null)) NewTopicsOffset = after.Offset;
    }

    /// <summary>Requests a metadata refresh in the groups whose topics have changed.</summary>
    public void MetadataChanged(MetadataChanges changes)
    {
        IEnumerable<TopicImage> changed = changes.ChangedTopics.Select(Table.Image.Topic).OfType<TopicImage>();
        foreach (TopicImage topic in changed.Concat(changes.DeletedTopics.Values))
        {
            foreach (string groupId in Subscribers.Of(topic.Name))
            {
                if (Find(groupId) is { } group && group.IsSubscribedTo(topic.Name)) group.TopicChanged();
            }
        }
    }

    public bool IsResolving(string groupId) => _resolutions.ContainsKey(groupId);

    /// <summary>Schedules the resolution of a group's regular expressions for after this step's records are applied.</summary>
    /// <param name="maySee">Whether the requesting member is authorized to describe a topic; null allows all topics.</param>
    public void ResolveSoon(ShardStep step, string groupId, Func<string, bool>? maySee)
    {
        Deadline deadline = null!;
        bool isRequested = false;
        deadline = Table.Deadlines.Make(later =>
        {
            // A second expiry means that the resolution timed out. The next heartbeat requests it again.
            if (isRequested || !RegexResolution.TryRequest(this, later, groupId, maySee))
            {
                _resolutions.Remove(groupId);
                return;
            }

            isRequested = true;
            deadline.Set(later.NowMs + ResolutionTimeoutMs);
        });
        _resolutions.Add(groupId, deadline);
        deadline.Set(step.NowMs);
    }

    public void CancelResolution(string groupId)
    {
        if (_resolutions.Remove(groupId, out Deadline? deadline)) deadline.Cancel();
    }

    protected override ConsumerGroup Make(string groupId) => new(this, groupId);

    /// <summary>
    /// Removes all expired members of the group in one step, because a second removal would not yet see the records of the first.
    /// </summary>
    protected override void RemoveFailed(ShardStep step, ConsumerGroup group, ConsumerMember member)
    {
        if (!ReferenceEquals(_fencing, step)) _fenced.Clear();
        _fencing = step;
        if (!_fenced.Add(group.GroupId)) return;
        ConsumerMember[] failed =
            [.. group.Members.Where(each => each.MemberId == member.MemberId || Timers.IsOverdue(group.GroupId, each, step.NowMs))];
        foreach (ConsumerMember each in failed) step.AddEffect(new MemberFailed(group.GroupId, each.MemberId));
        MemberRemoval.Fence(this, step, group, failed);
    }
}
