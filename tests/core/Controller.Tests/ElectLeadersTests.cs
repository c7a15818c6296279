using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>Topic "b" is led by its preferred broker 1. Topic "a" prefers broker 0, and 0 and 3 are fenced: a-1 has no leader.</summary>
public sealed class ElectLeadersTests
{
    private const sbyte Preferred = 0, Unclean = 1;

    private readonly ControllerFixture _fixture = new(3);

    public ElectLeadersTests()
    {
        _fixture.Start(0);
        _fixture.Run(_fixture.Controller.CreateTopics(new()
        {
            Topics = [ControllerFixture.Manual("b", (0, [1, 2])), ControllerFixture.Manual("a", (0, [0, 1]), (1, [0, 3]))],
        }));
        _fixture.Heartbeat(3, wantFence: true);
        _fixture.Heartbeat(0, wantFence: true);
    }

    [Theory]
    [InlineData(Preferred, "b", 0, ErrorCode.ElectionNotNeeded, "Leader election not needed for topic partition.")]
    [InlineData(Unclean, "a", 0, ErrorCode.ElectionNotNeeded, "Leader election not needed for topic partition.")]
    [InlineData(Preferred, "a", 0, ErrorCode.PreferredLeaderNotAvailable, "The preferred leader was not available.")]
    [InlineData(Unclean, "a", 1, ErrorCode.EligibleLeadersNotAvailable, "Eligible topic partition leaders are not available.")]
    [InlineData(Preferred, "c", 0, ErrorCode.UnknownTopicOrPartition, "No such topic as c")]
    [InlineData(Preferred, "b", 1, ErrorCode.UnknownTopicOrPartition, "No such partition as b-1")]
    [InlineData(2, "a", 1, ErrorCode.InvalidRequest, "Unknown election type 2")]
    public void An_election_that_does_not_happen_says_why(sbyte type, string topic, int index, ErrorCode error, string message)
    {
        var decision = _fixture.Controller.ElectLeaders(
            new() { ElectionType = type, TopicPartitions = [new() { Topic = topic, Partitions = [index] }] });

        var result = Assert.Single(Assert.Single(decision.Response.ReplicaElectionResults).PartitionResult);
        Assert.Equal((index, error, message), (result.PartitionId, result.ErrorCode, result.ErrorMessage));
        Assert.Equal(error == ErrorCode.InvalidRequest ? error : ErrorCode.None, decision.Response.ErrorCode);
        Assert.Empty(decision.Records);
    }

    [Fact]
    public void An_election_of_all_partitions_reports_only_those_that_needed_one_in_the_order_of_names()
    {
        _fixture.Run(_fixture.Controller.CreateTopics(new() { Topics = [ControllerFixture.Manual("c", (0, [2]))] }));
        _fixture.Heartbeat(2, wantFence: true);

        Assert.Equal(
            ["a: 1 EligibleLeadersNotAvailable", "c: 0 EligibleLeadersNotAvailable"],
            _fixture.Run(_fixture.Controller.ElectLeaders(new() { ElectionType = Unclean, TopicPartitions = null }))
                .ReplicaElectionResults.Select(static topic => $"{topic.Topic}: "
                    + string.Join(", ", topic.PartitionResult.Select(static one => $"{one.PartitionId} {one.ErrorCode}"))));
    }

    [Fact]
    public void Broker_0_can_be_elected_and_the_records_of_many_partitions_need_not_fit_into_one_batch()
    {
        _fixture.Heartbeat(0);
        _fixture.Commit([new PartitionChangeRecord { TopicId = _fixture.Image.Topic("a")!.Id, PartitionId = 0, Isr = [0, 1] }]);

        var decision = _fixture.Controller.ElectLeaders(new() { ElectionType = Preferred, TopicPartitions = null });

        Assert.Equal(ErrorCode.None, Assert.Single(Assert.Single(_fixture.Run(decision).ReplicaElectionResults).PartitionResult).ErrorCode);
        Assert.Equal((0, false), (_fixture.Image.Topic("a")!.Partitions[0].Leader, decision.IsAtomic));
    }
}
