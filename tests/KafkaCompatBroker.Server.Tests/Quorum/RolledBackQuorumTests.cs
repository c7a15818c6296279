using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Quorum.Tests;

/// <summary>Voters come back with less than they have had: from copies, or without their metadata log.</summary>
public sealed class RolledBackQuorumTests : IDisposable
{
    private static readonly Dictionary<string, string> Quick = new() { ["controlled.shutdown.enable"] = "false" };

    private readonly ScratchDirectory _copies = new();

    public void Dispose() => _copies.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_cluster_starts_from_files_that_were_copied_while_its_metadata_changed(int size)
    {
        await using var quorum = await TestCluster.StartVotersAsync(size, isDynamic: false, Quick);
        await CreateAsync(quorum.Brokers, "earlier");
        foreach ((int at, TestBroker node) in quorum.Brokers.Index()) Copy(FilesOf(node).Log, _copies[$"{at}/__cluster_metadata-0"]);
        await CreateAsync(quorum.Brokers, "later");
        foreach ((int at, TestBroker node) in quorum.Brokers.Index()) Copy(DataOf(node), _copies[$"{at}"]);
        await Task.WhenAll(quorum.Brokers.Select(static node => node.Server.StopAsync()));

        foreach ((int at, TestBroker node) in quorum.Brokers.Index()) Replace(DataOf(node), _copies[$"{at}"]);
        await Task.WhenAll(quorum.Brokers.Select(static node => node.RunAsync()));

        foreach (TestBroker node in quorum.Brokers) await UntilHasAsync(node, "earlier");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_copy_of_a_running_node_is_recognized_without_its_hidden_files_and_after_an_interrupted_start(bool wasRunning)
    {
        using LineLog log = new();
        await using TestBroker node = await TestBroker.StartAsync(Quick, log);
        if (!wasRunning) await node.Server.StopAsync();
        Copy(DataOf(node), _copies["node"]);
        await node.Server.StopAsync();
        Array.ForEach(Directory.GetFiles(_copies["node"], ".*"), File.Delete);
        Replace(DataOf(node), _copies["node"]);
        MetadataNode.Open(MetadataNode.Properties(DataOf(node)), isStarted: false).Close(clean: false);

        await node.RunAsync();
        await node.RestartAsync();

        Assert.Equal(wasRunning ? 1 : 0, log.Lines.Count(static line => line.Contains("is a copy of a node", StringComparison.Ordinal)));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_cluster_starts_when_every_voter_gets_an_older_log_back(int size)
    {
        await using var quorum = await TestCluster.StartVotersAsync(size, isDynamic: false, Quick);
        await CreateAsync(quorum.Brokers, "earlier");
        foreach ((int at, TestBroker node) in quorum.Brokers.Index()) Copy(FilesOf(node).Log, _copies[$"{at}"]);
        await CreateAsync(quorum.Brokers, "later");
        await Task.WhenAll(quorum.Brokers.Select(static node => node.Server.StopAsync()));

        foreach ((int at, TestBroker node) in quorum.Brokers.Index()) Replace(FilesOf(node).Log, _copies[$"{at}"]);
        await Task.WhenAll(quorum.Brokers.Select(static node => node.RunAsync()));

        foreach (TestBroker node in quorum.Brokers) await UntilHasAsync(node, "earlier");
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Voters_with_partitions_and_an_empty_log_wait_for_the_last_voter(int wiped)
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, WithFetchTimeout(6_000));
        await CreateAsync(quorum.Brokers, "earlier");
        await Task.WhenAll(quorum.Brokers.Select(static node => node.Server.StopAsync()));
        foreach (TestBroker node in quorum.Brokers.Take(wiped))
        {
            Directory.CreateDirectory(Path.Combine(DataOf(node), "earlier-0"));
            foreach (string file in Directory.GetFiles(FilesOf(node).Log))
            {
                if (!file.EndsWith("-0000000000.checkpoint", StringComparison.Ordinal)) File.Delete(file);
            }

            File.Delete(FilesOf(node).SyncedEnd);
        }

        Task first = Task.WhenAll(quorum.Brokers.Take(2).Select(static node => node.RunAsync()));
        await EndsWithinAsync(first, TimeSpan.FromSeconds(3));
        await Task.WhenAll(first, quorum.Brokers[2].RunAsync());

        await CreateAsync(quorum.Brokers, "later");
        Assert.All(quorum.Brokers, node => Assert.Equal(wiped < 3, node.Server.Metadata.Image.Topic("earlier") is not null));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(2, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 1)]
    public async Task A_majority_that_has_accepted_a_loss_waits_for_the_last_voter(int damaged, int starts)
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, WithFetchTimeout(6_000));
        await CreateAsync(quorum.Brokers, "earlier");
        await CreateAsync(quorum.Brokers, "later");
        await Task.WhenAll(quorum.Brokers.Select(static node => node.Server.StopAsync()));
        foreach (TestBroker node in quorum.Brokers.Take(damaged)) FilesOf(node).FlipIn("later"u8);
        foreach ((int at, TestBroker node) in quorum.Brokers.Take(2).Index())
        {
            File.WriteAllBytes(FilesOf(node).Accept, []);
            Dictionary<string, string> properties = MetadataNode.Properties(DataOf(node));
            properties["node.id"] = $"{at + 1}";
            properties["controller.quorum.voters"] = "1@localhost:1,2@localhost:2,3@localhost:3";
            if (starts > 1) MetadataNode.Open(properties, isStarted: false).Dispose();
        }

        Task first = Task.WhenAll(quorum.Brokers.Take(2).Select(static node => node.RunAsync()));
        await EndsWithinAsync(first, TimeSpan.FromSeconds(3));
        await Task.WhenAll(first, quorum.Brokers[2].RunAsync());

        await CreateAsync(quorum.Brokers, "afterwards");
        Assert.All(quorum.Brokers, node => Assert.Equal(damaged < 3, node.Server.Metadata.Image.Topic("later") is not null));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Two_voters_without_their_logs_follow_the_third_although_it_is_behind()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, Quick);
        await CreateAsync(quorum.Brokers, "earlier");
        await quorum.Brokers[0].Server.StopAsync();
        await quorum.Brokers[2].RestartAsync();
        await Task.WhenAll(quorum.Brokers.Select(static node => node.Server.StopAsync()));
        foreach (TestBroker node in quorum.Brokers.Skip(1)) Directory.Delete(FilesOf(node).Log, recursive: true);

        await Task.WhenAll(quorum.Brokers.Select(static node => node.RunAsync()));

        foreach (TestBroker node in quorum.Brokers) await UntilHasAsync(node, "earlier");
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(0)]
    [InlineData(3)]
    public async Task A_broker_stops_when_its_controller_is_rolled_back_and_follows_it_at_its_next_start(int laterElections)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, WithFetchTimeout(1_000));
        TestBroker broker = cluster.Brokers[0];
        Copy(DataOf(cluster.Controller), _copies["controller"]);
        for (int count = 0; count < laterElections; count++) await cluster.Controller.RestartAsync();
        await CreateAsync([broker], "later");
        await cluster.Controller.Server.StopAsync();

        Replace(DataOf(cluster.Controller), _copies["controller"]);
        await cluster.Controller.RunAsync();

        await UntilAsync(() => broker.Server.Failure.IsCompleted);
        Assert.Contains("is ahead of the active controller's", (await broker.Server.Failure).Message, StringComparison.Ordinal);
        await broker.RestartAsync();
        await CreateAsync([broker], "afterwards");
        string kept = Assert.Single(Directory.GetDirectories(FilesOf(broker).Log, "replaced-*"));
        Assert.Contains("later", File.ReadAllText(Assert.Single(Directory.GetFiles(kept, "*.log"))), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_keeps_its_metadata_log_before_it_follows_a_controller_that_was_rolled_back_meanwhile()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, Quick);
        TestBroker broker = cluster.Brokers[0];
        await CreateAsync([broker], "earlier");
        Copy(DataOf(cluster.Controller), _copies["controller"]);
        await CreateAsync([broker], "later");
        await broker.Server.StopAsync();
        await cluster.Controller.Server.StopAsync();

        Replace(DataOf(cluster.Controller), _copies["controller"]);
        await cluster.Controller.RunAsync();
        await broker.RunAsync();

        await UntilHasAsync(broker, "earlier");
        string kept = Assert.Single(Directory.GetDirectories(FilesOf(broker).Log, "replaced-*"));
        Assert.Contains("later", File.ReadAllText(Assert.Single(Directory.GetFiles(kept, "*.log"))), StringComparison.Ordinal);
        Assert.Single(Directory.GetDirectories(DataOf(broker), "later-0.*-stray"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_broker_does_not_continue_its_log_with_other_records_of_the_same_epoch()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, WithFetchTimeout(1_000));
        (TestBroker late, TestBroker other) = (cluster.Brokers[0], cluster.Brokers[1]);
        await other.Server.StopAsync();
        await cluster.Controller.Server.StopAsync();
        Copy(DataOf(cluster.Controller), _copies["controller"]);
        await cluster.Controller.RunAsync();
        await CreateAsync([late], "lost");
        await late.Server.StopAsync();
        await cluster.Controller.Server.StopAsync();

        // Nothing shows that a snapshot of a volume is a copy.
        Replace(DataOf(cluster.Controller), _copies["controller"]);
        File.Delete(Path.Combine(DataOf(cluster.Controller), "metadata-last-run"));
        await cluster.Controller.RunAsync();
        await other.RunAsync();
        long lostEnd = late.Server.Metadata.Image.Offset + 10;
        for (int count = 0; other.Server.Metadata.Image.Offset < lostEnd; count++) await CreateAsync([other], $"new-{count}");
        await late.RunAsync();

        await CreateAsync([other, late], "afterwards");
        Assert.Equal(other.Server.Metadata.Image.TopicsByName.Keys.Order(), late.Server.Metadata.Image.TopicsByName.Keys.Order());
        Assert.Single(Directory.GetDirectories(FilesOf(late).Log, "replaced-*"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_only_voter_starts_from_a_copy_in_a_new_epoch_unless_it_may_have_lost_other_voters(bool isDynamic)
    {
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic, Quick);
        TestBroker node = quorum.Brokers[0];
        await node.Server.StopAsync();
        Copy(DataOf(node), _copies["cold"]);
        await node.RunAsync();
        int used = await EpochAsync(node);
        await node.Server.StopAsync();

        Replace(DataOf(node), _copies["cold"]);
        await node.RunAsync();

        Assert.Equal(!isDynamic, await EpochAsync(node) > used);
    }

    [Fact]
    public async Task After_older_metadata_the_leader_epoch_and_the_producer_ids_pass_those_in_the_log()
    {
        await using TestBroker node = await TestBroker.StartAsync(Quick);
        await CreateAsync([node], "t");
        Copy(FilesOf(node).Log, _copies["older"]);
        for (int count = 0; count < 3; count++) await node.RestartAsync();
        (int Epoch, long ProducerId) before = await ProduceAsync(node);
        await node.Server.StopAsync();

        Replace(FilesOf(node).Log, _copies["older"]);
        File.Delete(FilesOf(node).SyncedEnd);
        await node.RunAsync();

        await UntilAsync(() => node.Server.Metadata.Image.Topic("t")!.Partitions[0].LeaderEpoch > before.Epoch);
        Assert.True((await ProduceAsync(node)).ProducerId > before.ProducerId);
    }

    [Fact]
    public async Task A_log_that_was_set_aside_under_older_metadata_is_taken_back_with_the_newer()
    {
        await using TestBroker node = await TestBroker.StartAsync(Quick);
        Copy(FilesOf(node).Log, _copies["older"]);
        await CreateAsync([node], "t");
        await ProduceAsync(node);
        await node.Server.StopAsync();
        string segment = Path.Combine(DataOf(node), "t-0", $"{0:d20}.log");
        byte[] records = await File.ReadAllBytesAsync(segment);
        Copy(FilesOf(node).Log, _copies["newer"]);
        Replace(FilesOf(node).Log, _copies["older"]);
        await node.RunAsync();
        await node.Server.StopAsync();
        Assert.False(File.Exists(segment));

        Replace(FilesOf(node).Log, _copies["newer"]);
        await node.RunAsync();

        await ProduceAsync(node);
        Assert.Equal(records, Storage.Files.SharedFile.ReadAllBytes(segment)[..records.Length]);
        Assert.Empty(Directory.GetDirectories(DataOf(node), "*-stray"));
    }

    private static async Task<(int Epoch, long ProducerId)> ProduceAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        InitProducerIdResponse producer = await UntilAsync(
            () => client.CallAsync(new InitProducerIdRequest { TransactionalId = null }, 4),
            static response => response.ErrorCode == ErrorCode.None);
        ProduceRequest request = TestRequests.Produce("t", 0, Batches.Idempotent(producer.ProducerId, 0, 0, "a"));
        await UntilAsync(
            () => client.CallAsync(request, 9),
            static response => response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
        return (node.Server.Metadata.Image.Topic("t")!.Partitions[0].LeaderEpoch, producer.ProducerId);
    }

    private static async Task<int> EpochAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        DescribeQuorumRequest request = new() { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }] };
        return (await client.CallAsync(request, 1)).Topics[0].Partitions[0].LeaderEpoch;
    }

    // For tests that wait for this timeout. Several voters need one that outlasts a stall, or an election repeats a topic's creation.
    private static Dictionary<string, string> WithFetchTimeout(int timeoutMs) =>
        new(Quick) { ["controller.quorum.fetch.timeout.ms"] = $"{timeoutMs}" };

    private static string DataOf(TestBroker node) => Path.Combine(node.Directory, "data");

    private static MetadataFiles FilesOf(TestBroker node) => new(DataOf(node));

    private static async Task CreateAsync(IReadOnlyList<TestBroker> nodes, string topic)
    {
        await nodes[0].CreateTopicAsync(topic);
        foreach (TestBroker node in nodes) await UntilHasAsync(node, topic);
    }

    private static Task UntilHasAsync(TestBroker node, string topic) =>
        UntilAsync(() => node.Server.Metadata.Image.Topic(topic) is not null);

    // Leaves what has been copied before, and the locked file of a running node.
    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from).Where(static path => Path.GetExtension(path) is not (".lock" or ".tmp")))
        {
            File.WriteAllBytes(Path.Combine(to, Path.GetFileName(file)), Storage.Files.SharedFile.ReadAllBytes(file));
        }

        foreach (string directory in Directory.GetDirectories(from))
        {
            string copy = Path.Combine(to, Path.GetFileName(directory));
            if (!Directory.Exists(copy)) Copy(directory, copy);
        }
    }

    private static void Replace(string directory, string copy)
    {
        Directory.Delete(directory, recursive: true);
        Copy(copy, directory);
    }
}
