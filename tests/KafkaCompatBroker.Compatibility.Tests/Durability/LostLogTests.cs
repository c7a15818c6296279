using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>All brokers are shut down, the leader last. It then loses its log, and is the first to start.</summary>
public sealed class LostLogTests
{
    private static readonly string[] Topics = ["removed-of-one", "removed-of-two", "emptied-of-one"];

    [BrokerExecutableFact]
    public async Task It_does_not_lead_even_after_another_restart_and_no_record_is_lost()
    {
        await using var cluster = await StartAsync(Ours("broker"), Ours("broker"), Ours("broker"), Ours("controller"));
        ReplicatedTopics topics = new(cluster);
        Dictionary<string, int> acknowledged = [];
        foreach (string topic in Topics)
        {
            await topics.CreateAsync(topic, 1, 2, 3);
            if (topic.EndsWith("two", StringComparison.Ordinal)) await topics.ConfigureAsync(topic, "min.insync.replicas", "2");
            await using OrderedLoad load = new(topics.Bootstrap, topic);
            await load.MoreAsync(100);
            await load.StopAsync();
            acknowledged[topic] = load.Acknowledged;
        }

        foreach (int id in (int[])[3, 2, 1]) await cluster.StopAsync(id);
        string data = cluster.DataDirectory(1);
        Directory.Delete(Path.Combine(data, "removed-of-one-0"), recursive: true);
        Directory.Delete(Path.Combine(data, "removed-of-two-0"), recursive: true);
        File.WriteAllBytes(Directory.GetFiles(Path.Combine(data, "emptied-of-one-0"), "*.log").Single(), []);
        await cluster.StartAsync(1);
        await cluster.StopAsync(1);
        await cluster.StartAsync(1);
        await cluster.SeesAsync(1, 1);

        foreach (string topic in Topics)
        {
            Assert.Equal(-1, await topics.LeaderAsync(topic));
            string warning = $"{topic}-0 has lost records";
            await UntilAsync(() => cluster.Node(1).Output.Any(line => line.Contains(warning, StringComparison.Ordinal)));
        }

        await cluster.StartAsync(2);
        await cluster.StartAsync(3);
        foreach (string topic in Topics)
        {
            await topics.UntilInSyncAsync(topic, 1, 2, 3);
            await ReplicaLogs.EqualAsync(cluster, topic, partitions: 1, acknowledged[topic]);
        }

        await UntilAsync(() => !File.Exists(Path.Combine(data, "incomplete-log-checkpoint")));
    }
}
