using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>
/// Holds each sync of each kind of background work in turn, and requires that all other operations end meanwhile, on that log and on
/// another. Only work whose safety depends on that very sync may wait.
/// </summary>
public sealed class HeldSyncTests
{
    private static readonly Dictionary<string, Action<HeldSyncStore>> BackgroundWork = new()
    {
        ["roll"] = store => store.Append(store.Log, 1),
        ["flush.ms"] = store => store.TickWith(store.Log.Config with { FlushMs = 1 }),
        ["checkpoints"] = store => store.Tick(),
        ["recovery state"] = store =>
        {
            store.Log.Config = store.Log.Config with { SegmentBytes = 1 << 20 };
            store.Append(store.Log, 20);
            store.Tick();
        },
        ["retention"] = store => store.TickWith(store.Log.Config with { RetentionBytes = 1 }),
        ["local retention"] = store =>
        {
            store.Log.Config = store.Log.Config with { Tiering = new() { LocalRetentionBytes = 1 } };
            store.Unheld(() => store.Log.Tier.NoteCopied(2, 2, store.Log.Truncations));
            store.Tick();
        },
        ["absent replicas"] = store => store.Logs.Absent.Change([(new(new(TestLog.TopicId, 0), 2, 1), 1)], []),
        ["compaction"] = store => store.Compact(store.Log, until: () => store.HeldPath is not null),
    };

    private static readonly Dictionary<string, Action<HeldSyncStore, PartitionLog>> Changes = new()
    {
        ["delete records"] = DeleteRecords,
        ["truncate"] = (store, log) =>
        {
            log.TruncateTo(log.Tier.LocalStartOffset + 1, TestLog.WallClockMs);
            store.Append(log, 3);
        },
        ["start over"] = (store, log) =>
        {
            log.TruncateFullyAndStartAt(100, TestLog.WallClockMs);
            store.Append(log, 3);
        },
        ["create again"] = (store, log) =>
        {
            store.Logs.Delete(log.TopicPartition);
            store.Create(log.TopicPartition.Topic).Flush();
            store.TickUntil("the deleted log frees its space", () => !Directory.Exists(log.DirectoryPath));
        },
    };

    public static IEnumerable<object[]> Cases =>
        from work in BackgroundWork.Keys from change in Changes.Keys select new object[] { work, change };

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_log_can_be_changed_while_its_background_work_waits_for_a_sync(string work, string change) => HoldEachSync(work, store =>
    {
        store.Append(store.Log, 2);
        Assert.Equal(store.Log.LogEndOffset - 1, Keyed.ReadAll(store.Log, store.Log.LogEndOffset - 2)[^1].Offset);
        Changes[change](store, store.Log);
    });

    public static TheoryData<string> Works => [.. BackgroundWork.Keys];

    [Theory]
    [Trait("Group", "Slow")]
    [MemberData(nameof(Works))]
    public void Another_log_gets_all_its_work_done_meanwhile(string work) => HoldEachSync(work, store =>
    {
        PartitionLog other = store.Create("other");
        store.TickUntil("full segments are flushed", () => other.RecoveryPoint >= other.ActiveSegmentBaseOffset);
        store.TickUntil("the high watermark is written", () => store.CheckpointOf(OffsetCheckpoint.HighWatermarkFile, other) > 0);
        store.Compact(other, until: static () => false);
        other.Config = HeldSyncStore.Config with { SegmentBytes = 1 << 20 };
        store.Append(other, 20);
        store.TickUntil("a recovery state is written", () => File.Exists(Path.Combine(other.DirectoryPath, RecoveryState.FileName)));
        foreach (Action<HeldSyncStore, PartitionLog> change in Changes.Values) change(store, other);
    });

    [Fact]
    public void A_segment_below_the_log_start_offset_is_deleted_instead_of_synced()
    {
        using HeldSyncStore store = new(heldSync: 1);
        store.Append(store.Log, 10);
        Assert.True(store.AwaitHeldSync());
        store.Log.AdvanceLogStartOffset(12);
        Assert.Equal(ErrorCode.None, RecordStart(store.Log));
        List<string> synced = [];
        store.Disk.BeforeSync = synced.Add;

        store.Release();
        TestLog.WaitForLane(store.Logs);

        Assert.Equal([SegmentName.Of(12, ".log")], synced.Select(Path.GetFileName).Where(name => Path.GetExtension(name) == ".log"));
        Assert.Equal((13, 2), (store.Log.RecoveryPoint, Directory.GetFiles(store.Log.DirectoryPath, "*.log").Length));
    }

    private static ErrorCode RecordStart(PartitionLog log) => log.RecordLogStartAsync().Result;

    private static void DeleteRecords(HeldSyncStore store, PartitionLog log)
    {
        int segments = log.SegmentCount;
        Assert.True(log.AdvanceLogStartOffset(log.LogEndOffset - 1));
        if (store.HeldPath!.Contains(OffsetCheckpoint.LogStartFile, StringComparison.Ordinal))
        {
            // Without the new start on the disk, a restart would take the deleted segments for lost ones.
            store.Tick();
            Assert.False(log.RecordLogStartAsync().IsCompleted);
            Assert.True(log.Config.Tiering is not null || log.SegmentCount == segments);
            return;
        }

        Assert.Equal(ErrorCode.None, RecordStart(log));
        store.TickUntil("the deleted records free their space", () => Directory.GetFiles(log.DirectoryPath, "*.log").Length == 1
            && Directory.GetFiles(log.DirectoryPath, "*.log.deleted").Length == 0);
    }

    private static void HoldEachSync(string work, Action<HeldSyncStore> meanwhile)
    {
        for (int sync = 1; ; sync++)
        {
            using HeldSyncStore store = new(sync);
            store.RequireEnd(() => BackgroundWork[work](store));
            if (!store.AwaitHeldSync())
            {
                Assert.True(sync > 1, "The work has synced nothing.");
                return;
            }

            store.RequireEnd(() => meanwhile(store));
            store.Release();
            store.CheckRestart();
        }
    }
}
