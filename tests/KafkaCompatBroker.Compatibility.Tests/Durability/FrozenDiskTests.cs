using System.Text.RegularExpressions;
using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>File systems that are frozen, as for a snapshot, while clients produce with acks=all.</summary>
[Collection(MountCollection.Name)]
public sealed partial class FrozenDiskTests
{
    private const int JavaRecords = 2_000;

    // Only a withdrawal may change the ISR.
    private static readonly string[] Properties =
        ["min.insync.replicas=2", "replica.lag.time.max.ms=600000", "log.dir.stall.timeout.ms=2000", "offsets.topic.num.partitions=1"];

    [FrozenDiskTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Clients_continue_while_one_of_three_nodes_is_frozen_and_every_record_is_read_once(bool isActiveController)
    {
        using PowerCutDisk first = new(), second = new(), third = new();
        PowerCutDisk[] disks = [first, second, third];
        await using var cluster = await StartAsync([.. disks.Select(static disk => On(disk))]);
        int active = (await cluster.ActiveControllerAsync(1)).Id;
        int victim = isActiveController ? active : (active % 3) + 1;
        int[] others = [.. Enumerable.Range(1, 3).Where(id => id != victim)];
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("led", [victim, .. others]);
        await topics.CreateAsync("followed", [.. others, victim]);
        await topics.CreateAsync("java", [victim, .. others]);
        await topics.CreateAsync("__consumer_offsets", [victim, .. others]);
        await using OrderedLoad led = new(cluster.Bootstrap(victim), "led"), followed = new(topics.Bootstrap, "followed");
        using var group = ConfluentClients.Consumer(cluster.Bootstrap(victim));
        await group.CommitAsync(new TopicPartitionOffset("led", 0, 1));
        using ScratchDirectory scratch = new();
        Task<CommandResult> java = ProduceWithJavaAsync(cluster.Bootstrap(victim), scratch);
        await UntilAsync(() => ReplicaLogs.Of(cluster, victim, "java-0").Length > 0);
        await led.MoreAsync(100);

        using (disks[victim - 1].Freeze())
        {
            Task commit = Task.Run(() => group.CommitAsync(new TopicPartitionOffset("led", 0, 2)));
            await Task.WhenAll(led.MoreAsync(1_000), followed.MoreAsync(1_000), java, commit);
            await topics.UntilInSyncAsync("led", others);
            await Task.WhenAll(led.StopAsync(), followed.StopAsync());
        }

        Assert.Equal(JavaRecords, AcknowledgedLine().Count((await java).Output));
        Assert.Equal(2, (await group.CommittedAsync(new TopicPartition("led", 0))).Value);
        (string, int)[] acknowledged = [("led", led.Acknowledged), ("followed", followed.Acknowledged), ("java", JavaRecords)];
        foreach ((string topic, int count) in acknowledged)
        {
            await topics.UntilInSyncAsync(topic, 1, 2, 3);
            await ReplicaLogs.EqualAsync(cluster, topic, partitions: 1, count);
            var records = ConfluentClients.Read(topics.Bootstrap, topic, 0, count);
            Assert.Equal(Numbers(count), records.Select(static record => record.Message.Value));
        }
    }

    [PowerCutFact]
    public async Task Nothing_moves_when_every_replica_is_frozen()
    {
        using PowerCutDisk first = new(), second = new(), third = new();
        using ScratchDirectory metadata = new();
        await using var cluster = await StartAsync(
        [
            .. new[] { first, second, third }.Select(
                (disk, index) => On(disk, $"metadata.log.dir={metadata[$"{index}"]}", "log.dir.stall.timeout.ms=5000")),
        ]);
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("t", 1, 2, 3);
        await topics.ConfigureAsync("t", "min.insync.replicas", "1");
        List<IDisposable> frozen = [first.Freeze(), second.Freeze(), third.Freeze()];
        await using OrderedLoad load = new(topics.Bootstrap, "t");
        try
        {
            // The followers get no records, so only their own test of their disks can show that.
            await UntilAsync(() => Enumerable.Range(1, 3).All(id => HasLogged(cluster, id, "has completed no write")));
            await topics.UntilInSyncAsync("t", 1, 2, 3);
            Assert.Equal(1, await topics.LeaderAsync("t"));
        }
        finally
        {
            frozen.ForEach(static disk => disk.Dispose());
        }

        await load.MoreAsync(500);
        await topics.UntilInSyncAsync("t", 1, 2, 3);
        await load.StopAsync();
        await ReplicaLogs.EqualAsync(cluster, "t", partitions: 1, load.Acknowledged);
    }

    [PowerCutFact]
    public async Task A_frozen_node_hands_over_a_partition_of_two_replicas_and_leads_no_new_one()
    {
        using PowerCutDisk disk = new();
        NodePlan healthy = Ours("broker") with { Properties = Properties };
        await using var cluster = await StartAsync(healthy, healthy, On(disk) with { Roles = "broker" }, Ours("controller"));
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("pair", 3, 1);

        using (disk.Freeze())
        {
            await using OrderedLoad blocked = new(cluster.Bootstrap(1), "pair");
            await UntilAsync(async () => await topics.LeaderAsync("pair") == 1);
            Assert.Equal([1, 3], (await cluster.PartitionsAsync("pair", 1)).Single().IsrNodes.Order());

            using var admin = ConfluentClients.Admin(cluster.Bootstrap(1));
            await admin.CreateTopicsAsync([new() { Name = "new", NumPartitions = 1, ReplicasAssignments = new() { [0] = [3, 1, 2] } }]);

            // The frozen node cannot learn of the topic, and a real client might ask it.
            using TestClient client = await TestClient.ConnectAsync(cluster.Address(1).Port);
            ProduceRequest request = TestRequests.Produce("new", 0, Batches.Of("record"), timeoutMs: 5_000);
            await UntilAsync(
                () => client.CallAsync(request, 9),
                static response => response.Responses[0].PartitionResponses[0].ErrorCode == Protocol.Messages.ErrorCode.None);
        }

        await topics.UntilInSyncAsync("new", 1, 2, 3);
    }

    private static bool HasLogged(NodeCluster cluster, int id, string text) =>
        cluster.Node(id).Output.Any(line => line.Contains(text, StringComparison.Ordinal));

    private static NodePlan On(PowerCutDisk disk, params string[] more) =>
        Ours() with { DataDirectory = Path.Combine(disk.Directory, "data"), Properties = [.. Properties, .. more] };

    private static IEnumerable<string> Numbers(int count) => Enumerable.Range(0, count).Select(static number => $"{number}");

    // It would wait for a request that hangs for longer than the test does.
    private static Task<CommandResult> ProduceWithJavaAsync(string bootstrap, ScratchDirectory scratch)
    {
        scratch.Write("producer", "enable.idempotence=true\nretries=1000000\nrequest.timeout.ms=600000\ndelivery.timeout.ms=900000\n");
        return KafkaTools.RunWithInputAsync(
            "kafka-verifiable-producer", null, "--bootstrap-server", bootstrap, "--topic", "java", "--max-messages", $"{JavaRecords}",
            "--throughput", "400", "--command-config", scratch["producer"]);
    }

    [GeneratedRegex("\"producer_send_success\"")]
    private static partial Regex AcknowledgedLine();
}

/// <summary>Needs loop devices, the right to mount, and Apache Kafka's tools.</summary>
internal sealed class FrozenDiskTheoryAttribute : TheoryAttribute
{
    public FrozenDiskTheoryAttribute() => Skip = PowerCutDisk.Impossible ?? Requirements.NoKafkaTools;
}
