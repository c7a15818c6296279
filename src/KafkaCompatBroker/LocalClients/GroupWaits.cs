using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>The conditions that tests wait for on a group. A check returns null on success, or else describes the group.</summary>
internal sealed class GroupWaits(LocalClient client, string group)
{
    private const short TopicNamesVersion = 9;
    private const string NoGroup = "The group does not exist.";

    public async Task<string?> CheckMembersAsync(int members)
    {
        GroupDescription? found = await FindAsync().WithoutHostPool();
        if (members == 0) return found is { Members.Count: > 0 } ? Text(found) : null;
        if (found is null) return NoGroup;
        if (found.State != "Stable" || found.Members.Count != members) return Text(found);
        if (found.ProtocolType != GroupDescription.Consumer) return null;

        // A group is also stable while its members have not yet noticed a new topic or partition.
        MetadataImage image = client.Image;
        string[] topics = [.. found.Members.SelectMany(static member => member.Subscribed).Distinct()];
        TopicPartition[] assigned = [.. found.Members.SelectMany(static member => member.Assigned)];
        TopicPartition[] unassigned = [.. topics.SelectMany(topic => PartitionsOf(image, topic)).Except(assigned)];
        if (unassigned is not []) return $"Not assigned: {string.Join(", ", unassigned)}. {Text(found)}";
        return assigned is [] ? $"No subscribed topic exists. {Text(found)}" : null;
    }

    public async Task<string?> CheckConsumedAsync(string topic)
    {
        GroupDescription? found = await FindAsync().WithoutHostPool();
        string state = found is null ? NoGroup : Text(found);
        TopicPartition[] partitions = [.. PartitionsOf(client.Image, topic)];
        if (partitions is []) return $"The topic does not exist. {state}";

        Dictionary<int, long> committed = found switch
        {
            null => [],
            { Type: GroupDescription.Share } => await FetchShareOffsetsAsync(partitions).WithoutHostPool(),
            _ => await FetchOffsetsAsync(partitions).WithoutHostPool(),
        };
        List<string> behind = [];
        foreach (TopicPartition partition in partitions)
        {
            long offset = committed.GetValueOrDefault(partition.Partition, -1);
            if (await DescribeLagAsync(partition, offset).WithoutHostPool() is { } lag) behind.Add($"\n  {partition}: {lag}");
        }

        return behind is [] ? null : $"{state}\nNot consumed:{string.Concat(behind)}";
    }

    private static IEnumerable<TopicPartition> PartitionsOf(MetadataImage image, string topic) =>
        PartitionLists.Of(topic, Enumerable.Range(0, image.Topic(topic)?.Partitions.Length ?? 0));

    // The committed offset stays below the end offset if the log ends with transaction markers or aborted records, so the rest is read.
    private async Task<string?> DescribeLagAsync(TopicPartition partition, long committed)
    {
        PartitionCursor rest = new(client, partition, Math.Max(0, committed));
        long end = await rest.ListOffsetAsync(OffsetListing.Latest).WithoutHostPool();
        if (committed >= end) return null;

        string offsets = $"{(committed < 0 ? "no committed offset" : $"committed offset {committed}")}, end offset {end}";
        long stable = await rest.ListOffsetAsync(OffsetListing.Latest, isReadCommitted: true).WithoutHostPool();
        if (stable < end) return $"{offsets}, open transaction from offset {stable}";
        await rest.ReadAsync(enough: 1).WithoutHostPool();
        return rest.Records is [] ? null : offsets;
    }

    private static string Text(GroupDescription found) => $"The {found.Type} group is {found.State} with {found.Members.Count} member(s)."
        + string.Concat(found.Members.Select(static member => $"\n  client {member.ClientId}: subscribed to "
            + $"[{string.Join(", ", member.Subscribed)}], assigned [{string.Join(", ", member.Assigned.InOrder())}]"));

    private async Task<GroupDescription?> FindAsync()
    {
        if (client.CoordinatorPartition(TopicName.GroupMetadata, group) is null) return null;

        // The request for one type does not find groups of the others. UNSUPPORTED_VERSION means that the type is disabled.
        foreach (string type in GroupDescription.Types)
        {
            var found = (await GroupDescription.DescribeAsync(client.Partitions, Coordinator(), type, [group]).WithoutHostPool())[0];
            if (found.Error is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion) continue;
            LocalClient.Check(found.Error, $"The coordinator of group {group}");
            return found;
        }

        return null;
    }

    private async Task<Dictionary<int, long>> FetchOffsetsAsync(TopicPartition[] partitions)
    {
        OffsetFetchResponse response =
            await client.SendAsync(OffsetRequests.Fetch([group], partitions), Coordinator(), TopicNamesVersion).WithoutHostPool();
        LocalClient.Check(response.Groups[0].ErrorCode, $"The coordinator of group {group}");
        return response.Groups[0].Topics.SelectMany(static topic => topic.Partitions)
            .ToDictionary(static partition => partition.PartitionIndex, static partition => partition.CommittedOffset);
    }

    private async Task<Dictionary<int, long>> FetchShareOffsetsAsync(TopicPartition[] partitions)
    {
        var response = await client.SendAsync(OffsetRequests.DescribeShares([group], partitions), Coordinator()).WithoutHostPool();
        LocalClient.Check(response.Groups[0].ErrorCode, $"The coordinator of group {group}");
        return OffsetRequests.Read(response).ToDictionary(static each => each.Partition.Partition, static each => each.StartOffset);
    }

    private int Coordinator() => client.LeaderOf(client.CoordinatorPartition(TopicName.GroupMetadata, group)!.Value);
}
