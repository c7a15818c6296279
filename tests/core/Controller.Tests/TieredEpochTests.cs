using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>The leader epochs of tiered partitions come from the clock.</summary>
public sealed class TieredEpochTests
{
    private const long WallClockMs = 1_800_000_000_000;
    private const int Now = 32_774_400;

    private readonly ControllerFixture _cluster = new(brokers: 2, properties: ("remote.log.storage.system.enable", "true"));

    // Without a clock the tiered topic gets epoch 0, as from Apache Kafka.
    public TieredEpochTests()
    {
        Assert.Equal(ErrorCode.None, _cluster.Create("tiered", 1, 2, ("remote.storage.enable", "true")).ErrorCode);
        _cluster.Create("local", 1, 2);
        _cluster.WallMs = WallClockMs;
    }

    private PartitionImage Tiered => _cluster.Image.Topic("tiered")!.Partitions[0];

    private PartitionImage Local => _cluster.Image.Topic("local")!.Partitions[0];

    [Fact]
    public void A_partition_that_is_created_or_added_begins_with_the_epoch_of_the_clock()
    {
        _cluster.Create("new", 1, 2, ("remote.storage.enable", "true"));
        _cluster.Create("new-local", 1, 2);
        _cluster.WallMs += 5_000;

        _cluster.Run(_cluster.Controller.CreatePartitions(new()
        {
            Topics = [new() { Name = "new", Count = 2, Assignments = null }, new() { Name = "new-local", Count = 2, Assignments = null }],
        }));

        Assert.Equal([(Now, 0), (Now + 5, 0)], EpochsOf("new"));
        Assert.Equal([(0, 0), (0, 0)], EpochsOf("new-local"));

        IEnumerable<(int, int)> EpochsOf(string topic) =>
            _cluster.Image.Topic(topic)!.Partitions.Select(static partition => (partition.LeaderEpoch, partition.PartitionEpoch));
    }

    [Fact]
    public void An_election_gets_the_epoch_of_the_clock_and_is_otherwise_the_same()
    {
        Assert.Equal(0, Tiered.LeaderEpoch);

        RestartBoth();

        Assert.InRange(Tiered.LeaderEpoch, Now, Now + 4);
        Assert.InRange(Local.LeaderEpoch, 1, 4);
        Assert.Equal(Local.Isr, Tiered.Isr);
        Assert.Equal(Local.Leader, Tiered.Leader);
        Assert.Equal(Tiered.Replicas.Select(broker => _cluster.Image.Brokers[broker].LogDirs[0]), Tiered.Directories);
    }

    [Fact]
    public void The_epoch_of_a_broker_stays_the_offset_of_its_registration()
    {
        int leader = Tiered.Leader;

        _cluster.Start(leader);

        Assert.Equal(Now, Tiered.LeaderEpoch);
        Assert.Equal(_cluster.Log.FindLastIndex(record => record is RegisterBrokerRecord), _cluster.Image.Brokers[leader].Epoch);
    }

    [Fact]
    public void A_new_controller_changes_no_epoch()
    {
        _cluster.Controller.ForgetSessions();
        _cluster.Commit([.. _cluster.Controller.RecoverFromLoss(0, RollbackEvidence.None), .. _cluster.Controller.Activate([])]);

        Assert.Equal(0, Tiered.LeaderEpoch);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(WallClockMs - 86_400_000)]
    [InlineData(long.MaxValue / 2)]
    public void Epochs_rise_whatever_the_clock_says(long wrongMs)
    {
        RestartBoth();
        List<int> epochs = [Tiered.LeaderEpoch];
        foreach (long wallMs in (long[])[wrongMs, wrongMs, WallClockMs])
        {
            _cluster.WallMs = wallMs;
            RestartBoth();
            epochs.Add(Tiered.LeaderEpoch);
        }

        Assert.Equal(epochs.Order().Distinct(), epochs);
        Assert.InRange(epochs[^1], Now, UsedNumbers.EpochMax);
    }

    [Fact]
    public void A_topic_whose_tiering_is_disabled_does_not_count_on()
    {
        RestartBoth();
        _cluster.Alter(ConfigResource.Topic("tiered"), "remote.log.delete.on.disable", 0, "true");
        Assert.Equal(ErrorCode.None, _cluster.Alter(ConfigResource.Topic("tiered"), "remote.storage.enable", 0, "false").ErrorCode);
        _cluster.WallMs += 100_000;

        RestartBoth();

        Assert.InRange(Tiered.LeaderEpoch, Now + 100, Now + 104);
    }

    [Theory]
    [InlineData(WallClockMs, 0, RollbackEvidence.Declared, Now)]
    [InlineData(WallClockMs, 3, RollbackEvidence.None, Now + 3)]
    [InlineData(0, 0, RollbackEvidence.Declared, 1_000)]
    public void After_a_loss_of_metadata_the_clock_replaces_the_margin(long wallMs, int undoneCount, RollbackEvidence evidence, int epoch)
    {
        _cluster.WallMs = wallMs;

        _cluster.Commit(_cluster.Controller.RecoverFromLoss(undoneCount, evidence));

        Assert.Equal(epoch, Tiered.LeaderEpoch);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(7, false)]
    [InlineData(Now, true)]
    [InlineData(Now + 1, false)]
    public void Only_epochs_that_the_clock_has_reached_are_unique(int epoch, bool isUnique) =>
        Assert.Equal(isUnique, ClockEpochs.IsUnique(epoch, WallClockMs));

    [Theory]
    [InlineData(true, 0, Now + 1)]
    [InlineData(true, 5_000, Now + 5)]
    [InlineData(false, 5_000, 0)]
    public void A_topic_that_comes_back_without_tiering_continues_after_epochs_of_the_clock(bool wasTiered, long pauseMs, int epoch)
    {
        _cluster.Create("again", 1, 2, ("remote.storage.enable", wasTiered ? "true" : "false"));
        _cluster.Run(_cluster.Controller.DeleteTopics(new() { Topics = [new() { Name = "again" }] }));
        _cluster.WallMs += pauseMs;

        _cluster.Create("again", 1, 2);
        _cluster.Run(_cluster.Controller.CreatePartitions(new() { Topics = [new() { Name = "again", Count = 2, Assignments = null }] }));

        Assert.Equal([epoch, epoch], _cluster.Image.Topic("again")!.Partitions.Select(static partition => partition.LeaderEpoch));
    }

    private void RestartBoth()
    {
        _cluster.Heartbeat(1, wantFence: true);
        _cluster.Heartbeat(2, wantFence: true);
        _cluster.Start(1);
        _cluster.Start(2);
    }
}
