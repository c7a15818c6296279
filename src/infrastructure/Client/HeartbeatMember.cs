using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>A member that gets its assignment in heartbeat responses: of a consumer group or a share group.</summary>
public abstract class HeartbeatMember : GroupMember
{
    protected const int LeavingEpoch = -1;
    private const int FirstPauseMs = 50;

    private readonly Dictionary<string, Uuid> _topicIds = [];
    private (Uuid Topic, int[] Partitions)[]? _target;
    private long _nextHeartbeatMs;
    private int _pauseMs = FirstPauseMs;
    private bool _isFenced;

    protected HeartbeatMember(ClusterClient client)
    {
        Cluster = client;
        Id = new Uuid((ulong)Random.Shared.NextInt64(), (ulong)Random.Shared.NextInt64()).ToString();
    }

    protected ClusterClient Cluster { get; }

    protected virtual int LastEpoch => LeavingEpoch;

    /// <summary>The id of a topic that is or was assigned.</summary>
    public Uuid IdOf(string topic) => _topicIds[topic];

    public override void Maintain(string[] topics)
    {
        HeartbeatIfDue(topics);
        if (_isFenced)
        {
            Revoke(Assigned);
            Epoch = 0;
            _target = null;
            _isFenced = false;
        }

        if (_target is not null) Reconcile(topics, _target);
    }

    public override void HeartbeatIfDue(string[] topics)
    {
        if (_isFenced || Environment.TickCount64 < _nextHeartbeatMs) return;
        HeartbeatResult response;
        try
        {
            response = SendHeartbeat(topics);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId)
        {
            _isFenced = true;
            return;
        }

        // A new member sends heartbeats early, so that it does not wait a whole interval for its first assignment.
        _pauseMs = Math.Min(response.IntervalMs, _pauseMs * 3 / 2);
        _nextHeartbeatMs = Environment.TickCount64 + _pauseMs;
        Epoch = response.Epoch;
        _target = response.Assignment?.ToArray() ?? _target;
    }

    public override void Leave()
    {
        Revoke(Assigned);
        if (Epoch <= 0) return;
        Epoch = LastEpoch;
        try
        {
            SendHeartbeat(null);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound)
        {
            // The coordinator has removed it already.
        }
    }

    protected abstract HeartbeatResult SendHeartbeat(string[]? topics);

    private void Reconcile(string[] topics, (Uuid Topic, int[] Partitions)[] target)
    {
        if (target.Any(assigned => !_topicIds.ContainsValue(assigned.Topic)))
        {
            foreach (MetadataResponse.MetadataResponseTopic topic in Cluster.Metadata("metadata", topics).Topics)
            {
                if (topic.ErrorCode == ErrorCode.None) _topicIds[topic.Name!] = topic.TopicId;
            }
        }

        TopicPartition[] named =
        [
            .. from assigned in target
               join topic in _topicIds on assigned.Topic equals topic.Value
               from partition in PartitionLists.Of(topic.Key, assigned.Partitions)
               select partition,
        ];
        if (target.All(assigned => _topicIds.ContainsValue(assigned.Topic))) _target = null;
        if (named.ToHashSet().SetEquals(Assigned)) return;
        Take(named);

        // Heartbeat at once: other members wait for the acknowledgement of revoked partitions.
        _nextHeartbeatMs = 0;
    }

    /// <summary>The assignment is null when it has not changed.</summary>
    protected readonly record struct HeartbeatResult(int Epoch, int IntervalMs, IEnumerable<(Uuid Topic, int[] Partitions)>? Assignment);
}

/// <summary>A member of a group of the consumer protocol.</summary>
public sealed class ConsumerMember(ClusterClient client, MemberSettings settings) : HeartbeatMember(client)
{
    private const int StaticLeaveEpoch = -2;

    protected override int LastEpoch => settings.InstanceId is null ? LeavingEpoch : StaticLeaveEpoch;

    /// <summary>A heartbeat does not tell that partitions are still to come from other members, so this asks the coordinator.</summary>
    public override bool HasFullAssignment()
    {
        ConsumerGroupDescribeResponse.DescribedGroup group = Cluster.CallCoordinator(
            "describeConsumerGroups", CoordinatorKind.Group, settings.Group,
            new ConsumerGroupDescribeRequest { GroupIds = [settings.Group] }, ResponseErrors.First).Groups[0];
        return group.AssignmentEpoch == group.GroupEpoch
            && GroupDescription.Of(group).Members.FirstOrDefault(member => member.Id == Id)?.Target.All(Assigned.Contains) == true;
    }

    protected override HeartbeatResult SendHeartbeat(string[]? topics)
    {
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = settings.Group,
            MemberId = Id,
            MemberEpoch = Epoch,
            InstanceId = settings.InstanceId,
            RebalanceTimeoutMs = settings.RebalanceTimeoutMs,
            SubscribedTopicNames = topics,
            ServerAssignor = settings.ServerAssignor,
            TopicPartitions = Assigned.ByTopic((topic, numbers) =>
                new ConsumerGroupHeartbeatRequest.TopicPartitionsData { TopicId = IdOf(topic), Partitions = numbers }),
        };
        ConsumerGroupHeartbeatResponse response = Cluster.CallCoordinator(
            "heartbeat", CoordinatorKind.Group, settings.Group, request, static response => (response.ErrorCode, response.ErrorMessage));
        return new HeartbeatResult(
            response.MemberEpoch, response.HeartbeatIntervalMs,
                response.Assignment?.TopicPartitions.Select(topic => (topic.TopicId, topic.Partitions)));
    }
}

/// <summary>A member of a share group.</summary>
internal sealed class ShareMember(ClusterClient client, string group) : HeartbeatMember(client)
{
    protected override HeartbeatResult SendHeartbeat(string[]? topics)
    {
        ShareGroupHeartbeatRequest request = new() { GroupId = group, MemberId = Id, MemberEpoch = Epoch, SubscribedTopicNames = topics };
        ShareGroupHeartbeatResponse response = Cluster.CallCoordinator(
            "heartbeat", CoordinatorKind.Group, group, request, static response => (response.ErrorCode, response.ErrorMessage));
        return new HeartbeatResult(
            response.MemberEpoch, response.HeartbeatIntervalMs,
                response.Assignment?.TopicPartitions.Select(topic => (topic.TopicId, topic.Partitions)));
    }
}
