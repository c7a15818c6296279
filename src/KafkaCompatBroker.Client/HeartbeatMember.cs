using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>A member that is told its partitions in the answers to its heartbeats: of a consumer group or a share group.</summary>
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

    public override void KeepUp(string[] topics)
    {
        StayAlive(topics);
        if (_isFenced)
        {
            GiveUp(Assigned);
            (Epoch, _target, _isFenced) = (0, null, false);
        }

        if (_target is not null) Reconcile(topics, _target);
    }

    public override void StayAlive(string[] topics)
    {
        if (_isFenced || Environment.TickCount64 < _nextHeartbeatMs) return;
        Answer answer;
        try
        {
            answer = Beat(topics);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId)
        {
            _isFenced = true;
            return;
        }

        // A new member asks more often than it must, so that it does not wait a whole interval for its first partitions.
        _pauseMs = Math.Min(answer.IntervalMs, _pauseMs * 3 / 2);
        _nextHeartbeatMs = Environment.TickCount64 + _pauseMs;
        Epoch = answer.Epoch;
        _target = answer.Assignment?.ToArray() ?? _target;
    }

    public override void Leave()
    {
        GiveUp(Assigned);
        if (Epoch <= 0) return;
        Epoch = LastEpoch;
        try
        {
            Beat(null);
        }
        catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound)
        {
            // The coordinator has removed it already.
        }
    }

    protected abstract Answer Beat(string[]? topics);

    private void Reconcile(string[] topics, (Uuid Topic, int[] Partitions)[] target)
    {
        if (target.Any(one => !_topicIds.ContainsValue(one.Topic)))
        {
            foreach (MetadataResponse.MetadataResponseTopic topic in Cluster.Metadata("metadata", topics).Topics)
            {
                if (topic.ErrorCode == ErrorCode.None) _topicIds[topic.Name!] = topic.TopicId;
            }
        }

        TopicPartition[] named =
        [
            .. from one in target
               join topic in _topicIds on one.Topic equals topic.Value
               from partition in PartitionLists.Of(topic.Key, one.Partitions)
               select partition,
        ];
        if (target.All(one => _topicIds.ContainsValue(one.Topic))) _target = null;
        if (named.ToHashSet().SetEquals(Assigned)) return;
        Take(named);

        // Others wait for the word that partitions are given up.
        _nextHeartbeatMs = 0;
    }

    /// <summary>The assignment is null when it has not changed.</summary>
    protected readonly record struct Answer(int Epoch, int IntervalMs, IEnumerable<(Uuid Topic, int[] Partitions)>? Assignment);
}

/// <summary>A member of a group of the consumer protocol.</summary>
public sealed class ConsumerMember(ClusterClient client, MemberSettings settings) : HeartbeatMember(client)
{
    private const int ComingBackEpoch = -2;

    protected override int LastEpoch => settings.InstanceId is null ? LeavingEpoch : ComingBackEpoch;

    protected override Answer Beat(string[]? topics)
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
        ConsumerGroupHeartbeatResponse said = Cluster.CallCoordinator<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
            "heartbeat", CoordinatorKind.Group, settings.Group, request, static answer => (answer.ErrorCode, answer.ErrorMessage));
        return new Answer(
            said.MemberEpoch, said.HeartbeatIntervalMs, said.Assignment?.TopicPartitions.Select(one => (one.TopicId, one.Partitions)));
    }
}

/// <summary>A member of a share group.</summary>
internal sealed class ShareMember(ClusterClient client, string group) : HeartbeatMember(client)
{
    protected override Answer Beat(string[]? topics)
    {
        ShareGroupHeartbeatRequest request = new() { GroupId = group, MemberId = Id, MemberEpoch = Epoch, SubscribedTopicNames = topics };
        ShareGroupHeartbeatResponse said = Cluster.CallCoordinator<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
            "heartbeat", CoordinatorKind.Group, group, request, static answer => (answer.ErrorCode, answer.ErrorMessage));
        return new Answer(
            said.MemberEpoch, said.HeartbeatIntervalMs, said.Assignment?.TopicPartitions.Select(one => (one.TopicId, one.Partitions)));
    }
}
