using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Compaction on a disk whose syncs are slow.</summary>
public sealed class CleanerSyncTests : IDisposable
{
    private static readonly LogConfig Config = TestLog.Config() with { IsCompacted = true, SegmentBytes = 1 << 20, SegmentMs = 1 };

    private readonly TestDirectory _directory = TestDirectory.InMemory();
    private readonly TaskCompletionSource _released = new();
    private readonly FaultyFileStore _disk;
    private readonly LogStore _store;

    public CleanerSyncTests()
    {
        _disk = new(_directory.Path);
        _store = LogStore.Open(new() { Directories = [_disk.Root] }, new TestLog.FixedTime(), NullLogger.Instance, _ => _disk);
        _store.Load(_ => Config);
    }

    public void Dispose()
    {
        _released.TrySetResult();
        _store.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Unflushed_segments_are_merged_with_all_their_records_and_then_take_few_syncs()
    {
        PartitionLog log = Create("slow");
        ConcurrentQueue<string> synced = [];
        _disk.BeforeSync = path =>
        {
            synced.Enqueue(path);
            if (Thread.CurrentThread.Name != "cleaner") _released.Task.Wait();
        };
        Append(log, 50);
        log.Append(Keyed.Batch(new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true }, ("key", "aborted")),
            new(0, AppendOrigin.Coordinator, TestLog.WallClockMs));
        log.Append(Batches.Marker(commit: false, producerId: 1, epoch: 0), new(0, AppendOrigin.Coordinator, TestLog.WallClockMs));
        Append(log, 50);
        (var records, var aborted) = (Keyed.ReadAll(log), Assert.Single(log.AbortedTransactions(0, log.LogEndOffset)));
        await Eventually.UntilAsync(() => !synced.IsEmpty);

        _store.StartCleaner(static () => new());

        await Eventually.UntilAsync(() => log.SegmentCount == 2);
        Assert.Equal(records, Keyed.ReadAll(log));
        Assert.Equal([aborted], log.AbortedTransactions(0, log.LogEndOffset));
        _released.SetResult();
        await Eventually.UntilAsync(() => log.CleanedUpTo == log.ActiveSegmentBaseOffset);
        Assert.InRange(synced.Count, 1, 40);
    }

    [Fact]
    public async Task A_log_is_compacted_while_several_others_wait_for_a_sync()
    {
        PartitionLog[] slow = [Create("slow-a"), Create("slow-b"), Create("slow-c")];
        HoldSyncsOf(slow);
        Array.ForEach(slow, static log => Append(log, 3));
        _store.StartCleaner(static () => new() { BackoffMs = 5 });
        await Eventually.UntilAsync(() => slow.All(static log => log.Compactor.IsSyncing));

        PartitionLog other = Create("other");
        Append(other, 3);

        await Eventually.UntilAsync(() => other.CleanedUpTo > 0);
        Assert.All(slow, static log => Assert.Equal(0, log.CleanedUpTo));
    }

    [Fact]
    public async Task Slow_syncs_get_only_one_spare_large_table_of_keys()
    {
        CleanerOptions options = new() { BackoffMs = 5, DedupeBufferBytes = 100 * KeyOffsets.SlotBytes };
        PartitionLog[] slow = [Create("slow-a"), Create("slow-b")];
        HoldSyncsOf(slow);
        Array.ForEach(slow, static log => Append(log, 10));
        _store.StartCleaner(() => options);
        await Eventually.UntilAsync(() => slow.All(static log => log.Compactor.IsSyncing));

        (PartitionLog large, PartitionLog small) = (Create("large"), Create("small"));
        Append(large, 10);
        Append(small, 3);

        await Eventually.UntilAsync(() => small.CleanedUpTo > 0);
        Assert.False(_store.CleanNext(options, TestLog.WallClockMs));
        Assert.Equal(0, large.CleanedUpTo);
    }

    // Each record begins a segment.
    private static void Append(PartitionLog log, int count)
    {
        for (; count > 0; count--)
        {
            byte[] batch = Keyed.At(TestLog.WallClockMs + (10 * log.LogEndOffset), "key", "value");
            Assert.Equal(ErrorCode.None, log.Append(batch, new(0, AppendOrigin.Client, TestLog.WallClockMs)).Error);
        }

        log.UpdateHighWatermark(log.LogEndOffset);
    }

    private PartitionLog Create(string topic) => _store.GetOrCreate(new(topic, 0), TestLog.TopicId, Config);

    private void HoldSyncsOf(PartitionLog[] logs) => _disk.BeforeSync = path =>
    {
        if (logs.Any(log => path.StartsWith(log.DirectoryPath, StringComparison.Ordinal))) _released.Task.Wait();
    };
}
