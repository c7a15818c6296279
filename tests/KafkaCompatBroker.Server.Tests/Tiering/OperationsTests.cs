using System.Collections;
using System.Net.Http.Headers;
using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Tools;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>What an operator sees and does. Offsets 0 to 11 are in three remote segments and offset 12 is local.</summary>
public sealed class OperationsTests : IAsyncLifetime, IDisposable
{
    private const string Series = "kafka_server_brokertopicmetrics_";

    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private readonly string _http = $"127.0.0.1:{Ports.Next()}";
    private TestBroker _broker = null!;
    private TestPartition _partition = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Metrics_have_Kafkas_names_and_show_a_store_that_fails()
    {
        await StartAsync();
        await _partition.AssertRecordsAsync(0, 13);
        long bytes = _store.Objects("*.log").Sum(path => new FileInfo(path).Length);

        await UntilMetricsAsync(
            $"{Series}remotelogsizebytes{{topic=\"tiered\"}} {bytes}", $"{Series}remotelogmetadatacount 3", $"{Series}remotecopylagbytes 0",
            $"{Series}remotecopybytes_total {bytes}", "kafka_tier_failing_partitions 0");

        // A file in the place of the directory for unfinished objects makes every copy fail.
        Directory.Delete(Path.Combine(_store.Path, ".unfinished"));
        File.WriteAllText(Path.Combine(_store.Path, ".unfinished"), "");
        await _partition.ProduceAsync(13, 21);
        await UntilMetricsAsync(
            $"{Series}remotecopylagsegments{{topic=\"tiered\"}} 2", $"{Series}remotecopylagsegments 2", "kafka_tier_failing_partitions 1");
    }

    [Fact]
    public async Task A_deleted_topic_leaves_the_metrics_but_stays_in_their_totals()
    {
        await StartAsync();
        long bytes = _store.Objects("*.log").Sum(path => new FileInfo(path).Length);
        await UntilMetricsAsync($"{Series}remotecopybytes_total{{topic=\"tiered\"}} {bytes}");

        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, TopicNames = ["tiered"] }, 5);

        using HttpClient client = new();
        await UntilAsync(async () => !(await client.GetStringAsync($"http://{_http}/metrics"))
            .Contains("remotecopybytes_total{topic=", StringComparison.Ordinal));
        await UntilMetricsAsync($"{Series}remotecopybytes_total {bytes}");
    }

    [Theory]
    [InlineData(100)]
    [InlineData(999_000)]
    public async Task A_damaged_segment_is_copied_only_after_its_repair(int position)
    {
        await StartAsync();
        await _partition.ProduceAsync(13, 16);
        string segment = Directory.GetFiles(_broker.Directory, $"{12:D20}.log", SearchOption.AllDirectories).Single();
        using (var file = File.OpenHandle(segment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
        {
            RandomAccess.Write(file, "damage"u8, position);
        }

        await _partition.ProduceAsync(16, 17);

        // The only replica gives up the damaged batch at once, so the refusal is too brief to be seen in the metrics.
        await _partition.UntilOffsetAsync(TestPartition.LatestTiered, 15);
        Assert.Equal(-1, File.ReadAllBytes(_store.Objects("*.log")[3]).AsSpan().IndexOf("damage"u8));
        await _log.FindAsync("is copied when the damage in its log is repaired");
    }

    [Fact]
    public async Task An_outage_of_the_store_is_logged_once_for_all_partitions_and_retries_and_so_is_its_end()
    {
        await StartAsync();
        string blocker = Path.Combine(_store.Path, ".unfinished");
        Directory.Delete(blocker);
        File.WriteAllText(blocker, "");
        TestPartition other = _partition with { Topic = "other" };
        await other.CreateAsync();
        await other.ProduceAsync(0, 5);
        await _partition.ProduceAsync(13, 17);
        await UntilMetricsAsync("kafka_tier_failing_partitions 2");
        using HttpClient client = new();
        await UntilAsync(async () => (await client.GetStringAsync($"http://{_http}/metrics")).Split('\n')
            .Any(line => line.Split(' ') is [Series + "remotecopyerrors_total", { Length: > 1 }]));

        File.Delete(blocker);

        await _log.FindAsync("able to copy segments again");
        await other.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        Assert.Contains(_store.Path, Assert.Single(_log.Lines, line => line.Contains("failed to copy", StringComparison.Ordinal)));
        Assert.Single(_log.Lines, line => line.Contains("able to copy", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_dump_log_tool_decodes_the_remote_log_metadata()
    {
        await StartAsync();
        FileInfo second = new(_store.Objects("*.log")[1]);
        string[] files = [.. Directory.GetDirectories(_broker.Directory, $"{RemoteLogRecords.Topic}-*", SearchOption.AllDirectories)
            .SelectMany(static directory => Directory.GetFiles(directory, "*.log"))];
        using MemoryStream output = new();

        int? exitCode = Toolbox.Run(
            "dump-log", ["--remote-log-metadata-decoder", "--files", string.Join(',', files)],
            () => new ToolContext(Stream.Null, output, output, new Hashtable()));

        Assert.Equal(0, exitCode);
        string id = $":tiered-0, id={second.Name[21..^4]}}}";
        Assert.Collection(
            Encoding.UTF8.GetString(output.ToArray()).Split('\n').Where(line => line.Contains(id, StringComparison.Ordinal)),
            started => Assert.Matches(
                $"payload: RemoteLogSegmentMetadata{{.*, startOffset=4, endOffset=7, brokerId=1, maxTimestampMs={TestPartition.StartMs + 7}"
                + $", .*segmentLeaderEpochs={{{_partition.LeaderEpoch}=4}}, segmentSizeInBytes={second.Length}, "
                + ".*state=COPY_SEGMENT_STARTED, txnIdxEmpty=true}",
                started),
            finished => Assert.Matches("payload: RemoteLogSegmentMetadataUpdate{.*state=COPY_SEGMENT_FINISHED, ", finished));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("report")]
    [InlineData("delete")]
    public async Task Old_objects_of_an_unknown_topic_are_reported_and_deleted_only_on_request(string policy)
    {
        await StartAsync(("tier.garbage", policy), ("tier.garbage.interval.ms", "100"));
        string[] own = _store.Objects("*.log");
        string recent = Plant("recent", DateTime.UtcNow.AddDays(1));
        string old = Plant("old", DateTime.UtcNow.AddDays(-1));

        if (policy == "delete") await UntilAsync(() => !File.Exists(old));
        else await UntilMetricsAsync("kafka_tier_unowned_bytes 5");
        string later = Plant("later", DateTime.UtcNow.AddDays(-1));
        if (policy == "delete") await UntilAsync(() => !File.Exists(later));
        else await UntilMetricsAsync("kafka_tier_unowned_bytes 10");

        Assert.All([recent, .. own], path => Assert.True(File.Exists(path), path));
    }

    [Fact]
    public async Task Rebuild_makes_remote_records_readable_after_their_metadata_was_deleted()
    {
        await StartAsync();
        Plant("foreign", DateTime.UtcNow);
        Assert.Contains("0 added, 3 already listed, 1 of unknown topics", Rebuild());

        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = RemoteLogRecords.Topic }] }, 6);
        await _broker.RestartAsync();
        await UntilAsync(() => Rebuild("--dry-run").Contains("3 to add", StringComparison.Ordinal));
        Assert.Contains("3 added, 0 already listed", Rebuild());

        await _partition.AssertRecordsAsync(0, 13);
        Assert.Equal(0, (await _partition.ListAsync(OffsetListing.Earliest)).Offset);
        Assert.Contains("0 added, 3 already listed", Rebuild());
    }

    [Fact]
    public async Task The_console_shows_the_remote_size_and_the_records_that_are_not_copied()
    {
        await StartAsync();
        long bytes = _store.Objects("*.log").Sum(path => new FileInfo(path).Length);
        using HttpClient client = new() { DefaultRequestHeaders = { { "X-Kafka-Console", "1" } } };

        await UntilPassesAsync(async () =>
        {
            using StringContent body = new("""{"topic":"tiered"}""", new MediaTypeHeaderValue("application/json"));
            using HttpResponseMessage response = await client.PostAsync($"http://{_http}/console/api/topic", body);
            Assert.Contains($"\"isTiered\":true,\"remoteBytes\":{bytes},\"uncopied\":1,", await response.Content.ReadAsStringAsync());
        });
    }

    [Fact]
    public async Task Switching_a_topic_off_is_refused_unless_its_remote_records_may_be_deleted()
    {
        await StartAsync();

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => _partition.AlterAsync(("remote.storage.enable", "false")));

        Assert.Contains("It is invalid to disable remote storage", refusal.Message);
    }

    [Theory]
    [InlineData("retention.ms", "The remote segment of future-0 at offset 0")]
    [InlineData("local.retention.ms", "so local.retention.ms deletes neither")]
    public async Task A_timestamp_in_the_future_is_named_until_it_no_longer_holds_retention_back(string retention, string line)
    {
        _broker = await TestBroker.StartAsync(_store.PropertiesWith(), _log);
        TestPartition future = new(_broker, "future");
        await future.CreateAsync(
            null, ("message.timestamp.after.max.ms", $"{long.MaxValue}"), ("retention.ms", "-1"), (retention, "3600000"),
            ("local.retention.bytes", retention == "retention.ms" ? "200000" : "-2"));
        long timestampMs = TestPartition.StartMs + (long)TimeSpan.FromDays(365).TotalMilliseconds;
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(timestampMs, null, new byte[TestPartition.RecordBytes]);
        await future.ProduceAsync(batch.Build());
        for (int offset = 1; offset < 5; offset++) await future.ProduceAsync(TestPartition.BatchAt(offset, new RecordBatchOptions()));

        await _log.FindAsync(line);
        await UntilAsync(() => Doctor().Contains($"future-0, timestamp {timestampMs} below offset 4", StringComparison.Ordinal));

        await future.AlterAsync((retention, "-1"));
        await UntilAsync(() => !Doctor().Contains("below offset", StringComparison.Ordinal));
        Assert.Single(_log.Lines, written => written.Contains(line, StringComparison.Ordinal));
    }

    private string Doctor()
    {
        using MemoryStream output = new();
        Toolbox.Run(
            "doctor", ["--bootstrap-server", $"127.0.0.1:{_broker.Port}"],
            () => new ToolContext(Stream.Null, output, output, new Hashtable()));
        return Encoding.UTF8.GetString(output.ToArray());
    }

    private async Task StartAsync(params (string Name, string Value)[] overrides)
    {
        _broker = await TestBroker.StartAsync(_store.PropertiesWith([("http.listener", _http), .. overrides]), _log);
        _partition = new TestPartition(_broker);
        await _partition.FillAsync();
    }

    private async Task UntilMetricsAsync(params string[] lines)
    {
        using HttpClient client = new();
        await UntilAsync(
            async () => lines.Except((await client.GetStringAsync($"http://{_http}/metrics")).Split('\n')).ToArray(),
            missing => missing.Length == 0, missing => string.Join(", ", missing));
    }

    // The file gets its time before it appears in the store.
    private string Plant(string topic, DateTime modified)
    {
        string id = topic.PadRight(22, 'A');
        string directory = Directory.CreateDirectory(Path.Combine(_store.Path, topic)).FullName;
        string file = Path.Combine(directory, $"{0:D20}-{id}.log");
        File.WriteAllText(file, "12345");
        File.SetLastWriteTimeUtc(file, modified);
        string target = Path.Combine(_store.Path, "kafka-tiered-storage", $"{topic}-0-{id}");
        Directory.Move(directory, target);
        return Path.Combine(target, Path.GetFileName(file));
    }

    private string Rebuild(params string[] options) => _partition.Rebuild(_store.Open(), options);
}
