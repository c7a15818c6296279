using KafkaCompatBroker.Broker.Handlers.Topics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

public class MetadataHandlerTests
{
    private static async Task<MetadataResponse> RequestMetadataAsync(
        AdministrationFixture fixture, short version, MetadataRequest request) =>
        await fixture.NewMetadataHandler().HandleAsync(AdministrationFixture.Context(ApiKey.Metadata, version), request, default);

    private static MetadataRequest Named(bool allowsCreation, params string[] names) => new()
    {
        Topics = [.. names.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name })],
        AllowAutoTopicCreation = allowsCreation,
    };

    [Theory]
    [InlineData(0, true, 1)]
    [InlineData(1, true, 0)]
    [InlineData(13, true, 0)]
    [InlineData(13, false, 1)]
    public async Task No_topics_or_all_topics(short version, bool isEmpty, int expected)
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        await fixture.CreateAsync("t");
        MetadataResponse response = await RequestMetadataAsync(fixture, version, new MetadataRequest { Topics = isEmpty ? [] : null });
        Assert.Equal(expected, response.Topics.Length);
        Assert.Equal((1, "localhost", 9092), (response.Brokers[0].NodeId, response.Brokers[0].Host, response.Brokers[0].Port));
        Assert.Equal((1, AdministrationFixture.ClusterId), (response.ControllerId, response.ClusterId));
    }

    [Fact]
    public async Task A_description_of_a_partition_is_reused_only_if_all_of_it_still_holds()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        await fixture.CreateAsync("t");
        MetadataHandler handler = fixture.NewMetadataHandler();
        Action<MetadataResponse.MetadataResponsePartition>[] changes =
        [
            static old => old.ErrorCode = ErrorCode.ListenerNotFound, static old => old.LeaderId++, static old => old.LeaderEpoch++,
            static old => old.ReplicaNodes = [2], static old => old.IsrNodes = [2], static old => old.OfflineReplicas = [1],
        ];

        foreach (var change in changes)
        {
            var earlier = await DescribeAsync();
            Assert.Same(earlier, await DescribeAsync());
            change(earlier);
            Assert.NotSame(earlier, await DescribeAsync());
        }

        async Task<MetadataResponse.MetadataResponsePartition> DescribeAsync() =>
            (await handler.HandleAsync(AdministrationFixture.Context(ApiKey.Metadata, 13), new() { Topics = null }, default))
                .Topics[0].Partitions[0];
    }

    [Fact]
    public async Task Unknown_topics_are_auto_created_when_both_sides_allow_it_and_exist_on_the_next_request()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync(("num.partitions", "3"));
        MetadataResponse response = await RequestMetadataAsync(fixture, 9, Named(true, "new", "bad name"));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, response.Topics.Single(topic => topic.Name == "new").ErrorCode);
        MetadataResponse.MetadataResponseTopic created = Assert.Single((await RequestMetadataAsync(fixture, 9, Named(true, "new"))).Topics);
        Assert.Equal((ErrorCode.None, 3), (created.ErrorCode, created.Partitions.Length));
        Assert.Equal(ErrorCode.InvalidTopicException, response.Topics.Single(topic => topic.Name == "bad name").ErrorCode);
        Assert.Equal(
            ErrorCode.UnknownTopicOrPartition, (await RequestMetadataAsync(fixture, 9, Named(false, "other"))).Topics[0].ErrorCode);
        using AdministrationFixture strict = await AdministrationFixture.StartAsync(("auto.create.topics.enable", "false"));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await RequestMetadataAsync(strict, 9, Named(true, "new"))).Topics[0].ErrorCode);
    }

    [Fact]
    public async Task Topics_by_id()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        await fixture.CreateAsync("t");
        Uuid id = fixture.Cluster.Image.Topic("t")!.Id;
        var request = new MetadataRequest
        {
            Topics =
            [
                new MetadataRequest.MetadataRequestTopic { TopicId = id, Name = null },
                new MetadataRequest.MetadataRequestTopic { TopicId = new Uuid(8, 8), Name = null },
            ],
        };
        MetadataResponse response = await RequestMetadataAsync(fixture, 12, request);
        Assert.Equal(
            [("t", ErrorCode.None), (null, ErrorCode.UnknownTopicId)], response.Topics.Select(topic => (topic.Name, topic.ErrorCode)));
        Assert.All(
            (await RequestMetadataAsync(fixture, 11, request)).Topics, topic => Assert.Equal(ErrorCode.InvalidRequest, topic.ErrorCode));
    }

    [Fact]
    public async Task Authorized_operations_are_included_only_when_requested()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        await fixture.CreateAsync("t");
        MetadataRequest request = Named(false, "t");
        Assert.Equal(int.MinValue, (await RequestMetadataAsync(fixture, 8, request)).Topics[0].TopicAuthorizedOperations);
        request.IncludeTopicAuthorizedOperations = true;
        request.IncludeClusterAuthorizedOperations = true;
        MetadataResponse response = await RequestMetadataAsync(fixture, 8, request);
        Assert.Equal((3576, 8096), (response.Topics[0].TopicAuthorizedOperations, response.ClusterAuthorizedOperations));
    }

    [Fact]
    public async Task After_a_leader_is_lost_the_response_waits_a_limited_time_for_the_controller()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        fixture.Cluster.OnLeaderDisconnected(1, TimeProvider.System);
        Assert.Single((await RequestMetadataAsync(fixture, 12, Named(false))).Brokers);

        fixture.Cluster.OnLeaderDisconnected(1, new FakeTimeProvider());
        Task<MetadataResponse> response = RequestMetadataAsync(fixture, 12, Named(false));
        await fixture.Shell.ExecuteAsync(
            static (active, nowMs) => active.BrokerHeartbeat(
                new() { BrokerId = 1, BrokerEpoch = active.Image.Brokers[1].Epoch, WantFence = true }, nowMs),
            default);

        Assert.Empty((await response.WaitAsync(TimeSpan.FromMinutes(1))).Brokers);
    }
}
