using KafkaCompatBroker.Compatibility.Tests.Durability;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Quorum;

/// <summary>
/// The disk of the active controller fails: it acknowledges nothing that it cannot persist, and the other controllers continue.
/// </summary>
public sealed class MetadataDiskTests
{
    [SmallDiskFact]
    public async Task A_full_disk_makes_the_leader_resign_but_stops_no_node()
    {
        using var first = new SmallDisk(megabytes: 64);
        using var second = new SmallDisk(megabytes: 64);
        using var third = new SmallDisk(megabytes: 64);
        SmallDisk[] disks = [first, second, third];
        await using var cluster = await StartAsync([.. disks.Select(static disk => Path.Combine(disk.Path, "data"))]);
        await using var load = new AdminLoad(cluster.Addresses);
        await load.MoreAsync(50);
        for (var round = 0; round < 2; round++)
        {
            var (leader, epoch) = await cluster.ActiveControllerAsync(1);
            var filler = Path.Combine(disks[leader - 1].Path, "filler");
            SmallDisk.Fill(filler);
            await UntilAsync(async () =>
                (await cluster.ActiveControllerAsync(leader % 3 + 1)).Epoch > epoch, "no other controller took over");
            await cluster.CreateAsync(leader % 3 + 1, $"full-{round}");
            Assert.False(cluster.Node(leader).HasExited);
            File.Delete(filler);
            await cluster.CreateAsync(leader, $"room-{round}");
            await load.MoreAsync(30);
        }
        await load.StopAsync();
        await load.CheckAsync(cluster.Addresses);
    }

    [StraceFact]
    public async Task A_failed_sync_stops_the_node_and_unpersisted_changes_are_not_acknowledged()
    {
        await using var cluster = await StartAsync(null, null, null);
        await using var load = new AdminLoad(cluster.Addresses);
        await load.MoreAsync(50);
        var (leader, _) = await cluster.ActiveControllerAsync(1);
        var node = cluster.Node(leader);
        var tracing = CommandResult.RunAsync(
            "strace",
            ["-f", "-q", "-p", $"{node.Id}", "-o", "/dev/null", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:error=EIO"]);
        Assert.NotEqual(0, await node.WaitForExitAsync());
        await tracing;
        Assert.Contains(node.Output.Concat(node.Errors), static line => line.Contains("metadata log", StringComparison.OrdinalIgnoreCase));
        await cluster.CreateAsync(leader % 3 + 1, "others");
        await cluster.KillAsync(leader);
        await cluster.StartAsync(leader);
        await cluster.CreateAsync(leader, "again");
        await load.StopAsync();
        await load.CheckAsync(cluster.Addresses);
    }

    [StraceFact]
    public async Task A_slow_disk_causes_an_election_only_if_the_other_voters_have_quicker_ones()
    {
        await using var cluster = await StartAsync(null, null, null);
        var (leader, epoch) = await cluster.ActiveControllerAsync(1);

        await DelaySyncsAsync(seconds: 12, 1, 2, 3);
        await cluster.CreateAsync(leader, "after");
        Assert.Equal((leader, epoch), await cluster.ActiveControllerAsync(leader));

        await DelaySyncsAsync(seconds: 4, leader);
        await UntilAsync(async () => (await cluster.ActiveControllerAsync(leader % 3 + 1)).Epoch > epoch, "no other controller took over");

        Task DelaySyncsAsync(int seconds, params int[] ids) => CommandResult.RunAsync(
            "timeout",
            [
                $"{seconds}", "strace", "-f", "-q", "-p", string.Join(',', ids.Select(id => cluster.Node(id).Id)), "-o", "/dev/null",
                "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=3s",
            ]);
    }

    private static Task<NodeCluster> StartAsync(params string?[] directories) =>
        NodeCluster.StartAsync([.. directories.Select(static directory => NodeCluster.Ours() with
    {
        DataDirectory = directory,
        Properties =
        [
            "broker.session.timeout.ms=2000",
            "broker.heartbeat.interval.ms=300",
            "log.segment.bytes=1048576",
            "log.index.size.max.bytes=4096",
        ],
    })]);
}

/// <summary>Needs our executable and strace.</summary>
internal sealed class StraceFactAttribute : FactAttribute
{
    public StraceFactAttribute() =>
        Skip = Requirements.NoBrokerExecutable ?? (Requirements.OnPath("strace") ? null : "strace is not installed");
}
