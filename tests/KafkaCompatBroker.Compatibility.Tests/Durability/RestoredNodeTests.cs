using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>The only voter and a broker get copies of their disks back, while the leader runs on.</summary>
public sealed class RestoredNodeTests
{
    private const string Topic = "t";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_partition_waits_for_the_only_replica_that_has_the_later_records(bool keepsUnchangedFiles)
    {
        await using var cluster = await StartAsync(Node("broker,controller"), Node("broker"), Node("broker"));
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(Topic, 3, 2, 1);
        int[] restored = [2, 1];
        foreach (int id in restored)
        {
            await cluster.StopAsync(id);
            (await CommandResult.RunAsync("cp", ["-a", cluster.DataDirectory(id), $"{cluster.DataDirectory(id)}.copy"])).Succeeded();
        }

        await Task.WhenAll(restored.Select(cluster.StartAsync));
        await topics.UntilInSyncAsync(Topic, 1, 2, 3);
        await using var load = new OrderedLoad(topics.Bootstrap, Topic);
        await load.MoreAsync(20);
        await load.StopAsync();
        await Task.WhenAll(restored.Select(cluster.KillAsync));
        foreach (string data in restored.Select(cluster.DataDirectory))
        {
            if (keepsUnchangedFiles) File.Move($"{data}/meta.properties", $"{data}.copy/meta.properties", overwrite: true);
            Directory.Delete(data, recursive: true);
            Directory.Move($"{data}.copy", data);
        }

        await Task.WhenAll(restored.Select(cluster.StartAsync));
        await cluster.Node(3).WaitForExitAsync();
        await cluster.KillAsync(3);
        await cluster.SeesAsync(1, 1, 2);
        await cluster.StartAsync(3);
        await topics.UntilInSyncAsync(Topic, 1, 2, 3);

        await ReplicaLogs.EqualAsync(cluster, Topic, partitions: 1, load.Acknowledged);
    }

    private static NodePlan Node(string roles) =>
        Ours(roles) with { Properties = ["min.insync.replicas=2", .. ReplicatedTopics.ShortSessions] };
}
