using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

public class CollidingNamesTests
{
    [Fact]
    public void A_name_is_free_again_when_the_topic_it_collides_with_is_deleted()
    {
        var fixture = new ControllerFixture();
        Assert.Equal(ErrorCode.None, Create(fixture, "a.b"));
        Assert.Equal(ErrorCode.InvalidTopicException, Create(fixture, "a_b"));
        fixture.Run(fixture.Controller.DeleteTopics(new DeleteTopicsRequest { TopicNames = ["a.b"] }));
        Assert.Equal(ErrorCode.None, Create(fixture, "a_b"));
        Assert.Equal(ErrorCode.InvalidTopicException, Create(fixture, "a.b"));
    }

    [Fact]
    public void Topics_of_a_snapshot_collide_too()
    {
        var fixture = new ControllerFixture();
        Create(fixture, "a.b_c");
        var restarted = new MetadataController(
            new ControllerSettings(1, ControllerFixture.ClusterId, new ConfigResolver(new Dictionary<string, string>())),
            () => new Uuid(8, 1));
        restarted.Load(ImageRecords.Of(fixture.Image), fixture.Image.Offset, fixture.Image.Epoch);
        CreateTopicsResponse refused = restarted.CreateTopics(Request("a_b.c")).Response;
        Assert.Equal("Topic 'a_b.c' collides with existing topic: a.b_c", refused.Topics[0].ErrorMessage);
    }

    [Theory]
    [InlineData("Orders", false)]
    [InlineData("__CONSUMER_OFFSETS", false)]
    [InlineData("__Cluster_Metadata", false)]
    [InlineData("aux.orders", false)]
    [InlineData("Com1.x", false)]
    [InlineData("a-name-of-twenty-five-chars", false)]
    [InlineData("aux", true)]
    [InlineData("com.example", true)]
    [InlineData("console.log", true)]
    [InlineData("__consumer_offsets", true)]
    public void A_name_is_refused_only_where_the_directory_cannot_store_it(string name, bool isStored)
    {
        ControllerFixture restricted = new(new TopicNameRules(IgnoresCase: true, ReservesDeviceNames: true, LengthMax: 20));
        ControllerFixture unrestricted = new();
        Create(restricted, "orders");
        Create(unrestricted, "orders");

        Assert.Equal(isStored ? ErrorCode.None : ErrorCode.InvalidTopicException, Create(restricted, name));
        Assert.Equal(ErrorCode.None, Create(unrestricted, name));
    }

    [Fact]
    public void Names_in_one_request_collide_by_case_until_the_first_is_deleted()
    {
        ControllerFixture fixture = new(TopicNameRules.Unrestricted with { IgnoresCase = true });
        CreateTopicsRequest both = new() { Topics = [.. Request("orders").Topics, .. Request("Orders").Topics] };

        Assert.Equal(
            [null, "Topic 'Orders' collides with topic orders: the file system of the log directory ignores case."],
            fixture.Run(fixture.Controller.CreateTopics(both)).Topics.Select(static topic => topic.ErrorMessage));

        fixture.Run(fixture.Controller.DeleteTopics(new DeleteTopicsRequest { TopicNames = ["orders"] }));
        Assert.Equal(ErrorCode.None, Create(fixture, "Orders"));
    }

    private static ErrorCode Create(ControllerFixture fixture, string name) =>
        fixture.Run(fixture.Controller.CreateTopics(Request(name))).Topics[0].ErrorCode;

    private static CreateTopicsRequest Request(string name) =>
        new() { Topics = [new CreateTopicsRequest.CreatableTopic { Name = name, NumPartitions = 1, ReplicationFactor = 1 }] };
}
