using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Groups;

/// <summary>Requests about the offsets of several topics, some of which the coordinator never sees.</summary>
public sealed class ManyTopicsTests
{
    [Fact]
    public async Task Each_topic_has_one_result_with_its_known_and_its_unknown_partitions()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("short");
        await broker.CreateTopicAsync("whole", 2);
        using TestClient client = await broker.ConnectAsync();
        await client.LoadGroupsAsync();
        string[] names = ["whole", "short", "absent"];
        string[] expected =
        [
            "short 1 UnknownTopicOrPartition, 0 None", "absent 0 UnknownTopicOrPartition, 1 UnknownTopicOrPartition",
            "whole 0 None, 1 None",
        ];
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            GenerationIdOrMemberEpoch = -1,
            Topics = Array.ConvertAll(names, static name =>
                new OffsetCommitRequest.OffsetCommitRequestTopic { Name = name, Partitions = [new(), new() { PartitionIndex = 1 }] }),
        };
        OffsetDeleteRequest delete = new()
        {
            GroupId = "g",
            Topics = Array.ConvertAll(names, static name =>
                new OffsetDeleteRequest.OffsetDeleteRequestTopic { Name = name, Partitions = [new(), new() { PartitionIndex = 1 }] }),
        };

        Assert.Equal(expected, (await client.CallAsync(commit, 8)).Topics.Select(static topic =>
            $"{topic.Name} {string.Join(", ", topic.Partitions.Select(static each => $"{each.PartitionIndex} {each.ErrorCode}"))}"));
        Assert.Equal(expected, (await client.CallAsync(delete, 0)).Topics.Select(static topic =>
            $"{topic.Name} {string.Join(", ", topic.Partitions.Select(static each => $"{each.PartitionIndex} {each.ErrorCode}"))}"));
    }
}
