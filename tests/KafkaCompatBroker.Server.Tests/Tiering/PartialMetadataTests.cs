using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>
/// The remote log metadata lists only some of the segments in the store, because an older copy of one of them was restored.
/// </summary>
public sealed class PartialMetadataTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private TestPartition _partition = null!;

    private string Data => Path.Combine(_partition.Broker.Directory, "data");

    private string Log => Path.Combine(Data, "tiered-0");

    private string Metadata => Path.Combine(Data, $"{RemoteLogRecords.Topic}-0");

    public async Task InitializeAsync() => _partition = new TestPartition(
        await TestBroker.StartAsync(_store.PropertiesWith(("rlmm.config.remote.log.metadata.topic.num.partitions", "1")), _log));

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_lost_log_continues_after_the_segments_that_the_metadata_lacks()
    {
        await LoseEndOfMetadataAsync(logStartOffset: 0);
        Directory.Delete(Log, recursive: true);

        await _partition.Broker.RunAsync();

        Assert.Contains("continues at offset 12", await _log.FindAsync("continues at offset"));
        Assert.Contains("1 added, 2 already listed", _partition.Rebuild(_store.Open()));
        await _partition.AssertRecordsAsync(0, 12);
        Assert.Equal(12, (await _partition.ListAsync(OffsetListing.Latest)).Offset);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_log_that_has_lost_its_files_but_not_its_start_offset_continues_after_them_too()
    {
        await LoseEndOfMetadataAsync(logStartOffset: 8);
        Array.ForEach(Directory.GetFiles(Log, "0*"), File.Delete);

        await _partition.Broker.RunAsync();

        await _partition.UntilServedAsync();
        Assert.Equal(12, (await _partition.ListAsync(OffsetListing.Latest)).Offset);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Objects_of_a_deleted_segment_do_not_hold_a_stale_log_start_offset_back()
    {
        await LeaveObjectsOfDeletedSegmentAsync();
        await File.WriteAllTextAsync(Path.Combine(Data, "log-start-offset-checkpoint"), "0\n1\ntiered 0 0\n");

        await _partition.Broker.RunAsync();

        await _partition.UntilOffsetAsync(OffsetListing.Earliest, 8);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Damaged_objects_of_a_deleted_segment_do_not_keep_a_lost_log_offline()
    {
        string[] leftovers = await LeaveObjectsOfDeletedSegmentAsync();
        await File.WriteAllBytesAsync(leftovers.Single(static path => path.EndsWith(".log", StringComparison.Ordinal)), new byte[20]);
        Directory.Delete(Log, recursive: true);

        await _partition.Broker.RunAsync();

        await _partition.UntilOffsetAsync(OffsetListing.Latest, 12);
    }

    // The store has offsets up to 11, the metadata lists those up to 3, and the broker is stopped.
    private async Task LoseEndOfMetadataAsync(long logStartOffset)
    {
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 5);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        await _partition.Broker.Server.StopAsync();
        Dictionary<string, byte[]> older = Directory.GetFiles(Metadata).ToDictionary(static path => path, File.ReadAllBytes);
        await _partition.Broker.RunAsync();
        await _partition.ProduceAsync(5, 13);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 12);
        await DeleteRecordsAndStopAsync(logStartOffset);
        Array.ForEach(Directory.GetFiles(Metadata), File.Delete);
        foreach ((string path, byte[] bytes) in older) await File.WriteAllBytesAsync(path, bytes);
    }

    // Offsets 0 to 7 are deleted, the objects of offsets 0 to 3 are back in the store, and the broker is stopped.
    private async Task<string[]> LeaveObjectsOfDeletedSegmentAsync()
    {
        await _partition.FillAsync();
        Dictionary<string, byte[]> first = _store.Objects($"{0:D20}-*").ToDictionary(static path => path, File.ReadAllBytes);
        await DeleteRecordsAndStopAsync(8);
        foreach ((string path, byte[] bytes) in first) await File.WriteAllBytesAsync(path, bytes);
        return [.. first.Keys];
    }

    private async Task DeleteRecordsAndStopAsync(long offset)
    {
        DeleteRecordsRequest request =
            new() { TimeoutMs = 60_000, Topics = [new() { Name = _partition.Topic, Partitions = [new() { Offset = offset }] }] };
        Assert.Equal(ErrorCode.None, (await _partition.CallAsync(request, 2)).Topics[0].Partitions[0].ErrorCode);
        await UntilAsync(() => Task.FromResult(_store.Objects("*.log").Length), count => count == (12 - offset) / 4);
        await _partition.Broker.Server.StopAsync();
    }
}
