using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// The groups and offsets of one partition of <c>__consumer_offsets</c>. Only one thread uses it at a time. State in the log survives a
/// crash; pending requests and heartbeat times do not. Every command completes its reply exactly once, in this step or a later one.
/// </summary>
public sealed class GroupShard : ICoordinatorShard
{
    private readonly GroupTable _table;
    private readonly OffsetTable _offsets = new();
    private readonly GroupAdmission _admission;
    private readonly ClassicRequests _classic;
    private readonly OffsetCommands _offsetCommands;
    private readonly OffsetQueries _offsetQueries;
    private readonly OffsetRetention _retention;
    private readonly StartOffsets _starts;
    private readonly GroupCatalog _catalog;
    private readonly ConsumerGroupContext _consumers;
    private readonly ShareGroups _shares;
    private readonly StreamsGroups _streams;

    /// <param name="settings">The broker's present settings.</param>
    /// <param name="newId">Source of new ids.</param>
    /// <param name="bound">Null admits everything.</param>
    public GroupShard(Func<GroupSettings> settings, Func<Uuid> newId, IStateBound? bound = null)
    {
        _table = new GroupTable(settings, newId);
        _admission = new GroupAdmission(_table, _offsets, bound);
        _starts = new StartOffsets(_table, _offsets, _admission);
        _offsetCommands = new OffsetCommands(_table, _offsets, _admission, _starts);
        _offsetQueries = new OffsetQueries(_table, _offsets, _starts);
        _retention = new OffsetRetention(_table, _offsets);
        _catalog = new GroupCatalog(_table, _offsets, _retention);
        _consumers = new ConsumerGroupContext(_table);
        _classic = new ClassicRequests(_table, _consumers);
        _shares = new ShareGroups(_table);
        _streams = new StreamsGroups(_table);
    }

    /// <inheritdoc/>
    public long DeadlineMs => _table.Deadlines.NextMs();

    /// <inheritdoc/>
    public long EstimatedBytes => _table.EstimatedBytes + _offsets.EstimatedBytes;

    /// <inheritdoc/>
    public IEnumerable<StateHolder> Holders => _table.Groups.Select(group => new StateHolder(group.GroupId, _admission.BytesOf(group)));

    /// <inheritdoc/>
    public void Tick(ShardStep step) => _table.Deadlines.RunNext(step);

    /// <inheritdoc/>
    public void TickRefused(long againMs) => _table.Deadlines.RunAgain(againMs);

    /// <inheritdoc/>
    public void Apply(in CoordinatorRecord record, in RecordOrigin origin)
    {
        switch (record.Key)
        {
            case OffsetCommitKey key:
                Apply(key.Group, new TopicPartition(key.Topic, key.Partition), record.Value as OffsetCommitValue, origin);
                break;
            case LegacyOffsetCommitKey key:
                OffsetCommitValue? modern = OffsetRecords.Modern(record.Value as LegacyOffsetCommitValue);
                Apply(key.Group, new TopicPartition(key.Topic, key.Partition), modern, origin);
                break;
            case GroupMetadataKey key:
                _classic.Apply(key.Group, record.Value as GroupMetadataValue);
                break;
            default:
                if (!ConsumerGroupReplay.TryApply(_consumers, record) && !StreamsGroupReplay.TryApply(_streams, record))
                {
                    ShareGroupReplay.Apply(_shares, record);
                }

                break;
        }
    }

    /// <inheritdoc/>
    public void ApplyMarker(long producerId, short producerEpoch, bool isCommit) => _offsets.End(producerId, isCommit);

    /// <inheritdoc/>
    public void Loaded(ShardStep step, MetadataImage image)
    {
        _table.Image = image;
        _table.IsLoaded = true;
        _consumers.Loaded();
        _retention.Start(step);
        _starts.Loaded(step);
        foreach (Group group in _table.Groups.ToArray()) group.Loaded(step);
    }

    /// <inheritdoc/>
    public void MetadataChanged(ShardStep step, MetadataImage image, MetadataChanges changes)
    {
        MetadataImage before = _table.Image;
        _consumers.MetadataChanging(before, image, changes);
        _table.Image = image;
        _consumers.MetadataChanged(changes);
        _shares.Hashes.Clear();
        _streams.Hashes.Clear();
        _starts.MetadataChanged(step, before, changes);
        if (changes.DeletedTopics.Count == 0) return;
        _retention.TopicsDeleted(step, changes.DeletedTopics.Values, before);
        foreach (ShareGroup group in _table.Groups.OfType<ShareGroup>()) group.TopicsDeleted(step, changes);
    }

    /// <inheritdoc/>
    public void Unload(ShardStep step)
    {
        foreach (Group group in _table.Groups) group.Unload(step, ErrorCode.NotCoordinator);
        _catalog.Unload(step);
    }

    /// <summary>Joins a group, creating it if necessary. The response is sent when all members have joined.</summary>
    public void JoinGroup(ShardStep step, GroupClient client, JoinGroupRequest request, Reply<JoinGroupResponse> reply)
    {
        _starts.MemberMayJoin(request.GroupId);
        string? refusal = _admission.AdmitMember(client, request.GroupId, request.MemberId, request.GroupInstanceId);
        refusal ??= _admission.AdmitSize(client, request.GroupId, request);
        if (refusal is null) _classic.Join(step, client, request, reply);
        else step.Respond(reply, ClassicJoin.ErrorResponse(client.ApiVersion, "", ErrorCode.GroupMaxSizeReached));
    }

    /// <summary>Fetches a member's assignment. The response is sent once the leader has provided it.</summary>
    public void SyncGroup(ShardStep step, GroupClient client, SyncGroupRequest request, Reply<SyncGroupResponse> reply)
    {
        if (_admission.AdmitSize(client, request.GroupId, request) is null) _classic.Sync(step, client, request, reply);
        else step.Respond(reply, new() { ErrorCode = ErrorCode.GroupMaxSizeReached });
    }

    /// <summary>Handles the heartbeat of a classic member.</summary>
    public void Heartbeat(ShardStep step, GroupClient client, HeartbeatRequest request, Reply<HeartbeatResponse> reply) =>
        _classic.Heartbeat(step, client, request, reply);

    /// <summary>Takes members out of a group.</summary>
    public void LeaveGroup(ShardStep step, GroupClient client, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply) =>
        _classic.Leave(step, client, request, reply);

    /// <summary>Heartbeat of a member of a consumer group (KIP-848).</summary>
    public void ConsumerGroupHeartbeat(
        ShardStep step, GroupClient client, ConsumerGroupHeartbeatRequest request, Reply<ConsumerGroupHeartbeatResponse> reply)
    {
        _starts.MemberMayJoin(request.GroupId);
        string? refusal = request.MemberEpoch == 0
            ? _admission.AdmitMember(client, request.GroupId, request.MemberId, request.InstanceId) : null;
        refusal ??= _admission.AdmitSize(client, request.GroupId, request);
        if (refusal is null) ConsumerHeartbeat.Run(_consumers, step, client, request, reply);
        else step.Respond(reply, new() { ErrorCode = ErrorCode.GroupMaxSizeReached, ErrorMessage = refusal });
    }

    /// <summary>Takes the topics that match the regular expressions of a consumer group.</summary>
    public void TopicsResolved(
        ShardStep step, TopicResolution resolution, IReadOnlyDictionary<string, IReadOnlySet<string>> found,
        Reply<TopicResolution> reply)
    {
        RegexResolution.Take(_consumers, step, resolution, found);
        step.Respond(reply, resolution);
    }

    /// <summary>Describes one consumer group.</summary>
    public void ConsumerGroupDescribe(
        ShardStep step, GroupClient client, string groupId, Reply<ConsumerGroupDescribeResponse.DescribedGroup> reply) =>
        step.Respond(reply, ConsumerGroupDescription.Of(_consumers, groupId));

    /// <summary>Heartbeat of a member of a share group (KIP-932).</summary>
    public void ShareGroupHeartbeat(
        ShardStep step, GroupClient client, ShareGroupHeartbeatRequest request, Reply<ShareGroupHeartbeatResponse> reply)
    {
        string? refusal = request.MemberEpoch == 0
            ? _admission.AdmitMember(client, request.GroupId, request.MemberId, null) : null;
        refusal ??= _admission.AdmitSize(client, request.GroupId, request);
        if (refusal is null) ShareHeartbeat.Run(_shares, step, client, request, reply);
        else step.Respond(reply, new() { ErrorCode = ErrorCode.GroupMaxSizeReached, ErrorMessage = refusal });
    }

    /// <summary>Records that the share coordinator has initialized the state of a group's partitions.</summary>
    public void ShareStateInitialized(
        ShardStep step, InitializeShareState request, IReadOnlyCollection<(Uuid Topic, int Partition)> partitions,
        Reply<InitializeShareState> reply)
    {
        ShareInitialization.End(_shares, step, request.GroupId, request.Completed(partitions));
        step.Respond(reply, request);
    }

    /// <summary>
    /// Begins changing a share group's start offsets. The caller then updates the share coordinator and calls <see
    /// cref="ShareStateInitialized"/>.
    /// </summary>
    public void BeginShareAlteration(
        ShardStep step, GroupClient client, string groupId, IReadOnlyList<(Uuid Topic, int Partition)> partitions,
        Reply<SharePartitions> reply) =>
        step.Respond(reply, _admission.AdmitGroup(client, groupId) is { } refusal
            ? Share.SharePartitions.Refused(ErrorCode.PolicyViolation, refusal)
            : ShareOffsets.BeginAlteration(_shares, step, groupId, partitions));

    /// <summary>
    /// Returns the partitions of the topics whose state the share coordinator must delete. The caller then calls <see
    /// cref="EndShareOffsetDeletion"/>.
    /// </summary>
    public void BeginShareOffsetDeletion(ShardStep step, string groupId, IReadOnlySet<Uuid> topics, Reply<SharePartitions> reply) =>
        step.Respond(reply, ShareOffsets.BeginDeletion(_shares, step, groupId, topics));

    /// <summary>Records that a share group's state for the topics has been deleted.</summary>
    public void EndShareOffsetDeletion(ShardStep step, string groupId, IReadOnlySet<Uuid> topics, Reply<SharePartitions> reply)
    {
        ShareOffsets.EndDeletion(_shares, step, groupId, topics);
        step.Respond(reply, new SharePartitions(ErrorCode.None, []));
    }

    /// <summary>Describes one share group (KIP-932).</summary>
    public void ShareGroupDescribe(ShardStep step, string groupId, Reply<ShareGroupDescribeResponse.DescribedGroup> reply) =>
        _shares.Describe(step, groupId, reply);

    /// <summary>Returns the partitions for which a share group has state in the share coordinator.</summary>
    public void SharePartitions(ShardStep step, string groupId, Reply<SharePartitions> reply) => _shares.Partitions(step, groupId, reply);

    /// <summary>Precedes <see cref="DeleteGroups"/>: returns the partitions whose state the share coordinator must delete first.</summary>
    public void BeginShareDeletion(ShardStep step, string groupId, Reply<SharePartitions> reply) =>
        _shares.BeginDeletion(step, groupId, reply);

    /// <summary>Heartbeat of a member of a streams group (KIP-1071).</summary>
    public void StreamsGroupHeartbeat(
        ShardStep step, GroupClient client, StreamsGroupHeartbeatRequest request, Reply<StreamsHeartbeatResult> reply)
    {
        _starts.MemberMayJoin(request.GroupId);
        string? refusal = request.MemberEpoch == 0
            ? _admission.AdmitMember(client, request.GroupId, request.MemberId, request.InstanceId) : null;
        refusal ??= _admission.AdmitSize(client, request.GroupId, request);
        if (refusal is null) StreamsHeartbeat.Run(_streams, step, client, request, reply);
        else step.Respond(reply, new(new() { ErrorCode = ErrorCode.GroupMaxSizeReached, ErrorMessage = refusal }, []));
    }

    /// <summary>Describes one streams group.</summary>
    public void StreamsGroupDescribe(
        ShardStep step, string groupId, Reply<StreamsGroupDescribeResponse.DescribedGroup> reply, bool withNodes = false) =>
        step.Respond(reply, StreamsGroupDescription.Of(_streams, groupId, withNodes));

    /// <summary>Stores the topology description that a member of a streams group sends (KIP-1331).</summary>
    public void DescribeTopology(
        ShardStep step, StreamsGroupTopologyDescriptionUpdateRequest request, Reply<StreamsGroupTopologyDescriptionUpdateResponse> reply) =>
        step.Respond(reply, TopologyDescriptions.TryTake(_streams, request) is { } error
            ? new() { ErrorCode = error.Code, ErrorMessage = error.Message } : new());

    /// <summary>
    /// Commits offsets. Topics are those that exist and that the sender may read; each carries its name, and its id from v10 on.
    /// </summary>
    public void OffsetCommit(ShardStep step, GroupClient client, OffsetCommitRequest request, Reply<OffsetCommitResponse> reply) =>
        _offsetCommands.Commit(step, client, request, reply);

    /// <summary>
    /// Stores offsets as pending until their transaction ends. Topics are as in <see cref="OffsetCommit"/>. The caller has verified that
    /// the group is in the transaction.
    /// </summary>
    public void TxnOffsetCommit(ShardStep step, GroupClient client, TxnOffsetCommitRequest request, Reply<TxnOffsetCommitResponse> reply) =>
        _offsetCommands.CommitInTransaction(step, client, request, reply);

    /// <summary>Reads offsets of one group; without topics all that it has. Topics carry their names, and their ids from v10 on.</summary>
    /// <param name="requireStable">Refuse partitions whose offset an open transaction will change (UNSTABLE_OFFSET_COMMIT).</param>
    public void OffsetFetch(
        ShardStep step, GroupClient client, OffsetFetchRequest.OffsetFetchRequestGroup request, bool requireStable,
        Reply<OffsetFetchResponse.OffsetFetchResponseGroup> reply) =>
        _offsetQueries.Fetch(step, request, requireStable, reply);

    /// <summary>Deletes offsets of topics that no member reads. Topics are those that exist.</summary>
    public void OffsetDelete(ShardStep step, GroupClient client, OffsetDeleteRequest request, Reply<OffsetDeleteResponse> reply) =>
        _offsetCommands.Delete(step, request, reply);

    /// <summary>Describes one classic group.</summary>
    public void DescribeGroups(ShardStep step, GroupClient client, string groupId, Reply<DescribeGroupsResponse.DescribedGroup> reply) =>
        _catalog.Describe(step, client, groupId, reply);

    /// <summary>Deletes one group without members, and its offsets.</summary>
    public void DeleteGroups(ShardStep step, GroupClient client, string groupId, Reply<DeleteGroupsResponse.DeletableGroupResult> reply) =>
        _catalog.Delete(step, groupId, reply);

    /// <summary>Lists the groups of this shard that pass the filters.</summary>
    public void ListGroups(ShardStep step, GroupClient client, ListGroupsRequest request, Reply<ListGroupsResponse> reply) =>
        _catalog.List(step, request, reply);

    /// <summary>Returns the state and committed offsets of every group, for monitoring.</summary>
    public void Progress(ShardStep step, Reply<IReadOnlyList<GroupProgress>> reply) =>
        step.Respond(reply, _table.Groups.ToArray(ProgressOf));

    /// <summary>Finds the committed offsets that lie beyond the end of their partitions.</summary>
    public IReadOnlyList<OffsetBeyondEnd> FindOffsetsBeyond(IReadOnlyDictionary<TopicPartition, RecoveredEnd> ends) =>
        OffsetReconciliation.Find(_table, _offsets, ends);

    private GroupProgress ProgressOf(Group group)
    {
        TopicPartition[] assigned = group.IsEmpty ? [] : [.. GroupAssignments.PartitionsOf(group, _table.Image)];
        return new(group.GroupId, group.Kind, group.StateName, group.MemberCount, _offsets.PositionsOf(group.GroupId, _table))
        {
            Uncommitted = Array.FindAll(assigned, name =>
                _offsets.Find(group.GroupId, name) is not { Offset: >= 0 } offset || !offset.IsOf(_table.TopicIdOf(name.Topic))),
            AssignedTopics = assigned.Length == 0 ? [] : assigned.Select(static name => name.Topic).ToHashSet(),
            AssignedMs = GroupAssignments.TimeOf(group),
        };
    }

    private void Apply(string groupId, TopicPartition partition, OffsetCommitValue? value, in RecordOrigin origin)
    {
        if (value is null)
        {
            _offsets.Remove(groupId, partition);
            _starts.OffsetDeleted(groupId, partition);
            return;
        }

        // A commit from a non-member creates a simple group, which only holds offsets.
        if (!_table.TryFind(groupId, out _)) _table.Put(new ClassicGroup(_table, groupId));
        _offsets.Put(groupId, partition, CommittedOffset.Of(value, origin.Offset), origin.ProducerId);
    }
}
