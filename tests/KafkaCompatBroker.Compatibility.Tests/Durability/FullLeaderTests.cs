using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>The disk of a leader runs full while the other replicas have room.</summary>
[Collection(MountCollection.Name)]
public sealed class FullLeaderTests
{
    private const string Topic = "t";

    [SmallDiskFact]
    public Task A_leader_with_a_full_disk_gives_up_leadership_and_rejoins_when_there_is_space() => FillAndFreeAsync(Ours("controller"));

    [SmallDiskAndKafkaFact]
    public Task Apache_Kafkas_controller_moves_the_leadership() => FillAndFreeAsync(Real("controller"));

    private static async Task FillAndFreeAsync(NodePlan controller)
    {
        using SmallDisk disk = new(megabytes: 16);
        await using var cluster = await StartAsync(
            Broker() with { DataDirectory = Path.Combine(disk.Path, "data") }, Broker(), Broker(), controller);
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(Topic, 1, 2, 3);
        await topics.ConfigureAsync(Topic, "min.insync.replicas", "2");
        await using var load = new OrderedLoad(cluster.Bootstrap(1), Topic);
        await load.MoreAsync(100);

        string filler = Path.Combine(disk.Path, "filler");
        SmallDisk.Fill(filler);
        await load.MoreAsync(2_000);
        await topics.UntilInSyncAsync(Topic, 2, 3);

        File.Delete(filler);
        await topics.UntilInSyncAsync(Topic, 1, 2, 3);
        await load.StopAsync();
        await ReplicaLogs.EqualAsync(cluster, Topic, partitions: 1, load.Acknowledged);
    }

    // Nothing but the hand-over may change the leader or the ISR.
    private static NodePlan Broker() => Ours("broker") with { Properties = ["replica.lag.time.max.ms=600000"] };
}

/// <summary>Needs the right to mount, and the real Apache Kafka.</summary>
internal sealed class SmallDiskAndKafkaFactAttribute : FactAttribute
{
    public SmallDiskAndKafkaFactAttribute() => Skip = Requirements.NoBrokerExecutable ?? Requirements.NoKafkaTools ?? SmallDisk.Impossible;
}
