using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// A member of the classic protocol that reads the topic "a": joins, syncs, sends heartbeats, and rejoins on a rebalance. As the leader, it
/// leaves a moving partition unassigned until its owner has revoked it.
/// </summary>
internal sealed class SimulatedClassicMember(ConsumerRun run)
{
    private const string Topic = "a";

    private Func<JoinGroupResponse?>? _join;
    private Func<SyncGroupResponse?>? _sync;
    private JoinGroupResponse.JoinGroupResponseMember[] _led = [];
    private string? _protocol;
    private bool _mustJoin = true;
    private bool _mustSync;

    public string MemberId { get; private set; } = "";

    public string? InstanceId { get; init; }

    /// <summary>Its assignors in order of preference.</summary>
    public string[] Assignors { get; init; } = ["range"];

    /// <summary>An eager member revokes all partitions before it joins. Others are cooperative, and keep reading.</summary>
    public bool IsEager { get; init; }

    /// <summary>True once JoinGroup has refused its assignors, which ends a real consumer.</summary>
    public bool IsRefused { get; private set; }

    public int Generation { get; private set; } = -1;

    public int[] Owned { get; private set; } = [];

    /// <summary>True when it has no JoinGroup or SyncGroup in flight or due.</summary>
    public bool IsStable => !_mustJoin && !_mustSync;

    public void Act()
    {
        if (_join is not null) Joined();
        else if (_sync is not null) Synced();
        else if (_mustJoin) Join();
        else if (_mustSync) _sync = run.SyncLater(Sync());
        else OnError(run.Heartbeat(MemberId, Generation));
    }

    public void Leave() => run.LeaveClassic(MemberId);

    /// <summary>A real consumer stops reading when its own session timer or poll timer expires.</summary>
    public void LosePartitions() => Owned = [];

    private void Join()
    {
        if (IsEager) Owned = [];
        byte[] metadata = EmbeddedProtocol.Subscription(Topic, (Topic, Owned));
        _join = run.JoinLater(new()
        {
            GroupId = "g",
            MemberId = MemberId,
            GroupInstanceId = InstanceId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = 20_000,
            Protocols = [.. Assignors.Select(name => new JoinGroupRequest.JoinGroupRequestProtocol { Name = name, Metadata = metadata })],
        });
    }

    private SyncGroupRequest Sync()
    {
        int partitions = run.Image.Topic(Topic)?.Partitions.Length ?? 0;
        int[][] reported =
            [.. _led.Select(static member => ConsumerMessages.ReadSubscription(member.Metadata)!.OwnedPartitions[0].Partitions)];
        return new SyncGroupRequest
        {
            GroupId = "g",
            MemberId = MemberId,
            GroupInstanceId = InstanceId,
            GenerationId = Generation,
            ProtocolType = "consumer",
            ProtocolName = _protocol,
            Assignments = [.. _led.Select((member, index) => new SyncGroupRequest.SyncGroupRequestAssignment
            {
                MemberId = member.MemberId,
                Assignment = EmbeddedProtocol.Encode((Topic, [.. Enumerable.Range(0, partitions).Where(each => MayHave(index, each))])),
            })],
        };

        bool MayHave(int index, int partition) => partition % _led.Length == index
            && (reported[index].Contains(partition) || !Array.Exists(reported, owned => owned.Contains(partition)));
    }

    private void Joined()
    {
        if (_join!() is not { } response) return;
        _join = null;
        switch (response.ErrorCode)
        {
            case ErrorCode.None:
                (MemberId, Generation, _mustJoin, _mustSync) = (response.MemberId, response.GenerationId, false, true);
                (_led, _protocol) = (response.Members, response.ProtocolName);
                break;
            case ErrorCode.InconsistentGroupProtocol:
                (IsRefused, Owned) = (true, []);
                break;
            case ErrorCode.MemberIdRequired:
                MemberId = response.MemberId;
                break;
            default:
                OnError(response.ErrorCode);
                break;
        }
    }

    private void Synced()
    {
        if (_sync!() is not { } response) return;
        _sync = null;
        _mustSync = false;
        if (response.ErrorCode == ErrorCode.InconsistentGroupProtocol)
        {
            throw new InvariantViolation("NoFatalError", $"{MemberId} may not sync with {_protocol}, which its JoinGroup response named");
        }

        if (response.ErrorCode != ErrorCode.None)
        {
            OnError(response.ErrorCode);
            return;
        }

        int[] assigned = [.. EmbeddedProtocol.Partitions(response.Assignment).SelectMany(static topic => topic.Partitions)];

        // It reports revoked partitions by joining again.
        _mustJoin = Owned.Except(assigned).Any();
        Owned = assigned;
    }

    private void OnError(ErrorCode error)
    {
        if (error == ErrorCode.None) return;
        _mustJoin = true;
        _mustSync = false;
        if (error is ErrorCode.RebalanceInProgress or ErrorCode.NotCoordinator) return;
        Owned = [];
        if (error == ErrorCode.UnknownMemberId) MemberId = "";
    }
}
