using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>An offset that a group committed; the epoch is -1 when unknown.</summary>
public readonly record struct CommittedOffset(long Offset, int LeaderEpoch = -1)
{
    public string? Metadata { get; init; }
}

/// <summary>The offsets that a group committed.</summary>
public static class GroupOffsets
{
    public const short NamesHighest = 9;
    public const short SeveralGroupsLowest = 8;

    /// <summary>All committed offsets, in the order of the response.</summary>
    public static Dictionary<TopicPartition, CommittedOffset> Committed(ClusterClient client, string group) => client.Retry(
        "listConsumerGroupOffsets(api=FIND_COORDINATOR)",
        () => Fetch(client.Broker(client.Coordinator(CoordinatorKind.Group, group).NodeId), group))
        .ToDictionary(static offset => offset.Key, static offset => offset.Value with { Metadata = null });

    /// <summary>The same with their metadata, in one attempt, from a broker that is known to be the coordinator.</summary>
    /// <exception cref="ServerErrorException">It is not, or it refuses.</exception>
    public static Dictionary<TopicPartition, CommittedOffset> Fetch(ServerConnection coordinator, string group)
    {
        OffsetFetchRequest request = coordinator.VersionOf(ApiKey.OffsetFetch) >= SeveralGroupsLowest
            ? OffsetRequests.Fetch([group]) : new() { GroupId = group, Topics = null };
        return Read(coordinator.Call(request, NamesHighest));
    }

    /// <summary>The offsets in a response for one group.</summary>
    /// <exception cref="ServerErrorException">It has an error.</exception>
    public static Dictionary<TopicPartition, CommittedOffset> Read(OffsetFetchResponse response)
    {
        ErrorCode error = response.Groups.FirstOrDefault()?.ErrorCode ?? response.ErrorCode;
        if (error != ErrorCode.None) throw new ServerErrorException(error);
        var ofGroups =
            from topic in response.Groups.SelectMany(static result => result.Topics)
            from each in topic.Partitions
            select (topic.Name, each.PartitionIndex, each.ErrorCode, each.CommittedOffset, each.CommittedLeaderEpoch, each.Metadata);
        var ofOlderVersions =
            from topic in response.Topics
            from each in topic.Partitions
            select (topic.Name, each.PartitionIndex, each.ErrorCode, each.CommittedOffset, each.CommittedLeaderEpoch, each.Metadata);
        Dictionary<TopicPartition, CommittedOffset> found = [];
        foreach (var (topic, partition, code, offset, epoch, metadata) in ofGroups.Concat(ofOlderVersions))
        {
            if (code == ErrorCode.None && offset >= 0) found[new(topic, partition)] = new(offset, epoch) { Metadata = metadata };
        }

        return found;
    }

    /// <summary>All committed offsets, without leader epochs.</summary>
    public static Dictionary<TopicPartition, long> Of(ClusterClient client, string group) =>
        Committed(client, group).ToDictionary(static offset => offset.Key, static offset => offset.Value.Offset);

    /// <summary>Commits offsets for a group that has no members.</summary>
    public static void Alter(ClusterClient client, string group, IReadOnlyDictionary<TopicPartition, long> offsets) =>
        Commit(client, group, offsets.ToDictionary(offset => offset.Key, offset => new CommittedOffset(offset.Value)), null, null);

    /// <summary>Commits offsets as a member.</summary>
    public static void Commit(
        ClusterClient client, string group, Dictionary<TopicPartition, CommittedOffset> offsets, GroupMember? member, string? instanceId)
    {
        if (offsets.Count == 0) return;
        OffsetCommitRequest request = OffsetRequests.Commit(group, offsets);
        request.MemberId = member?.Id ?? "";
        request.GenerationIdOrMemberEpoch = member?.Epoch ?? -1;
        request.GroupInstanceId = instanceId;
        client.CallCoordinator("alterConsumerGroupOffsets", CoordinatorKind.Group, group, request, ResponseErrors.First, NamesHighest);
    }
}
