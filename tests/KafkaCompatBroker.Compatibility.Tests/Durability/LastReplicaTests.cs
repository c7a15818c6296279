using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>The replicas leave one after the other, and the last one loses its disk's unsynced part.</summary>
[Collection(MountCollection.Name)]
public sealed class LastReplicaTests
{
    private const string Topic = "t";

    [PowerCutFact]
    public async Task A_power_cut_of_the_last_replica_loses_no_record_that_the_previous_replica_has()
    {
        using PowerCutDisk disk = new();
        await using var cluster = await StartAsync(
            Node("broker"), Node("broker") with { DataDirectory = Path.Combine(disk.Directory, "data") }, Node("broker"),
            Node("controller"));
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(Topic, 1, 2, 3);
        await using var load = new OrderedLoad(topics.Bootstrap, Topic);
        await load.MoreAsync(300);
        await cluster.StopAsync(1);
        await load.MoreAsync(300);
        await load.StopAsync();

        // This broker still has all records, and reports that when it restarts.
        await cluster.KillAsync(3);
        await topics.UntilInSyncAsync(Topic, 2);
        disk.CutPower();
        await cluster.KillAsync(2);
        disk.Restore();
        await cluster.StartAsync(2);
        await cluster.StartAsync(1);
        await cluster.StartAsync(3);
        await topics.UntilInSyncAsync(Topic, 1, 2, 3);

        await ReplicaLogs.EqualAsync(cluster, Topic, partitions: 1, load.Acknowledged);
    }

    private static NodePlan Node(string roles) =>
        Ours(roles) with { Properties = ["min.insync.replicas=2", .. ReplicatedTopics.ShortSessions] };
}

/// <summary>Needs loop devices and the right to mount.</summary>
internal sealed class PowerCutFactAttribute : FactAttribute
{
    public PowerCutFactAttribute() => Skip = PowerCutDisk.Impossible;
}
