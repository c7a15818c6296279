using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class StateTopicsTests
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;
    private const sbyte Append = 2;

    private static readonly string[] Compacted = [TopicName.GroupMetadata, TopicName.TransactionState, "_schemas"];
    private static readonly string[] Uncompacted = [TopicName.ShareGroupState, RemoteLogRecords.Topic];

    private readonly ControllerFixture _cluster = new();

    public StateTopicsTests()
    {
        foreach (string name in Compacted) _cluster.Create(name, 1, 1, ("cleanup.policy", "compact"));
        foreach (string name in Uncompacted) _cluster.Create(name, 1, 1, ("cleanup.policy", "delete"), ("retention.ms", "-1"));
        _cluster.Create("orders");
    }

    [Fact]
    public void Only_the_other_topics_of_a_request_get_more_partitions()
    {
        CreatePartitionsResponse response = _cluster.Run(_cluster.Controller.CreatePartitions(new()
        {
            Topics = [.. _cluster.Image.TopicsByName.Keys.Select(static name => new CreatePartitionsRequest.CreatePartitionsTopic
            {
                Name = name, Count = 4, Assignments = null,
            })],
        }));

        Assert.Equal("orders", Assert.Single(_cluster.Image.TopicsByName.Values, static topic => topic.Partitions.Length == 4).Name);
        Assert.All(response.Results.Where(static result => result.Name != "orders"), static result =>
            Assert.Equal((ErrorCode.PolicyViolation, true), (result.ErrorCode, result.ErrorMessage?.Contains(result.Name))));
    }

    [Theory]
    [InlineData(true, "cleanup.policy", Set, "delete")]
    [InlineData(true, "cleanup.policy", Append, "delete")]
    [InlineData(true, "cleanup.policy", Delete, null)]
    [InlineData(false, "cleanup.policy", Set, "compact")]
    [InlineData(false, "retention.ms", Set, "5000")]
    [InlineData(false, "retention.ms", Delete, null)]
    [InlineData(false, "retention.bytes", Set, "5000")]
    public void A_change_that_would_delete_their_records_is_refused(bool isCompacted, string name, sbyte operation, string? value)
    {
        foreach (string topic in isCompacted ? Compacted : Uncompacted)
        {
            var response = _cluster.Alter(ConfigResource.Topic(topic), name, operation, value);
            Assert.Equal(ErrorCode.PolicyViolation, response.ErrorCode);
            Assert.Contains(name, response.ErrorMessage);
        }

        Assert.Equal(ErrorCode.None, _cluster.Alter(ConfigResource.Topic("orders"), name, operation, value).ErrorCode);
    }

    [Fact]
    public void Replacing_all_their_properties_is_refused_too()
    {
        AlterConfigsResponse response = _cluster.Run(_cluster.Controller.AlterConfigs(new()
        {
            Resources = [.. Compacted.Concat(Uncompacted).Append("orders").Select(static name =>
                new AlterConfigsRequest.AlterConfigsResource { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = name })],
        }));

        Assert.Equal("orders", Assert.Single(response.Responses, static each => each.ErrorCode == ErrorCode.None).ResourceName);
    }

    [Fact]
    public void They_can_be_tuned_and_a_harmful_setting_can_be_undone_step_by_step()
    {
        ControllerFixture damaged = new();
        damaged.Create(TopicName.GroupMetadata, 1, 1, ("cleanup.policy", "delete"), ("retention.ms", "5000"));

        Assert.Equal(ErrorCode.PolicyViolation, Alter("retention.ms", "4000"));
        Assert.Equal(ErrorCode.None, Alter("segment.ms", "86400000"));
        Assert.Equal(ErrorCode.None, Alter("retention.ms", "6000"));
        Assert.Equal(ErrorCode.None, Alter("cleanup.policy", "compact,delete"));
        Assert.Equal(ErrorCode.None, Alter("cleanup.policy", "compact"));
        Assert.Equal(ErrorCode.None, Alter("retention.ms", "1"));

        ErrorCode Alter(string name, string value) =>
            damaged.Alter(ConfigResource.Topic(TopicName.GroupMetadata), name, Set, value).ErrorCode;
    }
}
