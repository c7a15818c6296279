using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>A member of a classic consumer group. It computes the assignment when it is the group leader.</summary>
public sealed class ClassicMember(ClusterClient client, MemberSettings settings) : GroupMember
{
    private const string ProtocolType = "consumer";

    private readonly bool _isCooperative = settings.Assignors.All(static name => name == ClassicAssignors.CooperativeSticky);
    private bool _mustJoin = true;
    private bool _wasRefused;
    private long _nextHeartbeatMs;
    private string[] _topics = [];
    private List<TopicPartition> _lastAssigned = [];

    // Set only on the group leader, which starts a rebalance when the partitions of any subscribed topic change.
    private string[] _topicsOfAll = [];
    private List<TopicPartition> _assignedByLeader = [];

    public override void Maintain(string[] topics)
    {
        if (!_mustJoin && (_wasRefused || Environment.TickCount64 >= _nextHeartbeatMs))
        {
            _mustJoin = !IsAccepted(SendHeartbeat()) || !client.Partitions(_topicsOfAll).SequenceEqual(_assignedByLeader);
        }

        _wasRefused = false;
        _mustJoin |= !topics.SequenceEqual(_topics);
        _topics = topics;
        while (_mustJoin)
        {
            if (!_isCooperative) Revoke(Assigned);
            if (Join() is not { } joined || Sync(joined) is not { } assigned) continue;

            // Partitions that a cooperative member revokes reach their new owner in a second rebalance.
            _mustJoin = Assigned.Except(assigned).Any();
            _nextHeartbeatMs = Environment.TickCount64 + settings.HeartbeatMs;
            Take(_lastAssigned = assigned);
        }
    }

    public override void HeartbeatIfDue(string[] topics)
    {
        if (Environment.TickCount64 >= _nextHeartbeatMs) _wasRefused = SendHeartbeat() != ErrorCode.None;
    }

    public override void Leave()
    {
        Revoke(Assigned);
        if (Id.Length == 0 || settings.InstanceId is not null) return;
        LeaveGroupRequest request = new() { GroupId = settings.Group, Members = [new() { MemberId = Id }] };
        client.CallCoordinator("leaveGroup", CoordinatorKind.Group, settings.Group, request);
    }

    private static (ErrorCode, string?) UnlessRejoin(ErrorCode code) =>
        code is ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress or ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration
            ? default : (code, null);

    private ErrorCode SendHeartbeat()
    {
        HeartbeatRequest request = new()
        {
            GroupId = settings.Group,
            GenerationId = Epoch,
            MemberId = Id,
            GroupInstanceId = settings.InstanceId,
        };
        ErrorCode error = client.CallCoordinator(
            "heartbeat", CoordinatorKind.Group, settings.Group, request, static response => UnlessRejoin(response.ErrorCode)).ErrorCode;
        _nextHeartbeatMs = Environment.TickCount64 + settings.HeartbeatMs;
        return error;
    }

    private bool IsAccepted(ErrorCode error)
    {
        if (error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration) Revoke(Assigned);
        if (error == ErrorCode.UnknownMemberId) Id = "";
        return error == ErrorCode.None;
    }

    private JoinGroupResponse? Join()
    {
        JoinGroupRequest request = new()
        {
            GroupId = settings.Group,
            SessionTimeoutMs = settings.SessionTimeoutMs,
            RebalanceTimeoutMs = settings.RebalanceTimeoutMs,
            MemberId = Id,
            GroupInstanceId = settings.InstanceId,
            ProtocolType = ProtocolType,
            Protocols = settings.Assignors.ToArray(name => new JoinGroupRequest.JoinGroupRequestProtocol
            {
                Name = name,
                Metadata = ClassicMessages.WriteSubscription(name, new ClassicSubscription(_topics, Assigned, _lastAssigned), Epoch),
            }),
        };
        JoinGroupResponse joined = client.CallCoordinator(
            "joinGroup", CoordinatorKind.Group, settings.Group, request, static response => UnlessRejoin(response.ErrorCode));
        if (joined.ErrorCode is ErrorCode.None or ErrorCode.MemberIdRequired) Id = joined.MemberId;
        if (!IsAccepted(joined.ErrorCode)) return null;
        Epoch = joined.GenerationId;
        return joined;
    }

    private List<TopicPartition>? Sync(JoinGroupResponse joined)
    {
        JoinGroupResponse.JoinGroupResponseMember[] members =
            [.. joined.Members.OrderBy(static member => member.GroupInstanceId ?? member.MemberId, StringComparer.Ordinal)];
        ClassicSubscription[] subscriptions =
            members.ToArray(member => ClassicMessages.ReadSubscription(joined.ProtocolName!, member.Metadata));
        _topicsOfAll = [.. subscriptions.SelectMany(static subscription => subscription.Topics).Distinct()];
        _assignedByLeader = client.Partitions(_topicsOfAll);
        List<TopicPartition>[] shares = joined.SkipAssignment ? []
            : ClassicAssignors.Assign(joined.ProtocolName!, subscriptions, _assignedByLeader);
        SyncGroupRequest request = new()
        {
            GroupId = settings.Group,
            GenerationId = Epoch,
            MemberId = Id,
            GroupInstanceId = settings.InstanceId,
            ProtocolType = ProtocolType,
            ProtocolName = joined.ProtocolName,
            Assignments = shares.ToArray((share, i) => new SyncGroupRequest.SyncGroupRequestAssignment
            {
                MemberId = members[i].MemberId,
                Assignment = ClassicMessages.WriteAssignment(share),
            }),
        };
        SyncGroupResponse synced = client.CallCoordinator(
            "syncGroup", CoordinatorKind.Group, settings.Group, request, static response => UnlessRejoin(response.ErrorCode));
        return IsAccepted(synced.ErrorCode) ? ClassicMessages.ReadAssignment(synced.Assignment) : null;
    }
}
