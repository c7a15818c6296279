using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>
/// A member of a group, by either protocol, that commits offsets for what it owns until it has done so in a healed cluster.
/// </summary>
internal sealed class GroupConsumer(ClusterHistory history) : ClusterClient(history)
{
    public const int SessionMs = 700;

    private const string GroupId = "readers";
    private const int PauseMs = 200;

    private string _memberId = "";
    private int _epoch;

    /// <summary>By the consumer protocol (KIP-848).</summary>
    public async Task RunAsync()
    {
        _memberId = History.NextId().ToString();
        Uuid topicId = History.Metadata.Image.Topic(ClusterHistory.Topic)!.Id;
        for (int[] owned = []; ; await SleepAsync(PauseMs))
        {
            ConsumerGroupHeartbeatRequest request = new()
            {
                GroupId = GroupId,
                MemberId = _memberId,
                MemberEpoch = _epoch,
                RebalanceTimeoutMs = SessionMs,
                SubscribedTopicNames = [ClusterHistory.Topic],
                TopicPartitions = owned.Length == 0 ? [] : [new() { TopicId = topicId, Partitions = owned }],
            };
            ConsumerGroupHeartbeatResponse beat = await AskGroupsAsync<ConsumerGroupHeartbeatResponse>(
                (shard, step, reply) => shard.ConsumerGroupHeartbeat(step, Speaking(1), request, reply), response => response.ErrorCode);
            if (beat.ErrorCode != ErrorCode.None)
            {
                History.Note(Situation.MemberFenced);
                (_epoch, owned) = (0, []);
                continue;
            }

            if (beat.Assignment is { } assignment) owned = [.. assignment.TopicPartitions.SelectMany(topic => topic.Partitions)];
            Own(beat.MemberEpoch, owned);
            if (await CommitAsync(owned) && !History.IsFaulty) return;
        }
    }

    public async Task RunClassicAsync()
    {
        for (int[]? owned = null; ; await SleepAsync(owned is null ? 20 : PauseMs))
        {
            owned ??= await JoinAsync();
            if (owned is null) continue;
            HeartbeatRequest request = new() { GroupId = GroupId, MemberId = _memberId, GenerationId = _epoch };
            HeartbeatResponse beat = await AskGroupsAsync<HeartbeatResponse>(
                (shard, step, reply) => shard.Heartbeat(step, Speaking(4), request, reply), response => response.ErrorCode);
            if (beat.ErrorCode != ErrorCode.None) owned = null;
            else if (await CommitAsync(owned) && !History.IsFaulty) return;
        }
    }

    private async Task<int[]?> JoinAsync()
    {
        JoinGroupRequest join = new()
        {
            GroupId = GroupId,
            MemberId = _memberId,
            SessionTimeoutMs = SessionMs,
            RebalanceTimeoutMs = 300,
            ProtocolType = "numbers",
            Protocols = [new() { Name = "random" }],
        };
        JoinGroupResponse joined = await AskGroupsAsync<JoinGroupResponse>(
            (shard, step, reply) => shard.JoinGroup(step, Speaking(9), join, reply), response => response.ErrorCode);
        if (joined.ErrorCode == ErrorCode.UnknownMemberId) (_memberId, _epoch) = ("", 0);
        if (joined.ErrorCode == ErrorCode.MemberIdRequired) _memberId = joined.MemberId;
        if (joined.ErrorCode != ErrorCode.None) return null;
        ILookup<int, byte> shares =
            Enumerable.Range(0, History.Swarm.Partitions).ToLookup(_ => Random.Next(joined.Members.Length), partition => (byte)partition);
        SyncGroupRequest sync = new()
        {
            GroupId = GroupId,
            MemberId = _memberId,
            GenerationId = joined.GenerationId,
            Assignments = [.. joined.Members.Select((member, at) =>
                new SyncGroupRequest.SyncGroupRequestAssignment { MemberId = member.MemberId, Assignment = shares[at].ToArray() })],
        };
        SyncGroupResponse synced = await AskGroupsAsync<SyncGroupResponse>(
            (shard, step, reply) => shard.SyncGroup(step, Speaking(4), sync, reply), response => response.ErrorCode);
        if (synced.ErrorCode != ErrorCode.None) return null;
        int[] owned = [.. synced.Assignment.Span];
        Own(joined.GenerationId, owned);
        return owned;
    }

    private void Own(int epoch, int[] partitions)
    {
        Tell($"{_memberId} owns [{string.Join(',', partitions)}] in epoch {epoch}");
        if (epoch < _epoch) throw new InvariantViolation("MemberEpoch", $"that of {_memberId} goes back from {_epoch} to {epoch}");
        _epoch = epoch;
        foreach (int partition in partitions) History.Promises.Owns(_memberId, epoch, partition);
    }

    // No two offsets are alike, so that each can be found in the log.
    private async Task<bool> CommitAsync(int[] owned)
    {
        if (owned.Length == 0) return true;
        OffsetCommitRequest.OffsetCommitRequestPartition offset =
            new() { PartitionIndex = Random.Pick(owned), CommittedOffset = History.NextNumber() };
        OffsetCommitRequest request = new()
        {
            GroupId = GroupId,
            MemberId = _memberId,
            GenerationIdOrMemberEpoch = _epoch,
            Topics = [new() { Name = ClusterHistory.Topic, Partitions = [offset] }],
        };
        OffsetCommitResponse committed =
            await AskGroupsAsync<OffsetCommitResponse>(
                (shard, step, reply) => shard.OffsetCommit(step, Speaking(9), request, reply), ErrorOf);
        if (ErrorOf(committed) != ErrorCode.None) return false;
        History.Promises.Acknowledged(ClusterHistory.OffsetsPartition, offset.CommittedOffset);
        return true;

        static ErrorCode ErrorOf(OffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;
    }
}
