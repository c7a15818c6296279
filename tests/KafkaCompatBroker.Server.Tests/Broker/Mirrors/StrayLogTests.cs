using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Mirrors;

public sealed class StrayLogTests
{
    [Fact]
    public async Task Reading_and_discarding_need_the_cluster_and_the_name_of_the_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.Server.StopAsync();
        string path = Directory.CreateDirectory(Path.Combine(broker.Directory, "data", $"orders-0.{Guid.NewGuid():N}-stray")).FullName;
        await File.WriteAllBytesAsync(Path.Combine(path, $"{0:D20}.log"), Batches.Of("a"));
        await broker.RunAsync();
        using TestClient bob = await broker.ConnectAsync("CLIENTS");
        await bob.AuthenticateAsync(new PlainClient("bob", "secret"));
        const ErrorCode OnCluster = ErrorCode.ClusterAuthorizationFailed, OnTopic = ErrorCode.TopicAuthorizationFailed;
        await ExpectAsync(OnCluster, OnCluster);
        Assert.Equal(OnCluster, (await bob.CallAsync(new FlushReplicasRequest(), 0)).ErrorCode);

        await broker.AllowAsync("User:bob", AclOperation.Alter, AclResourceType.Cluster, AclNames.Cluster);
        await ExpectAsync(OnTopic, OnTopic);
        await broker.AllowAsync("User:bob", AclOperation.Read, AclResourceType.Topic, "orders");
        await ExpectAsync(ErrorCode.None, OnTopic);
        Assert.Equal(ErrorCode.UnknownTopicId, await FetchAsync(Path.GetDirectoryName(path)!));
        Assert.True(Directory.Exists(path));

        await broker.AllowAsync("User:bob", AclOperation.Delete, AclResourceType.Topic, "orders");
        await UntilAsync(async () => await DescribeAsync(new() { DiscardedPaths = [path] }) == ErrorCode.None);
        Assert.False(Directory.Exists(path));

        Task ExpectAsync(ErrorCode ofReading, ErrorCode ofDiscarding) => UntilPassesAsync(async () => Assert.Equal(
            (ofReading, ofReading, ofDiscarding),
            (await FetchAsync(path), await DescribeAsync(new()), await DescribeAsync(new() { DiscardedPaths = [path] }))));

        async Task<ErrorCode> DescribeAsync(DescribeStraysRequest request)
        {
            DescribeStraysResponse response = await bob.CallAsync(request, 0);
            return response.Logs.SingleOrDefault()?.ErrorCode ?? response.ErrorCode;
        }

        async Task<ErrorCode> FetchAsync(string stray) => (await bob.CallAsync(
            new FetchDeletedRequest { Topics = [new() { Partitions = [new() { StrayPath = stray }] }] },
            1)).Topics[0].Partitions[0].ErrorCode;
    }
}
