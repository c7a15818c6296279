using System.Text;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class ReturningReplicaTests
{
    private const string Topic = "table";

    private long _timestampMs = Batches.TimestampMs;

    [Theory]
    [InlineData("")]
    [InlineData("unknown epoch")]
    [InlineData("idle log")]
    public async Task A_tombstone_is_held_for_an_absent_replica_which_then_drops_the_key_and_is_not_named(string circumstance)
    {
        await using TestCluster cluster = await StartAsync(holdMs: 3_600_000);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        await EraseWithoutAsync(client, absent);
        await WriteUntilAsync(client, () => FindAsync(leader, "heldTombstones"), $"node 1: {Topic}-0, 1 batches for broker 2");
        foreach (FileInfo file in new DirectoryInfo(absent.Directory).GetFiles("*", SearchOption.AllDirectories))
        {
            if (circumstance == "unknown epoch" && file.Name == ".kafka_cleanshutdown") file.Delete();
            if (circumstance == "idle log" && file.Directory!.Name == $"{Topic}-0") file.LastWriteTimeUtc -= TimeSpan.FromDays(60);
        }

        await absent.RunAsync();

        await WriteUntilAsync(client, () => ReadKeysAsync(absent), "-erased kept later");
        Assert.Equal("", await FindAsync(absent, "missedTombstones"));
    }

    [Fact]
    public async Task A_hold_that_is_shortened_on_a_running_cluster_releases_the_tombstone()
    {
        await using TestCluster cluster = await StartAsync(holdMs: 3_600_000);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        await EraseWithoutAsync(client, absent);
        await WriteUntilAsync(client, () => FindAsync(leader, "heldTombstones"), $"node 1: {Topic}-0, 1 batches for broker 2");

        await client.SetAsync(ConfigResourceType.Broker, "", "log.cleaner.tombstone.hold.max.ms", "0");

        await UntilAsync(() => ReadKeysAsync(leader), static keys => keys == "kept later");
        await absent.RunAsync();
        await UntilAsync(() => ReadKeysAsync(absent), static keys => keys == "kept later");
    }

    [Fact]
    public async Task A_replica_that_returns_after_the_hold_sets_its_log_aside_and_fetches_it_anew()
    {
        await using TestCluster cluster = await StartAsync(holdMs: 1);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        await EraseWithoutAsync(client, absent);
        await WriteUntilAsync(client, () => ReadKeysAsync(leader), "kept later");

        await absent.RunAsync();

        await UntilAsync(() => ElectPreferredAsync(client), static placement => placement.LeaderId == 2);
        await UntilAsync(() => ReadKeysAsync(absent), static keys => keys == "kept later");
        Assert.Single(Directory.GetDirectories(absent.Directory, "*-stray", SearchOption.AllDirectories));
        Assert.Equal("", await FindAsync(absent, "missedTombstones"));
    }

    [Fact]
    public async Task It_does_so_also_if_it_is_restarted_before_it_has_fetched()
    {
        await using TestCluster cluster = await StartAsync(holdMs: 2_000, brokers: 3);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[2], cluster.Brokers[1]);
        using (TestClient client = await leader.ConnectAsync())
        {
            await EraseWithoutAsync(client, absent, other: 3);
            await WriteUntilAsync(client, () => ReadKeysAsync(leader), "kept later");
        }

        await leader.Server.StopAsync();
        await absent.RunAsync();
        await absent.RestartAsync();
        Assert.Single(Directory.GetFiles(absent.Directory, "was-long-absent", SearchOption.AllDirectories));
        await leader.RunAsync();

        await UntilAsync(() => ReadKeysAsync(absent), static keys => keys == "kept later");
        await UntilAsync(() => Directory.GetFiles(absent.Directory, "was-long-absent", SearchOption.AllDirectories) is []);
    }

    [Fact]
    public async Task Under_a_leader_that_has_lost_records_it_keeps_its_log_and_is_named_until_that_is_removed()
    {
        await using TestCluster cluster = await StartAsync(holdMs: 1);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        await EraseWithoutAsync(client, absent);
        await WriteUntilAsync(client, () => ReadKeysAsync(leader), "kept later");
        string led = Directory.GetDirectories(leader.Directory, $"{Topic}-0", SearchOption.AllDirectories).Single();
        await File.WriteAllBytesAsync(Path.Combine(led, new LostRange(0, 0).FileName), []);
        await leader.RestartAsync();
        using TestClient admin = await leader.ConnectAsync();

        await absent.RunAsync();

        await UntilAsync(() => ElectPreferredAsync(admin), static placement => placement.IsrNodes.Length == 2);
        await absent.RestartAsync();
        string directory = Directory.GetDirectories(absent.Directory, $"{Topic}-0", SearchOption.AllDirectories).Single();
        await UntilAsync(() => FindAsync(absent, "missedTombstones"), found => found == $"node 2: {Topic}-0, {directory}");
        await UntilAsync(() => ElectPreferredAsync(admin), static placement => placement is { IsrNodes.Length: 2, LeaderId: 1 });

        await absent.Server.StopAsync();
        Directory.Delete(directory, recursive: true);
        await absent.RunAsync();
        await UntilAsync(() => ElectPreferredAsync(admin), static placement => placement.LeaderId == 2);
        await UntilAsync(() => ReadKeysAsync(absent), static keys => keys == "kept later");
    }

    [Theory]
    [InlineData("an older run")]
    [InlineData("a copy of a running node")]
    public async Task A_replica_whose_disk_was_put_back_is_fetched_anew_despite_the_hold(string evidence)
    {
        await using TestCluster cluster = await StartAsync(holdMs: 3_600_000);
        (TestBroker leader, TestBroker absent) = (cluster.Brokers[0], cluster.Brokers[1]);
        await absent.Server.StopAsync();
        string marker = Directory.GetFiles(absent.Directory, ".kafka_cleanshutdown", SearchOption.AllDirectories).Single();
        byte[] older = await File.ReadAllBytesAsync(marker);
        await absent.RunAsync();
        string record = Path.Combine(Path.GetDirectoryName(marker)!, ".kafka_running");
        byte[] copied = await File.ReadAllBytesAsync(record);
        using TestClient client = await leader.ConnectAsync();
        await EraseWithoutAsync(client, absent);
        await WriteUntilAsync(client, () => ReadKeysAsync(leader), "-erased kept later");

        if (evidence == "an older run") await File.WriteAllBytesAsync(marker, older);
        else await File.WriteAllBytesAsync(record, copied);
        await absent.RunAsync();

        await UntilAsync(() => Directory.GetDirectories(absent.Directory, "*-stray", SearchOption.AllDirectories).Length == 1);
        await WriteUntilAsync(client, () => ReadKeysAsync(absent), "-erased kept later");
    }

    [Fact]
    public async Task A_new_replica_goes_on_from_its_old_records_across_a_gap()
    {
        await using TestCluster cluster = await StartAsync(holdMs: 3_600_000, brokers: 3);
        (TestBroker leader, TestBroker added) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        await client.CallAsync(TestRequests.CreateTopic(Topic, [[1]]), 7);
        await WriteAsync(client, "erased", [1]);

        // The reassignment cannot end without broker 3.
        await cluster.Brokers[2].Server.StopAsync();
        await client.CallAsync(
            new AlterPartitionReassignmentsRequest { Topics = [new() { Name = Topic, Partitions = [new() { Replicas = [1, 2, 3] }] }] }, 0);
        await UntilAsync(() => ReadKeysAsync(added), static keys => keys == "erased");
        await added.Server.StopAsync();
        await WriteAsync(client, "erased", value: null);
        await WriteUntilAsync(client, () => ReadKeysAsync(leader), "-erased later");

        await added.RunAsync();

        await WriteUntilAsync(client, () => ReadKeysAsync(added), "-erased later");
        Assert.Empty(Directory.GetDirectories(added.Directory, "*-stray", SearchOption.AllDirectories));
        Assert.Equal("", await FindAsync(added, "missedTombstones"));
    }

    private static Task<TestCluster> StartAsync(long holdMs, int brokers = 2) => TestCluster.StartAsync(brokers, properties: new()
    {
        ["log.cleanup.policy"] = "compact",
        ["log.roll.ms"] = "1",
        ["log.cleaner.backoff.ms"] = "20",
        ["log.cleaner.delete.retention.ms"] = "1",
        ["log.cleaner.tombstone.hold.max.ms"] = $"{holdMs}",
        ["log.cleaner.min.cleanable.ratio"] = "0.01",
    });

    private static async Task<MetadataResponse.MetadataResponsePartition> ElectPreferredAsync(TestClient client)
    {
        await client.CallAsync(new ElectLeadersRequest { TopicPartitions = null }, 2);
        return (await client.CallAsync(new MetadataRequest { Topics = [new() { Name = Topic }] }, 12)).Topics[0].Partitions[0];
    }

    private static async Task<string> FindAsync(TestBroker broker, string kind)
    {
        using TestClient client = await broker.ConnectAsync();
        DescribeFindingsResponse response = await client.CallAsync(new DescribeFindingsRequest(), 0);
        return string.Concat(response.Findings.Where(finding => finding.Kind == kind).SelectMany(static finding => finding.Details));
    }

    private static List<string> KeysOf(RecordBatchView batch)
    {
        List<string> keys = [];
        using RecordReader records = new(batch);
        while (records.MoveNext()) keys.Add((records.Current.HasValue ? "" : "-") + Encoding.UTF8.GetString(records.Current.Key));
        return keys;
    }

    private static async Task<string> ReadKeysAsync(TestBroker broker)
    {
        using TestClient client = await broker.ConnectAsync();
        FetchRequest.FetchPartition wanted = new() { PartitionMaxBytes = 1 };
        FetchRequest request = new() { Topics = [new() { Topic = Topic, Partitions = [wanted] }] };
        SortedSet<string> keys = new(StringComparer.Ordinal);
        while ((await client.CallAsync(request, 12)).Responses[0].Partitions[0].Records is { IsEmpty: false } bytes)
        {
            RecordBatchView.TryRead(bytes.Span, out RecordBatchView batch);
            keys.UnionWith(KeysOf(batch));
            wanted.FetchOffset = batch.NextOffset;
        }

        return string.Join(' ', keys);
    }

    private async Task EraseWithoutAsync(TestClient client, TestBroker preferred, int other = 1)
    {
        await client.CallAsync(TestRequests.CreateTopic(Topic, [[2, other]]), 7);
        using (TestClient first = await preferred.ConnectAsync())
        {
            await WriteAsync(first, "kept", [1]);
            await WriteAsync(first, "erased", [1]);
        }

        await preferred.Server.StopAsync();
        await WriteAsync(client, "erased", value: null);
    }

    private async Task WriteUntilAsync(TestClient client, Func<Task<string>> read, string expected) => await UntilPassesAsync(async () =>
    {
        await WriteAsync(client, "later", [1]);
        Assert.Equal(expected, await read());
    });

    private async Task WriteAsync(TestClient client, string key, byte[]? value)
    {
        RecordBatchBuilder batch = new(new());

        // With two records, the last offset of a segment lies inside a batch.
        for (int count = 0; count < 2; count++) batch.Append(_timestampMs += 10, Encoding.UTF8.GetBytes(key), value);
        ProduceRequest request = TestRequests.Produce(Topic, 0, batch.Build(), timeoutMs: 30_000);
        await UntilAsync(
            () => client.CallAsync(request, 9), static response => response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
    }
}
