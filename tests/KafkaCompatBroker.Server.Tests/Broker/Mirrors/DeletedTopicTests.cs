using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Mirrors;

public sealed class DeletedTopicTests
{
    [Fact]
    public async Task Records_properties_and_offsets_are_kept_over_a_restart_once_the_setting_is_on()
    {
        await using TestBroker broker = await TestBroker.StartAsync(WatchedNode.Properties());
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync("unkept");
        await DeleteAsync(client, "unkept");
        await client.SetAsync(ConfigResourceType.Broker, "", "delete.topic.keep.ms", "3600000");
        Uuid id = await broker.CreateTopicAsync("orders", 2, ("retention.ms", "-1"));
        await broker.AppendAsync("orders", Batches.Of("a", "b"), partition: 1);
        await broker.CommitAsync("readers", 0, 1);

        await DeleteAsync(client, "orders");
        await UntilAsync(async () => (await DescribeAsync(client)).Topics is [{ Offsets.Length: 2 }]);
        await broker.CreateTopicAsync("orders");
        await broker.RestartAsync();

        using TestClient again = await broker.ConnectAsync();
        DescribeDeletedResponse.TopicData topic = Assert.Single((await DescribeAsync(again)).Topics);
        Assert.Equal((id, "orders", 2, 3600_000), (topic.TopicId, topic.Name, topic.PartitionCount, topic.DeadlineMs - topic.DeletedAtMs));
        Assert.Equal(["retention.ms=-1"], topic.Configs.Select(static config => $"{config.Name}={config.Value}"));
        Assert.Equal([0, 2], topic.Replicas.Select(static replica => replica.EndOffset));
        Assert.Contains(topic.Offsets, static offset => offset is { GroupId: "readers", PartitionIndex: 1, CommittedOffset: 1 });
        Assert.Equal(Batches.Of("a", "b")[16..], (await FetchAsync(again, id, partition: 1)).Records!.Value[16..].ToArray());
        Assert.Equal(ErrorCode.InvalidRequest, (await DescribeAsync(again, new() { Discard = true })).ErrorCode);

        await DescribeAsync(again, new() { Discard = true, TopicIds = [id] });

        Assert.Empty((await DescribeAsync(again)).Topics);
        Assert.Equal(ErrorCode.UnknownTopicId, (await FetchAsync(again, id, partition: 1)).ErrorCode);
        Assert.Empty(Directory.GetFiles(broker.Directory, "*deleted-*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Reading_and_discarding_need_the_cluster_and_the_name_of_the_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("delete.topic.keep.ms", "3600000"));
        using TestClient root = await broker.ConnectAsync();
        Uuid id = await broker.CreateTopicAsync("orders");
        await DeleteAsync(root, "orders");
        using TestClient bob = await broker.ConnectAsync("CLIENTS");
        await bob.AuthenticateAsync(new PlainClient("bob", "secret"));
        const ErrorCode OnCluster = ErrorCode.ClusterAuthorizationFailed, OnTopic = ErrorCode.TopicAuthorizationFailed;
        await ExpectAsync(OnCluster, OnCluster);

        await broker.AllowAsync("User:bob", AclOperation.Alter, AclResourceType.Cluster, AclNames.Cluster);
        await ExpectAsync(OnTopic, OnTopic);
        await broker.AllowAsync("User:bob", AclOperation.Read, AclResourceType.Topic, "orders");
        await ExpectAsync(ErrorCode.None, OnTopic);
        Assert.Single((await DescribeAsync(root)).Topics);

        Task ExpectAsync(ErrorCode ofReading, ErrorCode ofDiscarding) => UntilPassesAsync(async () => Assert.Equal(
            (ofReading, ofReading, ofDiscarding),
            ((await FetchAsync(bob, id, partition: 0)).ErrorCode, ErrorOf(await DescribeAsync(bob)),
                ErrorOf(await DescribeAsync(bob, new() { Discard = true, TopicIds = [id] })))));

        static ErrorCode ErrorOf(DescribeDeletedResponse response) => response.Topics.SingleOrDefault()?.ErrorCode ?? response.ErrorCode;
    }

    private static Task<DeleteTopicsResponse> DeleteAsync(TestClient client, string topic) =>
        client.CallAsync(new DeleteTopicsRequest { TopicNames = [topic] }, 5);

    private static Task<DescribeDeletedResponse> DescribeAsync(TestClient client, DescribeDeletedRequest? request = null) =>
        client.CallAsync(request ?? new DescribeDeletedRequest { IncludeOffsets = true }, 0);

    private static async Task<FetchDeletedResponse.PartitionResult> FetchAsync(TestClient client, Uuid id, int partition) =>
        (await client.CallAsync(
            new FetchDeletedRequest { Topics = [new() { TopicId = id, Partitions = [new() { PartitionIndex = partition }] }] },
            0)).Topics[0].Partitions[0];
}
