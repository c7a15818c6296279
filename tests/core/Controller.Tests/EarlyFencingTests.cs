using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>What the controller does about a broker whose listeners refuse connections.</summary>
public class EarlyFencingTests
{
    private const long NowMs = 1_000_000;
    private const long SessionMs = 9_000;

    [Fact]
    public void A_broker_whose_partitions_have_other_in_sync_replicas_is_fenced()
    {
        ControllerFixture fixture = Cluster(brokers: 3, [2, 1, 3]);

        Assert.Equal(EarlyFencingOutcome.Fenced, Refuses(fixture, 2));

        Assert.True(fixture.Image.Brokers[2].IsFenced);
        Assert.Equal(1, Partition(fixture, 0).Leader);
    }

    [Fact]
    public void The_last_in_sync_replica_leads_until_its_session_ends_while_its_other_partitions_move()
    {
        ControllerFixture fixture = Cluster(brokers: 3, [2, 1, 3], [2], [1, 2]);

        Assert.Equal(EarlyFencingOutcome.PartitionsMoved, Refuses(fixture, 2));
        Assert.Equal(EarlyFencingOutcome.None, Refuses(fixture, 2));

        Assert.False(fixture.Image.Brokers[2].IsFenced);
        Assert.Equal([1, 2, 1], Enumerable.Range(0, 3).Select(index => Partition(fixture, index).Leader));
        Assert.Equal([1], Partition(fixture, 2).Isr);
        fixture.Heartbeat(1, nowMs: NowMs + SessionMs);
        fixture.Commit(fixture.Controller.FenceExpiredBroker(NowMs + SessionMs));
        Assert.Equal(PartitionImage.NoLeader, Partition(fixture, 1).Leader);
    }

    [Fact]
    public void A_majority_of_brokers_is_not_fenced_until_the_session_of_the_first_has_expired()
    {
        ControllerFixture fixture = Cluster(brokers: 3, [1, 2, 3]);

        Assert.Equal(EarlyFencingOutcome.Fenced, Refuses(fixture, 1));
        Assert.Equal(EarlyFencingOutcome.None, Refuses(fixture, 2));
        Assert.Equal(EarlyFencingOutcome.None, Refuses(fixture, 3));
        Assert.Equal([2, 3], Partition(fixture, 0).Isr);

        fixture.Heartbeat(2, nowMs: NowMs + SessionMs);
        Assert.Equal(EarlyFencingOutcome.Fenced, Refuses(fixture, 2, NowMs + SessionMs));
    }

    [Fact]
    public void A_broker_that_is_back_does_not_count_against_the_next()
    {
        ControllerFixture fixture = Cluster(brokers: 3, [1, 2, 3]);
        Refuses(fixture, 1);
        fixture.Heartbeat(1, nowMs: NowMs);

        Assert.Equal(EarlyFencingOutcome.Fenced, Refuses(fixture, 2));
    }

    [Fact]
    public void The_next_start_of_a_broker_that_was_not_fenced_does_not_wait_for_the_session()
    {
        ControllerFixture fixture = Cluster(brokers: 3, [2]);
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register());

        Refuses(fixture, 2);

        Assert.Equal(ErrorCode.None, Register());

        ErrorCode Register() =>
            fixture.Run(fixture.Controller.RegisterBroker(fixture.Registration(2), fixture.Image.Offset + 1, NowMs)).ErrorCode;
    }

    private static ControllerFixture Cluster(int brokers, params int[][] replicas)
    {
        ControllerFixture fixture = new(brokers);
        fixture.Run(fixture.Controller.CreateTopics(new CreateTopicsRequest
        {
            Topics = [.. replicas.Select(static (ids, index) => ControllerFixture.Manual($"t{index}", (0, ids)))],
        }));
        for (int id = 1; id <= brokers; id++) fixture.Heartbeat(id, nowMs: NowMs);
        return fixture;
    }

    private static EarlyFencingOutcome Refuses(ControllerFixture fixture, int broker, long nowMs = NowMs) =>
        fixture.Run(fixture.Controller.FenceEarly(broker, fixture.Image.Brokers[broker].Epoch, nowMs));

    private static PartitionImage Partition(ControllerFixture fixture, int index) => fixture.Image.Topic($"t{index}")!.Partitions[0];
}
