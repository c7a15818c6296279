using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What a replica gives up without an explicit reason can be got back for a while.</summary>
public sealed class KeptRecordsTests : IDisposable
{
    private const long DayMs = 24 * 3600_000L;
    private const long Reserve = 1_000_000;
    private const int RecordCount = 10;

    private static readonly int BatchBytes = Batches.Of("0").Length;

    // Segments begin at 0, 3, 6 and 9.
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 3 * BatchBytes };

    private readonly TestDirectory _home = new();
    private readonly FaultyFileStore _disk;
    private LogStore _store;
    private long _freeBytes = 50 * Reserve;

    public KeptRecordsTests()
    {
        _disk = new FaultyFileStore(_home.Path) { MeasureSpace = () => new DiskSpace(50 * Reserve, _freeBytes) };
        _store = Open(DayMs);
    }

    private string[] KeptPaths => [.. Directory.GetDirectories(_home.Path, "*-stray").Order(StringComparer.Ordinal)];

    private long KeptBytes => _store.Directories[0].Kept.Bytes;

    public void Dispose()
    {
        _store.Dispose();
        _home.Dispose();
    }

    [Theory]
    [InlineData(false, 4, 4)]
    [InlineData(false, 6, 6)]
    [InlineData(false, 0, 0)]
    [InlineData(true, 0, 0)]
    [InlineData(true, 4, 3)]
    public void A_truncation_below_the_high_watermark_keeps_what_it_cuts(bool isFull, int offset, int firstKept)
    {
        PartitionLog log = Fill("t", highWatermark: 8);

        if (isFull) log.TruncateFullyAndStartAt(offset, TestLog.WallClockMs);
        else log.TruncateTo(offset, TestLog.WallClockMs);

        Assert.Equal(RecordsFrom(firstKept), Restore(Assert.Single(KeptPaths)));
        Assert.Equal((RecordCount - firstKept) * BatchBytes, KeptBytes);
        Reopen(DayMs);
        Assert.Equal(offset, _store.Find(log.TopicPartition)!.LogEndOffset);
        Assert.Equal((RecordCount - firstKept) * BatchBytes, KeptBytes);
    }

    [Fact]
    public void A_truncation_below_the_first_segment_keeps_the_whole_log()
    {
        PartitionLog log = Fill("t");
        log.AdvanceLogStartOffset(3);
        log.DeleteOldSegments(TestLog.WallClockMs);

        log.TruncateTo(1, TestLog.WallClockMs);

        Assert.Equal(RecordsFrom(3), Restore(Assert.Single(KeptPaths)));
    }

    [Fact]
    public void Uncommitted_records_a_later_log_start_and_a_deletion_keep_nothing()
    {
        Fill("uncommitted", highWatermark: 4).TruncateTo(4, TestLog.WallClockMs);
        Fill("behind").TruncateFullyAndStartAt(RecordCount, TestLog.WallClockMs);
        _store.Delete(Fill("deleted").TopicPartition);

        Assert.Empty(KeptPaths);
    }

    [Fact]
    public void After_a_crash_the_records_above_the_checkpointed_high_watermark_are_kept_without_an_alert()
    {
        TopicPartition name = Fill("t").TopicPartition;
        _store.Close(clean: false);
        _store = Open(DayMs);

        _store.Find(name)!.TruncateTo(4, TestLog.WallClockMs);

        Assert.Equal(RecordsFrom(4), Restore(Assert.Single(KeptPaths)));
        Assert.Equal(0, KeptBytes);
    }

    [Theory]
    [InlineData(DayMs)]
    [InlineData(0)]
    public void A_stray_log_and_one_of_another_topic_id_go_neither_by_time_nor_for_space(long retentionMs)
    {
        Reopen(retentionMs);
        Fill("recreated");
        Fill("stray");

        _store.SetAside((name, _) => name.Topic == "stray", isObsolete: _ => false);
        PartitionLog recreated = _store.GetOrCreate(new("recreated", 0), new Uuid(9, 9), Config);
        _freeBytes = 0;
        _store.Tick(TestLog.WallClockMs + (365 * DayMs));
        Reopen(retentionMs);
        _store.Tick(TestLog.WallClockMs + (365 * DayMs));

        Assert.Equal(0, recreated.LogEndOffset);
        Assert.Equal([RecordsFrom(0), RecordsFrom(0)], KeptPaths.Select(Restore));
        Assert.Equal(2 * RecordCount * BatchBytes, KeptBytes);
    }

    [Fact]
    public void An_obsolete_log_expires()
    {
        Fill("deleted");

        _store.SetAside((_, _) => true, isObsolete: _ => true);
        Reopen(DayMs);
        _store.Tick(TestLog.WallClockMs + DayMs - 2_000);
        Assert.Equal(RecordsFrom(0), Restore(Assert.Single(KeptPaths)));
        _store.Tick(TestLog.WallClockMs + DayMs);

        Assert.Empty(KeptPaths);
    }

    [Fact]
    public void A_log_that_an_earlier_release_set_aside_for_a_day_stays_until_it_is_discarded()
    {
        string live = Fill("t").DirectoryPath;
        _store.Dispose();
        string stray = $"{live}.{Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(TestLog.WallClockMs)):N}-stray";
        Directory.Move(live, stray);
        _store = Open(DayMs);

        _freeBytes = 0;
        _store.Tick(TestLog.WallClockMs + (2 * DayMs));

        Assert.Equal(RecordsFrom(0), Restore(Assert.Single(KeptPaths)));
        Assert.Equal((stray, null), _store.Directories[0].Kept.Strays.Select(found => (found.Path, found.DeadlineMs)).Single());
        Assert.True(_store.Directories[0].DiscardStray(stray));
        Assert.Empty(KeptPaths);
    }

    [Fact]
    public void The_time_runs_on_through_a_restart_and_strays_of_Kafka_stay()
    {
        string foreign = Directory.CreateDirectory(Path.Combine(_home.Path, "a-0.0000000000004def8123456789abcdef-stray")).FullName;
        Fill("t").TruncateTo(4, TestLog.WallClockMs - 5_000);
        Reopen(DayMs);

        _store.Tick(TestLog.WallClockMs + DayMs - 6_000);
        Assert.Equal(2, KeptPaths.Length);
        _store.Tick(TestLog.WallClockMs + DayMs - 5_000);

        Assert.Equal([foreign], KeptPaths);
        Assert.Equal(0, KeptBytes);
    }

    [Fact]
    public void A_retention_of_zero_keeps_nothing_that_was_given_up_for_a_reason()
    {
        Reopen(retentionMs: 0);
        Fill("cut").TruncateTo(4, TestLog.WallClockMs);
        Fill("stray");

        _store.SetAside((name, _) => name.Topic == "stray", isObsolete: _ => true);

        Assert.Empty(KeptPaths);
    }

    [Fact]
    public void The_oldest_goes_first_before_the_reserve_is_reached()
    {
        Fill("newer").TruncateTo(4, TestLog.WallClockMs);
        Fill("older").TruncateTo(4, TestLog.WallClockMs - 1);
        _freeBytes = 3 * Reserve;
        _store.Tick(TestLog.WallClockMs + 1_000);
        Assert.Equal(2, KeptPaths.Length);

        _freeBytes--;
        _store.Tick(TestLog.WallClockMs + 2_000);

        Assert.StartsWith("newer-0.", Path.GetFileName(Assert.Single(KeptPaths)));
    }

    [Fact]
    public void Space_that_shows_late_counts_as_free_until_it_shows_and_for_a_minute_at_most()
    {
        foreach (string topic in (string[])["a", "b", "c", "d"]) Fill(topic).TruncateTo(4, TestLog.WallClockMs);
        _freeBytes = (3 * Reserve) - 1;
        Assert.Equal([3, 3, 3], KeptAfter(1, 2, 30));

        // The space shows, and then somebody takes it.
        _freeBytes += 6 * BatchBytes;
        Assert.Equal([3], KeptAfter(31));
        _freeBytes -= 6 * BatchBytes;
        Assert.Equal([2, 2, 1], KeptAfter(32, 91, 92));

        int[] KeptAfter(params int[] seconds) => Array.ConvertAll(seconds, second =>
        {
            _store.Tick(TestLog.WallClockMs + (second * 1_000));
            return KeptPaths.Length;
        });
    }

    [Theory]
    [InlineData(16, false)]
    [InlineData(39, false)]
    [InlineData(5, true)]
    [InlineData(13, true)]
    public void A_directory_with_an_open_file_on_NFS_is_deleted_later_and_other_errors_fail_the_disk(int errno, bool fails)
    {
        Fill("kept").TruncateTo(4, TestLog.WallClockMs);
        _store.Delete(Fill("deleted").TopicPartition);
        _store.Delete(Fill("described").TopicPartition, new() { Name = "described", DeadlineMs = TestLog.WallClockMs + DayMs });
        _disk.DirectoryDeletionError = errno;

        _store.Tick(TestLog.WallClockMs + DayMs);
        _store.Tick(TestLog.WallClockMs + DayMs + 60_000);
        Assert.Equal(fails, _store.Directories[0].IsOffline);
        _disk.DirectoryDeletionError = null;
        _store.Tick(TestLog.WallClockMs + DayMs + 120_000);

        Assert.Equal(fails ? 3 : 0, Directory.GetDirectories(_home.Path, "*-0.*-*").Length);
    }

    [Fact]
    public void A_directory_that_an_operator_removes_is_no_longer_counted()
    {
        Fill("t").TruncateTo(4, TestLog.WallClockMs);
        Directory.Delete(Assert.Single(KeptPaths), recursive: true);

        _store.Tick(TestLog.WallClockMs + 60_000);

        Assert.Equal(0, KeptBytes);
    }

    [Fact]
    public void Near_the_reserve_nothing_is_copied_and_a_full_disk_does_not_stop_the_truncation()
    {
        (PartitionLog near, PartitionLog full) = (Fill("near"), Fill("full"));
        _freeBytes = 2 * Reserve;
        near.TruncateTo(4, TestLog.WallClockMs);
        (_freeBytes, _disk.IsFull) = (50 * Reserve, true);
        full.TruncateTo(4, TestLog.WallClockMs);

        Assert.Equal((4, 4, false), (near.LogEndOffset, full.LogEndOffset, full.IsOffline));
        Assert.Equal(RecordsFrom(6), Restore(Assert.Single(KeptPaths)));
    }

    [Fact]
    public void A_full_truncation_that_finds_no_room_for_its_new_segment_leaves_the_log_whole()
    {
        PartitionLog log = Fill("t");
        _disk.BeforeOpen = path => throw new DiskFullException(path);

        Assert.Throws<DiskFullException>(() => log.TruncateFullyAndStartAt(4, TestLog.WallClockMs));

        _disk.BeforeOpen = null;
        Assert.Equal(RecordsFrom(0), TestLog.ReadAll(log, 0));
        Assert.Empty(KeptPaths);
        Reopen(DayMs);
        Assert.Equal(RecordsFrom(0), TestLog.ReadAll(_store.Find(log.TopicPartition)!, 0));
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 0)]
    public void After_a_crash_at_any_step_every_record_is_in_the_log_or_kept(bool isFull, int offset)
    {
        PartitionLog log = Fill(TestLog.Partition.Topic);
        List<TestDirectory> images = [];
        _disk.BeforeChange = () => images.Add(TestDirectory.CrashImageOf(_home.Path, inMemory: true));
        if (isFull) log.TruncateFullyAndStartAt(offset, TestLog.WallClockMs);
        else log.TruncateTo(offset, TestLog.WallClockMs);
        _disk.BeforeChange = null;

        Assert.NotEmpty(images);
        foreach (TestDirectory image in images)
        {
            using (image)
            {
                using TestLog reopened = TestLog.Open(image.Path, Config);
                List<(long, string)> left = TestLog.ReadAll(reopened.Log, 0);
                Assert.Equal(RecordsFrom(0).Take(left.Count), left);
                Assert.Equal(RecordsFrom(0), left.Union(Directory.GetDirectories(image.Path, "*-stray").SelectMany(Restore)).Order());
            }
        }
    }

    private static List<(long, string)> RecordsFrom(int offset) =>
        [.. Enumerable.Range(offset, RecordCount - offset).Select(at => ((long)at, $"{at}"))];

    // As the manual says: the segments go into an empty partition of another broker.
    private static List<(long, string)> Restore(string kept)
    {
        using var other = new TestDirectory();
        string directory = Directory.CreateDirectory(Path.Combine(other.Path, TestLog.Partition.ToString())).FullName;
        foreach (string file in Directory.GetFiles(kept, "*.log")) File.Copy(file, Path.Combine(directory, Path.GetFileName(file)));

        // A crash between two renames leaves a gap, which is no damage in a compacted topic.
        using TestLog restored = TestLog.Open(other.Path, TestLog.Config() with { IsCompacted = true });
        return TestLog.ReadAll(restored.Log, restored.Log.LogStartOffset);
    }

    private LogStore Open(long retentionMs)
    {
        LogStoreOptions options = new() { Directories = [_home.Path], KeptRetentionMs = retentionMs };
        LogStore store = LogStore.Open(options, new TestLog.FixedTime(), NullLogger.Instance, _ => _disk, _ => new IdleLane());
        store.Load(_ => Config);
        return store;
    }

    private void Reopen(long retentionMs)
    {
        _store.Dispose();
        _store = Open(retentionMs);
    }

    private PartitionLog Fill(string topic, long highWatermark = RecordCount)
    {
        PartitionLog log = _store.GetOrCreate(new TopicPartition(topic, 0), TestLog.TopicId, Config);
        for (int at = 0; at < RecordCount; at++)
        {
            log.Append(Batches.Of($"{at}"), new AppendContext(0, AppendOrigin.Client, TestLog.WallClockMs));
        }

        log.Flush();
        log.UpdateHighWatermark(highWatermark);
        return log;
    }

    private sealed class IdleLane : IStorageLane
    {
        public void Start(Action work) => work();

        public void Post(Action work)
        {
        }
    }
}
