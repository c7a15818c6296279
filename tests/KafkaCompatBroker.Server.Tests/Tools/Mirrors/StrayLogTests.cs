using System.Text.Json.Nodes;
using Confluent.Kafka;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class StrayLogTests
{
    private const string OwnMetadataDirectory = "metadata.log.dir={directory}/metadata";
    private const string KafkaId = "5f2c1d3e8a9b4c7d9e0f1a2b3c4d5e6f";

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_node_that_has_lost_its_metadata_gets_all_topics_back_with_groups_and_transactions()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync(OwnMetadataDirectory, "log.cleanup.policy=compact,delete");
        await cluster.Node.CreateTopicAsync("orders", 3, ("cleanup.policy", "delete"));
        await cluster.Node.CreateTopicAsync("_schemas");
        await cluster.Node.CreateTopicAsync("events");
        await cluster.WriteAsync("events", "old");
        await cluster.WriteTransactionsAsync("orders");
        await cluster.CommitAsync("shop", "orders", 4);
        await cluster.CommitAsync("gone", "orders", 2);
        await cluster.RunAsync("consumer-groups --delete --group gone");
        using (IProducer<string, string> open = cluster.Producer("open"))
        {
            open.BeginTransaction();
            await open.ProduceAsync(new TopicPartition("orders", 0), new() { Value = "never committed" });
        }

        await LoseMetadataAsync(cluster.Node);
        await cluster.WriteAsync("events", "new");
        Assert.Matches(@"orders +\S+ +lost-topic +0 +1 +0-6 ", (await cluster.RunAsync("restore --stray")).Output);
        JsonNode listed = JsonNode.Parse((await cluster.RunAsync("restore --stray --json")).Output)!["topics"]!.AsArray()
            .Single(static topic => (string?)topic!["name"] == "orders")!;
        Assert.Equal(("lost-topic", 7), ((string?)listed["kind"], (int)listed["logs"]![0]!["endOffset"]!));
        Assert.Matches(
            @"strayLog(.|\n)*orders-0\.\w+-stray, \d+ bytes(.|\n)*kafka-broker restore --stray", await OutputAsync(cluster, "doctor"));
        await cluster.RunAsync("restore --stray --topics orders --dry-run --discard-restored");
        Assert.DoesNotContain("orders", await OutputAsync(cluster, "topics --list"));

        CommandResult restored = await ToolRun.ToEndAsync(cluster.Line("restore --stray --topics .*"));
        await cluster.RunAsync("restore --stray --topics events --as events-old");
        await cluster.WriteAsync("orders", "again");

        Assert.Equal(1, restored.ExitCode);
        Assert.Contains("--topics events --as NAME", restored.Errors);
        Assert.Contains("users, ACLs", restored.Output);
        Assert.Equal(
            ("0=first 4=second 8=again", "0=new", "0=old"), (cluster.Read("orders"), cluster.Read("events"), cluster.Read("events-old")));
        Assert.Equal((4, -1), (cluster.Committed("shop", "orders"), cluster.Committed("gone", "orders")));
        string described = await OutputAsync(cluster, "topics --describe --topic orders");
        Assert.All(
            ["PartitionCount: 3", "retention.ms=-1", "retention.bytes=-1", "cleanup.policy=delete"],
            each => Assert.Contains(each, described));
        Assert.Contains("cleanup.policy=compact,", await OutputAsync(cluster, "topics --describe --topic _schemas") + ",");
        Assert.Equal(3, Strays(cluster.Node, "orders").Length);

        await cluster.RunAsync("restore --stray --topics orders --discard-restored");
        Assert.Contains("already been restored", (await cluster.RunAsync("restore --stray --topics orders --discard-restored")).Output);
        await cluster.FailsAsync("restore --stray --topics __consumer_offsets", "not restored as a topic");
        await cluster.FailsAsync("restore --stray --discard --topics ev.*", "has a stray log of ev.*");
        await cluster.RunAsync("restore --stray --discard --topics __consumer_offsets");

        Assert.Equal([0, 0, 1], ((string[])["orders", "__consumer_offsets", "events"]).Select(topic => Strays(cluster.Node, topic).Length));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Three_brokers_give_the_most_recent_log_and_replace_each_others_damage()
    {
        await using TestCluster nodes = await TestCluster.StartAsync(3, new()
        {
            ["metadata.log.dir"] = "{directory}/metadata",
            ["offsets.topic.num.partitions"] = "2",
            ["transaction.state.log.num.partitions"] = "2",
        });
        CopiedCluster cluster = new(nodes.Brokers[0], nodes.Controller);
        await cluster.RunAsync("topics --create --topic orders --replica-assignment 1:2:3,2:3:1");
        await cluster.RunAsync("topics --create --topic single --replica-assignment 1,3,2");
        await cluster.WriteTransactionsAsync("orders");
        await cluster.CommitAsync("shop", "orders", 4);
        await nodes.Brokers[1].Server.StopAsync();
        await cluster.WriteAsync("orders", "late");
        await nodes.Brokers[2].Server.StopAsync();
        await nodes.Brokers[0].Server.StopAsync();
        FlipBitInBatch(Path.Combine(nodes.Brokers[0].Directory, "data", "orders-0"), batch: 0);
        FlipBitInBatch(Path.Combine(nodes.Brokers[2].Directory, "data", "orders-0"), batch: 4);
        await LoseMetadataAsync([nodes.Controller, .. nodes.Brokers]);
        await nodes.Brokers[2].Server.StopAsync();
        await UntilPassesAsync(() => cluster.FailsAsync("restore --stray --topics .*", "are down, and may keep records and offsets: 3"));
        await cluster.FailsAsync("restore --stray --topics single --force --discard-restored", "stray log of single-1");
        Assert.Single(Strays(nodes.Brokers[0], "single"));
        await nodes.Brokers[2].RunAsync();
        await UntilPassesAsync(() => cluster.RunAsync("restore --stray --topics .* --dry-run"));

        await cluster.RunAsync("restore --stray --topics .* --discard-restored");

        Assert.Equal(("0=first 4=second 6=late", 4), (cluster.Read("orders"), cluster.Committed("shop", "orders")));
        Assert.Contains("ReplicationFactor: 3", await OutputAsync(cluster, "topics --describe --topic orders"));
        Assert.Matches("(?s)Replicas: 1,2,3.*Replicas: 2,3,1", await OutputAsync(cluster, "topics --describe --topic orders"));
        Assert.Empty(nodes.Brokers.SelectMany(static broker => Strays(broker, "orders").Concat(Strays(broker, "single"))));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Stray_logs_are_discarded_also_through_a_broker_whose_metadata_is_late()
    {
        await using TestCluster nodes = await TestCluster.StartAsync(1, new() { ["metadata.log.dir"] = "{directory}/metadata" });
        TestBroker broker = nodes.Brokers[0];
        CopiedCluster cluster = new(broker, nodes.Controller);
        await nodes.CreateTopicAsync("orders", [[1]]);
        await cluster.WriteAsync("orders", "one");
        await LoseMetadataAsync(nodes.Controller, broker);

        // The last listener: the replica already takes writes, and the broker still describes its topic as a copy.
        broker.Server.Metadata.Subscribe(static (_, _, changes) => Thread.Sleep(changes.ChangedConfigs.Count > 0 ? 1_000 : 0));
        await cluster.RunAsync("restore --stray --topics orders --discard-restored");

        Assert.Empty(Strays(broker, "orders"));
    }

    [Fact]
    public async Task A_stray_log_of_Kafka_is_read_past_a_torn_end_and_damage_is_named_and_never_discarded()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        await cluster.Node.Server.StopAsync();
        string torn = WriteStray(cluster.Node, $"torn-0.{KafkaId}", "AAAAAAAAAAAAAAAAAAAAEA", 5, "a", "b");
        File.AppendAllBytes(Directory.GetFiles(torn, "*.log")[0], At(7, Batches.Of("c"))[..^2]);
        File.WriteAllBytes(Path.Combine(torn, $"{5:D20}.index"), new byte[800]);
        FlipBitInBatch(WriteStray(cluster.Node, $"damaged-0.{KafkaId}", "AAAAAAAAAAAAAAAAAAAAIA", 0, "a", "b", "c"), batch: 1);
        await cluster.Node.RunAsync();
        byte[][] before = Directory.GetFiles(torn).Order().Select(File.ReadAllBytes).ToArray();

        await cluster.RunAsync("restore --stray --topics torn");
        await cluster.FailsAsync("restore --stray --topics damaged --discard-restored", "The offsets 1 to 1 are damaged");

        await cluster.FailsAsync("restore --stray --topics damaged --discard", "restored only in part");
        Assert.Equal(("5=a 6=b", "0=a"), (cluster.Read("torn"), cluster.Read("damaged")));
        Assert.Equal(before, Directory.GetFiles(torn).Order().Select(File.ReadAllBytes));
        await cluster.FailsAsync("restore --stray --topics damaged --discard-restored --force", "lacks what it has at offset 1");
        Assert.Equal("0=a 2=c", cluster.Read("damaged"));
        Assert.Single(Strays(cluster.Node, "damaged"));
    }

    [Fact]
    public async Task Topics_of_one_name_and_ends_of_truncations_are_chosen_by_their_id()
    {
        const string First = "AAAAAAAAAAAAAAAAAAAAEA", Second = "AAAAAAAAAAAAAAAAAAAAIA";
        string end = Guid.CreateVersion7().ToString("N")[..^8] + "11111111";
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        await cluster.Node.Server.StopAsync();
        WriteStray(cluster.Node, $"orders-0.{Guid.NewGuid():N}", First, 0, "first");
        WriteStray(cluster.Node, $"orders-0.{Guid.NewGuid():N}", Second, 0, "second", "kept");
        WriteStray(cluster.Node, $"orders-0.{end}", Second, 1, "truncated", "too");
        await cluster.Node.RunAsync();

        await cluster.FailsAsync("restore --stray --topics orders", "Choose one with --id");
        await cluster.FailsAsync("restore --stray --topics orders --discard", "Choose one with --id");
        await cluster.RunAsync($"restore --stray --topics orders --id {First} --discard");
        Assert.Contains($"--id {end}", (await cluster.RunAsync("restore --stray --topics orders --discard-restored")).Errors);
        await cluster.RunAsync($"restore --stray --topics orders --id {end} --as rescued");

        Assert.Equal(("0=second 1=kept", "1=truncated 2=too"), (cluster.Read("orders"), cluster.Read("rescued")));
        Assert.Contains(end, Assert.Single(Strays(cluster.Node, "orders")));
    }

    [Fact]
    public async Task A_commit_that_was_decided_is_completed_with_its_offsets()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync(OwnMetadataDirectory);
        await cluster.Node.CreateTopicAsync("orders");
        await cluster.CommitAsync("shop", "orders", 0);
        using (IProducer<string, string> producer = cluster.Producer("decided"))
        using (var consumer = new ConsumerBuilder<Null, Null>(new ConsumerConfig { GroupId = "shop" })
            .SetLogHandler(static (_, _) => { }).Build())
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(new TopicPartition("orders", 0), new() { Value = "acknowledged" });
            producer.SendOffsetsToTransaction([new("orders", 0, 1)], consumer.ConsumerGroupMetadata, CopiedCluster.Patience);
            producer.CommitTransaction(CopiedCluster.Patience);
        }

        await cluster.UntilShownAsync("transactions list", "CompleteCommit");
        await cluster.Node.Server.StopAsync();

        // As if the node had ended before it wrote the markers, and before it noted that it had.
        foreach (string log in (string[])["orders-0", "__consumer_offsets-0", "__transaction_state-0"])
        {
            string segment = Directory.GetFiles(Path.Combine(cluster.Node.Directory, "data", log), "*.log")[0];
            byte[] bytes = File.ReadAllBytes(segment);
            File.WriteAllBytes(segment, bytes[..Positions(bytes)[^1]]);
        }

        await LoseMetadataAsync(cluster.Node);
        await cluster.RunAsync("restore --stray --topics orders");

        Assert.Equal(("0=acknowledged", 1), (cluster.Read("orders"), cluster.Committed("shop", "orders")));
    }

    [Fact]
    public async Task Without_room_nothing_is_created_and_the_option_that_frees_it_is_named()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync($"log.dir.reserve.bytes={long.MaxValue / 4}");
        await cluster.Node.Server.StopAsync();
        WriteStray(cluster.Node, $"orders-0.{KafkaId}", "AAAAAAAAAAAAAAAAAAAAEA", 0, "a");
        await cluster.Node.RunAsync();

        await cluster.FailsAsync("restore --stray --topics orders", "--discard-restored");
        await cluster.FailsAsync("restore --stray --topics orders --discard-restored", "make room");

        Assert.DoesNotContain("orders", await OutputAsync(cluster, "topics --list"));
        Assert.Single(Strays(cluster.Node, "orders"));
    }

    private static async Task<string> OutputAsync(CopiedCluster cluster, string line) =>
        (await ToolRun.ToEndAsync(cluster.Line(line))).Output;

    private static string[] Strays(TestBroker node, string topic) =>
        Directory.GetDirectories(Path.Combine(node.Directory, "data"), $"{topic}-*-stray");

    /// <summary>The controller comes first.</summary>
    private static async Task LoseMetadataAsync(params TestBroker[] nodes)
    {
        foreach (TestBroker node in Enumerable.Reverse(nodes))
        {
            await node.Server.StopAsync();
            Directory.Delete(Path.Combine(node.Directory, "metadata"), recursive: true);
            node.FormatLostDirectories();
        }

        foreach (TestBroker node in nodes) await node.RunAsync();
    }

    private static string WriteStray(TestBroker node, string name, string topicId, long baseOffset, params string[] values)
    {
        string path = Directory.CreateDirectory(Path.Combine(node.Directory, "data", $"{name}-stray")).FullName;
        File.WriteAllText(Path.Combine(path, "partition.metadata"), $"version: 0\ntopic_id: {topicId}");
        File.WriteAllBytes(
            Path.Combine(path, $"{baseOffset:D20}.log"), [.. values.SelectMany((value, at) => At(baseOffset + at, Batches.Of(value)))]);
        return path;
    }

    private static byte[] At(long offset, byte[] batch)
    {
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        return batch;
    }

    private static List<int> Positions(byte[] segment)
    {
        List<int> positions = [];
        for (int at = 0; RecordBatchView.TryRead(segment.AsSpan(at), out RecordBatchView batch) == RecordBatchStatus.Ok;)
        {
            positions.Add(at);
            at += batch.SizeInBytes;
        }

        return positions;
    }

    private static void FlipBitInBatch(string directory, int batch)
    {
        string segment = Directory.GetFiles(directory, "*.log")[0];
        byte[] bytes = File.ReadAllBytes(segment);
        bytes[Positions(bytes)[batch] + RecordBatchLayout.Records + 2] ^= 1;
        File.WriteAllBytes(segment, bytes);
    }
}
