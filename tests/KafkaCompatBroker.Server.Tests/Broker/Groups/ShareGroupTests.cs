using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Groups;

/// <summary>A member of a share group, its group coordinator and the share coordinator over a socket.</summary>
public sealed class ShareGroupTests
{
    [Fact]
    public async Task A_member_gets_its_partitions_once_the_share_coordinator_has_initialized_their_state()
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["offsets.topic.num.partitions"] = "1",
            ["offsets.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.num.partitions"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.min.isr"] = "1",
            ["group.share.assignment.interval.ms"] = "0",
        });
        Uuid topic = await broker.CreateTopicAsync("t", 2);
        using TestClient client = await broker.ConnectAsync();
        await client.CallAsync(new FindCoordinatorRequest { CoordinatorKeys = ["g"], KeyType = 0 }, 5);

        ShareGroupHeartbeatResponse response = await BeatAsync(0, "t");
        // The state of one partition may be initialized before that of the other.
        await UntilAsync(async () =>
        {
            if (response.Assignment?.TopicPartitions is [{ Partitions.Length: 2 }]) return true;
            response = response.ErrorCode == ErrorCode.None ? await BeatAsync(response.MemberEpoch) : await BeatAsync(0, "t");
            return false;
        });

        ShareGroupHeartbeatResponse.TopicPartitionsData assigned = Assert.Single(response.Assignment!.TopicPartitions);
        Assert.Equal(topic, assigned.TopicId);
        Assert.Equal([0, 1], assigned.Partitions);
        Assert.Equal(-1, (await BeatAsync(-1)).MemberEpoch);

        Task<ShareGroupHeartbeatResponse> BeatAsync(int epoch, params string[] topics) =>
            client.CallAsync(new ShareGroupHeartbeatRequest
            {
                GroupId = "g",
                MemberId = "m",
                MemberEpoch = epoch,
                SubscribedTopicNames = topics.Length > 0 ? topics : null,
            }, 1);
    }

    [Fact]
    public async Task An_operator_moves_and_deletes_the_start_offsets_of_a_group_without_members()
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["offsets.topic.num.partitions"] = "1",
            ["offsets.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.num.partitions"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.min.isr"] = "1",
        });
        await broker.CreateTopicAsync("t", 2);
        using TestClient client = await broker.ConnectAsync();
        await client.CallAsync(new FindCoordinatorRequest { CoordinatorKeys = ["g"], KeyType = 0 }, 5);

        AlterShareGroupOffsetsResponse altered = await UntilAsync(
            () => AlterAsync(7), static response => response is { Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }, _] }] },
            static response => $"{response.ErrorCode} {response.ErrorMessage}");

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, altered.Responses[0].Partitions[1].ErrorCode);
        Assert.Equal(7, (await DescribeAsync()).Single().Partitions.Single().StartOffset);
        await AlterAsync(3);
        Assert.Equal(3, (await DescribeAsync()).Single().Partitions.Single().StartOffset);

        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], await DeleteAsync());
        Assert.Empty(await DescribeAsync());
        Assert.Equal([ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition], await DeleteAsync());

        InitializeShareGroupStateResponse nameless = await client
            .CallAsync(new InitializeShareGroupStateRequest
            {
                GroupId = "",
                Topics = [new() { TopicId = altered.Responses[0].TopicId, Partitions = [new() { Partition = 0 }] }],
            }, 0);
        Assert.Empty(nameless.Results);

        Task<AlterShareGroupOffsetsResponse> AlterAsync(long offset) =>
            client.CallAsync(
                new AlterShareGroupOffsetsRequest
                {
                    GroupId = "g",
                    Topics =
                    [
                        new()
                        {
                            TopicName = "t",
                            Partitions =
                                [new() { PartitionIndex = 1, StartOffset = offset }, new() { PartitionIndex = 2, StartOffset = offset }],
                        },
                    ],
                }, 0);

        async Task<DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic[]> DescribeAsync() =>
            (await client.CallAsync(
                new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = "g", Topics = null }] }, 1)).Groups.Single().Topics;

        async Task<IEnumerable<ErrorCode>> DeleteAsync() =>
            (await client.CallAsync(
                new DeleteShareGroupOffsetsRequest { GroupId = "g", Topics = [new() { TopicName = "t" }, new() { TopicName = "none" }] },
                0))
                    .Responses.Select(static topic => topic.ErrorCode);
    }
}
