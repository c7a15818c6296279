using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>A single node starts with older files, and the store has segments that were uploaded since.</summary>
[Trait("Group", "Slow")]
public sealed class RollbackTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private TestPartition _partition = null!;

    private string Root => Path.Combine(_store.Path, "root");

    private string Data => Path.Combine(_partition.Broker.Directory, "data");

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Root);
        Dictionary<string, string> properties = _store.PropertiesWith(
            ("remote.log.storage.manager.class.name", "directory"), ("rsm.config.storage.root", Root),
            ("rlmm.config.remote.log.metadata.topic.num.partitions", "1"));
        _partition = new TestPartition(await TestBroker.StartAsync(properties, _log));
    }

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_disk_that_was_rolled_back_continues_after_the_segments_that_were_copied_since()
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 6);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        Action rollBack = await TakeSnapshotAsync(Data);
        await _partition.Broker.RestartAsync();
        await _partition.ProduceAsync(6, 13);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 12);
        await StopAsync();
        rollBack();

        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(12, 14);
        await _partition.AssertRecordsAsync(0, 14);
    }

    [Fact]
    public async Task A_disk_that_was_copied_while_its_last_records_were_uploaded_continues_after_the_later_segments()
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 4);
        string segment = Path.Combine(Data, "tiered-0", $"{0:d20}.log");
        byte[] records = Storage.Files.SharedFile.ReadAllBytes(segment);
        await _partition.AlterAsync(("local.retention.ms", "1"));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        await _partition.AlterAsync(("local.retention.ms", "-2"));
        Action rollBack = await TakeSnapshotAsync(Data);
        await _partition.ProduceAsync(4, 13);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 12);
        await StopAsync();
        rollBack();

        // During the upload, the segment is still local, and the metadata has only the batch that starts the copy.
        await File.WriteAllBytesAsync(segment, records);
        string metadata = Path.Combine(Data, $"{RemoteLogRecords.Topic}-0", $"{0:d20}.log");
        byte[] batches = await File.ReadAllBytesAsync(metadata);
        Assert.Equal(RecordBatchStatus.Ok, RecordBatchView.TryRead(batches, out RecordBatchView started));
        File.WriteAllBytes(metadata, started.Bytes);
        await _partition.Broker.RunAsync();

        await _partition.UntilServedAsync();
        Assert.Equal(12, (await _partition.ListAsync(OffsetListing.Latest)).Offset);
        await _partition.AssertRecordsAsync(0, 12);
    }

    // Without restarts in between, counted epochs would be the same in both logs.
    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task A_log_that_has_reused_offsets_keeps_its_own_records_at_a_restart(int restarts, bool uploadsAll)
    {
        await ReuseOffsetsAsync(restarts, uploadsAll, removedStarts: []);

        await AssertRestartKeepsRecordsAsync();
    }

    // The former segments begin at 4, 8 and 12, and the last record of the new log is 9.
    [Theory]
    [InlineData(8)]
    [InlineData(4, 8)]
    public async Task It_keeps_them_too_if_the_former_segment_at_its_end_is_gone(params int[] removedStarts)
    {
        await ReuseOffsetsAsync(restarts: 0, uploadsAll: true, removedStarts);

        await AssertRestartKeepsRecordsAsync();
    }

    [Fact]
    public async Task A_damaged_segment_among_the_later_ones_does_not_keep_the_partition_offline()
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 2);
        Action rollBack = await TakeSnapshotAsync(Data);
        await _partition.ProduceAsync(2, 13);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 12);
        await StopAsync();
        rollBack();
        string damaged = Directory.GetFiles(Root, $"{4:d20}-*.log", SearchOption.AllDirectories).Single();
        DateTime uploaded = File.GetLastWriteTimeUtc(damaged);
        await File.WriteAllBytesAsync(damaged, new byte[new FileInfo(damaged).Length]);
        File.SetLastWriteTimeUtc(damaged, uploaded);

        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(12, 13);
        await _partition.AssertRecordsAsync(8, 13);
    }

    [Fact]
    public async Task Local_records_are_kept_if_the_segments_after_them_have_expired()
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 10);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 8);
        Action rollBack = await TakeSnapshotAsync(Data);
        await _partition.ProduceAsync(10, 17);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 16);
        await StopAsync();
        rollBack();
        Array.ForEach([0, 4, 8], RemoveSegment);

        await _partition.Broker.RunAsync();

        await _partition.AssertRecordsAsync(8, 10);
    }

    [Fact]
    public async Task A_rebuild_lists_the_segments_of_a_former_log_which_stay_invisible_until_the_retention_deletes_them()
    {
        await ReuseOffsetsAsync(restarts: 0, uploadsAll: false, removedStarts: []);

        // The first segment may have been uploaded before the snapshot.
        Assert.Matches(": [34] added, 2 already listed, 0 of unknown topics, 0 incomplete, 0 unusable", Rebuild());

        await AssertRestartKeepsRecordsAsync();
        await _partition.AlterAsync(("retention.ms", "1"));
        await UntilAsync(() => Directory.GetFiles(Root, "*.log", SearchOption.AllDirectories).Length == 0);
    }

    // The last segment of the new log is remote or local. The former log has segments at its offsets, and later ones.
    [Theory]
    [InlineData(10, "not that of the log")]
    [InlineData(14, "not that of the segment")]
    public async Task With_counted_epochs_neither_a_restart_nor_a_rebuild_takes_the_segments_of_a_former_log(int end, string refusal)
    {
        await ReuseCountedEpochAsync(end, keepsLocal: end == 10);

        await _partition.Broker.RestartAsync();
        await _partition.UntilServedAsync();
        string output = Rebuild();

        Assert.Contains(": 0 added", output);
        Assert.Matches($"segment .* at offset 4, uploaded at .* is not listed: its record at offset 7 is {refusal}", output);
        Assert.Matches("segment .* at offset 12, uploaded at .* is not listed: it reaches beyond the end of the log", output);
        await _partition.ProduceAsync(end, end + 1);
        await _partition.AssertRecordsAsync(0, end + 1);
    }

    [Fact]
    public async Task A_lost_log_does_not_continue_after_a_former_segment_that_overlaps_its_listed_ones()
    {
        await ReuseCountedEpochAsync(end: 14, keepsLocal: false);
        await _partition.AlterAsync(("local.retention.ms", "1"));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 14);
        await StopAsync();
        Directory.Delete(Path.Combine(Data, "tiered-0"), recursive: true);

        await _partition.Broker.RunAsync();

        await _partition.UntilServedAsync();
        await _partition.AssertRecordsAsync(12, 14);
    }

    [Fact]
    public async Task Of_two_logs_with_one_counted_epoch_a_rebuild_lists_neither_until_the_former_is_moved_away()
    {
        string[] former = await ReuseCountedEpochAsync(end: 17, keepsLocal: false);
        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = RemoteLogRecords.Topic }] }, 6);
        await _partition.Broker.RestartAsync();

        await UntilAsync(() => Rebuild("--dry-run").Contains("6 unusable", StringComparison.Ordinal));
        Array.ForEach(former, File.Delete);

        Assert.Contains("4 added, 0 already listed, 0 of unknown topics, 0 incomplete, 0 unusable", Rebuild());
        await _partition.AssertRecordsAsync(0, 17);
    }

    [Fact]
    public async Task An_expired_log_that_was_rolled_back_serves_the_later_segments_without_a_rebuild()
    {
        Action rollBack = await ExpireAndUploadMoreAsync(Data);
        rollBack();

        await _partition.Broker.RunAsync();

        await _partition.UntilOffsetAsync(OffsetListing.Latest, 12);
        await _partition.AssertRecordsAsync(4, 12);
    }

    [Fact]
    public async Task A_log_that_has_lost_its_files_continues_after_an_unlisted_segment_that_begins_before_its_start()
    {
        Action rollBack = await ExpireAndUploadMoreAsync(Path.Combine(Data, $"{RemoteLogRecords.Topic}-0"));
        await _partition.Broker.RunAsync();
        await _partition.UntilServedAsync();
        await _partition.CallAsync(
            new DeleteRecordsRequest { TimeoutMs = 60_000, Topics = [new() { Name = "tiered", Partitions = [new() { Offset = 10 }] }] }, 2);
        await StopAsync();
        rollBack();
        Array.ForEach(Directory.GetFiles(Path.Combine(Data, "tiered-0"), "0*"), File.Delete);

        await _partition.Broker.RunAsync();

        Assert.Equal(12, await _partition.ProduceAsync(TestPartition.BatchAt(12, new RecordBatchOptions())));
    }

    // A former log uploads offsets 4 to 15. The node is rolled back while the store is down, and writes other records at 4 to 9.
    private async Task ReuseOffsetsAsync(int restarts, bool uploadsAll, int[] removedStarts)
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 4);
        Action rollBack = await TakeSnapshotAsync(Data);
        for (int count = 0; count < restarts; count++) await _partition.Broker.RestartAsync();
        for (int offset = 4; offset < 17; offset++) await _partition.ProduceAsync(TestPartition.BatchAt(offset + 100, new()));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 16);
        await StopAsync();
        rollBack();
        Array.ForEach(removedStarts, RemoveSegment);
        Directory.Move(Root, Root + ".unmounted");
        await _partition.Broker.RunAsync();
        await _partition.ProduceAsync(4, 10);
        Directory.Move(Root + ".unmounted", Root);
        if (uploadsAll) await _partition.AlterAsync(("local.retention.ms", "1"));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, uploadsAll ? 10 : 8);
    }

    private async Task AssertRestartKeepsRecordsAsync()
    {
        await _partition.Broker.RestartAsync();
        await _partition.ProduceAsync(10, 11);
        await _partition.AssertRecordsAsync(0, 11);
    }

    // A topic that is tiered only after each start counts its epochs, as all did before 0.7.0. Returns the objects of the former log.
    private async Task<string[]> ReuseCountedEpochAsync(int end, bool keepsLocal)
    {
        await _partition.CreateAsync(replicas: null, ("remote.storage.enable", "false"));
        await _partition.ProduceAsync(0, 4);
        Action rollBack = await TakeSnapshotAsync(Data);
        for (int offset = 4; offset < 17; offset++) await _partition.ProduceAsync(TestPartition.BatchAt(offset + 100, new()));
        await _partition.AlterAsync(("remote.storage.enable", "true"));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 16);
        await StopAsync();
        rollBack();
        string[] former = Directory.GetFiles(Root, "0*", SearchOption.AllDirectories);
        RemoveSegment(0);
        await _partition.Broker.RunAsync();
        await _partition.ProduceAsync(4, end);
        await _partition.AlterAsync(
            ("remote.storage.enable", "true"), ("remote.log.copy.disable", $"{keepsLocal}"),
            ("local.retention.bytes", keepsLocal ? "-2" : "1"));
        if (!keepsLocal) await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, end / 4 * 4);
        return former;
    }

    private string Rebuild(params string[] options)
    {
        using AivenLayout store = new(new DirectoryStore(Root, createsRoot: false), prefix: "", chunkBytes: 1);
        return _partition.Rebuild(store, options);
    }

    // Quick restarts take the epoch a few seconds ahead of the clock. A real restore lasts longer than that.
    private async Task StopAsync()
    {
        int epoch = _partition.Broker.Server.Metadata.Image.Topic(_partition.Topic)!.Partitions[0].LeaderEpoch;
        await _partition.Broker.Server.StopAsync();
        await UntilAsync(() => ClockEpochs.At(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) > epoch + 1);
    }

    private void RemoveSegment(int startOffset) =>
        Array.ForEach(Directory.GetFiles(Root, $"{startOffset:d20}-*", SearchOption.AllDirectories), File.Delete);

    // Offsets 0 to 3 expire before the snapshot, and 4 to 11 are uploaded after it. The node is left stopped.
    private async Task<Action> ExpireAndUploadMoreAsync(string directory)
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 4);
        await _partition.AlterAsync(("local.retention.ms", "1"));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        await _partition.AlterAsync(("retention.ms", "1"));
        await UntilAsync(() => Directory.GetFiles(Root, "*.log", SearchOption.AllDirectories).Length == 0);
        await _partition.AlterAsync(("retention.ms", "-1"), ("local.retention.ms", "-2"));
        Action rollBack = await TakeSnapshotAsync(directory);
        for (int offset = 4; offset < 13; offset++) await _partition.ProduceAsync(TestPartition.BatchAt(offset, new()));
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 12);
        await StopAsync();
        return rollBack;
    }

    private async Task<Action> TakeSnapshotAsync(string directory)
    {
        await StopAsync();
        Dictionary<string, byte[]> older = Files().ToDictionary(static path => path, File.ReadAllBytes);
        await _partition.Broker.RunAsync();
        return () =>
        {
            Array.ForEach(Files(), File.Delete);
            foreach ((string path, byte[] bytes) in older) File.WriteAllBytes(path, bytes);
        };

        string[] Files() => Directory.GetFiles(directory, "*", SearchOption.AllDirectories);
    }
}
