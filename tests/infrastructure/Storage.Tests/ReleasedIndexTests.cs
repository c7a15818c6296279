using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Index entries that have left memory are found in their files, whatever happens to those.</summary>
public sealed class ReleasedIndexTests : IDisposable
{
    private static readonly LogConfig Config = TestLog.Config() with { IndexIntervalBytes = 0 };

    private readonly TestDirectory _home = TestDirectory.InMemory();
    private TestLog _test;
    private FaultyFileStore _disk = null!;
    private long _wallClockMs = TestLog.WallClockMs;

    public ReleasedIndexTests() => _test = Open();

    public enum Harm
    {
        Deleted,
        Truncated,
        FlippedBits,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 8)];

    private PartitionLog Log => _test.Log;

    public void Dispose()
    {
        _test.Dispose();
        _home.Dispose();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Any_history_of_appends_truncations_rolls_and_restarts_finds_everything(int seed)
    {
        Random random = new(seed);
        for (int step = 0; step < 14; step++)
        {
            Append(random.Next(2) == 0 ? random.Next(40) : random.Next(4_000));
            if (random.Next(4) > 0) PassTime(random.Next(3) == 0 ? 32 : 7);
            switch (random.Next(8))
            {
                case < 2: Log.TruncateTo(Math.Max(0, Log.LogEndOffset - random.Next(3_000)), _wallClockMs); break;
                case 2: Roll(); break;
                case 3: Restart(clean: true); break;
                case 4: Restart(clean: false); break;
                case 5: Restart(clean: random.Next(2) == 0, () => Array.ForEach(IndexPaths(), File.Delete)); break;
            }

            AssertAllFound(_test, random);
        }

        _test.Store.Close(clean: true);
        Assert.Empty(Directory.GetFiles(_test.LogPath, "*index.*.deleted"));
        Assert.All(Directory.GetFiles(_test.LogPath, "*.log"), AssertEveryBatchIndexed);
    }

    [Theory]
    [InlineData(Harm.Deleted, false)]
    [InlineData(Harm.Deleted, true)]
    [InlineData(Harm.Truncated, false)]
    [InlineData(Harm.FlippedBits, false)]
    [InlineData(Harm.FlippedBits, true)]
    public void Files_that_are_damaged_under_a_running_log_change_no_result(Harm harm, bool truncates)
    {
        Append(3_000);
        Roll();
        Append(3_000);
        PassTime();
        foreach (string path in IndexPaths())
        {
            byte[] bytes = File.ReadAllBytes(path);
            for (int at = 9; at < bytes.Length; at += 34 * 30) bytes[at] ^= 1;
            if (harm == Harm.Deleted) File.Delete(path);
            else File.WriteAllBytes(path, harm == Harm.Truncated ? [] : bytes);
        }

        if (truncates) Log.TruncateTo(4_500, _wallClockMs);
        AssertAllFound(_test);
        Append(100);
        PassTime();
        Assert.False(Log.IsOffline);
        Restart(clean: true);
        AssertAllFound(_test);
    }

    [Theory]
    [InlineData(SegmentName.TransactionIndexSuffix, Harm.Deleted, 0)]
    [InlineData(SegmentName.TransactionIndexSuffix, Harm.Truncated, 100)]
    [InlineData(SegmentName.TransactionIndexSuffix, Harm.FlippedBits, 0)]
    [InlineData(SegmentName.TimeIndexSuffix, Harm.Deleted, 100)]
    [InlineData(SegmentName.OffsetIndexSuffix, Harm.Truncated, 100)]
    public void A_file_that_has_lost_entries_gets_no_hole_and_any_start_rebuilds_it(string suffix, Harm harm, int moreBatches)
    {
        Append(1_000);
        PassTime();
        string path = Log.Segments.Active.PathOf(suffix);
        string offsets = Log.Segments.Active.PathOf(SegmentName.OffsetIndexSuffix);
        byte[] bytes = File.ReadAllBytes(path);
        if (harm == Harm.FlippedBits) bytes[9] ^= 1;
        if (harm == Harm.Deleted) File.Delete(path);
        else File.WriteAllBytes(path, harm == Harm.Truncated ? bytes[..408] : bytes);

        Append(moreBatches);
        PassTime();
        Assert.False(Log.IsOffline);
        Restart(clean: true, () =>
        {
            Assert.All(IndexPaths(), index => Assert.Equal(-1, File.ReadAllBytes(index).AsSpan().IndexOf(new byte[34])));

            // Apache Kafka has no checksums. It rebuilds all indexes of a segment that lacks this one.
            Assert.False(File.Exists(offsets));
        });

        AssertAllFound(_test);
    }

    [Fact]
    public void Entries_wait_in_memory_while_the_disk_is_full()
    {
        Append(3_000);
        _disk.IsFull = true;
        PassTime();
        AssertAllFound(_test);

        _test.Kill();
        _test = Open(disk => disk.BeforeOpen = _ => disk.IsFull = true);
        AssertAllFound(_test);

        (_disk.BeforeOpen, _disk.IsFull) = (null, false);
        PassTime();
        AssertEveryBatchIndexed(Log.Segments.Active.PathOf(SegmentName.LogSuffix));
    }

    [Fact]
    public void A_read_at_the_end_needs_no_index_file_and_an_earlier_one_waits_only_if_it_may()
    {
        Append(3_000);
        PassTime();
        _disk.Opened.Clear();

        _ = TestLog.ReadAll(Log, 2_990);
        Assert.Equal(ReadStatus.Ok, Log.ReadAbortedTransactions(2_990, 3_000, onlyCached: true, out _));
        Assert.Equal(ReadStatus.Cold, Log.Read(1_000, 100, long.MaxValue, atLeastOneBatch: true, onlyCached: true).Status);
        Assert.Equal(ReadStatus.Cold, Log.ReadAbortedTransactions(1_000, 1_010, onlyCached: true, out _));
        Assert.Empty(_disk.Opened);
    }

    [Fact]
    public void A_reader_that_stays_in_a_block_reads_it_once()
    {
        Append(3_000);
        PassTime();
        OffsetIndex index = Log.Segments.Active.Indexes.Offsets;
        Assert.Equal(600, index.Lookup(600).LastOffset);
        Assert.Equal(1_600, index.Lookup(1_600).LastOffset);

        _disk.FailsRead = true;
        Assert.Equal(700, index.Lookup(700).LastOffset);
        _disk.FailsRead = false;
    }

    [Fact]
    public void A_reader_inside_a_long_transaction_skips_the_blocks_of_later_ones()
    {
        const int Count = 2_000;
        Append(1);
        Segment segment = Log.Segments.Active;
        using TransactionIndex index = new() { Segment = segment };
        AbortedTransaction[] all = [.. Enumerable.Range(1, Count).Select(at => new AbortedTransaction(7, 2L * at, (2L * at) + 1, 0))];
        all[1_540] = all[1_540] with { ProducerId = 5, FirstOffset = 1 };
        foreach (AbortedTransaction[] part in all.Chunk(50))
        {
            foreach (AbortedTransaction aborted in part) index.Append(aborted);
            index.Write(isFinal: false);
            index.Release(keptEntries: 0);
        }

        byte[] bytes = File.ReadAllBytes(segment.PathOf(SegmentName.TransactionIndexSuffix));
        bytes.AsSpan(512 * TransactionIndex.EntryBytes, 1_024 * TransactionIndex.EntryBytes).Clear();
        File.WriteAllBytes(segment.PathOf(SegmentName.TransactionIndexSuffix), bytes);
        List<AbortedTransaction> found = [];

        Assert.False(index.Collect(0, 5, found) ?? true);
        Assert.Equal([all[0], all[1], all[1_540]], found);
    }

    [Fact]
    public void Aborted_transactions_that_cannot_be_read_or_rebuilt_fail_the_read_and_fence_nothing()
    {
        Append(3_000);
        PassTime();

        _disk.FailsRead = true;
        Assert.Equal(ReadStatus.Failed, Log.ReadAbortedTransactions(1_000, 1_010, onlyCached: false, out _));
        _disk.FailsRead = false;

        Assert.False(Log.IsOffline);
        AssertAllFound(_test);
    }

    [Fact]
    public void A_crash_during_a_rebuild_leaves_no_incomplete_index_for_the_next_start()
    {
        Append(6_000);
        Roll();
        List<TestDirectory> images = [];
        _test.Store.Close(clean: true);

        // As in a directory of Apache Kafka, no checksum would reveal it.
        Array.ForEach([.. IndexPaths(), .. Directory.GetFiles(_test.LogPath, "*" + SegmentName.ChecksumSuffix)], File.Delete);
        _test = Open(disk => disk.BeforeChange = () => images.Add(TestDirectory.CrashImageOf(_home.Path, inMemory: true)));
        _disk.BeforeChange = null;

        Assert.Contains(images, image => Directory.GetFiles(image.Path, "*.txnindex.*.deleted", SearchOption.AllDirectories).Length > 0);
        foreach (TestDirectory image in images)
        {
            using (image)
            using (TestLog test = TestLog.Open(image.Path, Config))
            {
                AssertAllFound(test);
            }
        }
    }

    [Fact]
    public void Compaction_removes_every_aborted_record_of_a_segment_with_many()
    {
        Append(20_000, keyed: true);
        Roll();
        PassTime();
        AbortedTransaction[] aborted = [.. Log.AbortedTransactions(0, 20_000)];
        Log.Config = Config with { IsCompacted = true };
        Log.UpdateHighWatermark(Log.LogEndOffset);

        Assert.True(_test.Store.CleanNext(new CleanerOptions(), _wallClockMs));

        Assert.Equal(
            Enumerable.Range(0, 20_000).Where(offset => offset % 2 == 0 && !IsAborted(offset)).Select(offset => (long)offset),
            Keyed.ReadAll(Log).Where(record => record is { Key: not null, Offset: < 20_000 }).Select(record => record.Offset));
        Assert.Equal(aborted, Log.AbortedTransactions(0, 20_000));
        Restart(clean: true);
        Assert.Equal(aborted, Log.AbortedTransactions(0, 20_000));
    }

    [Fact]
    public async Task Readers_find_everything_while_entries_are_written_and_released()
    {
        Append(100);
        Task writer = Task.Run(() =>
        {
            for (int round = 0; round < 30; round++)
            {
                Append(300);
                PassTime(1);
                if (round % 10 == 9) Roll();
            }
        });

        for (Random random = new(1); !writer.IsCompleted;) AssertAllFound(_test, random);
        await writer;
    }

    [Fact]
    public void The_checksum_in_a_recovery_state_also_covers_the_entries_that_have_left_memory()
    {
        Append(3_000);
        PassTime();
        Log.TruncateTo(2_000, _wallClockMs);

        TimeEntry[] entries = [.. Enumerable.Range(1, 1_999).Select(offset => new TimeEntry(TimeOf(offset), offset))];
        Assert.Equal(new(1_999, Crc32C.Compute(MemoryMarshal.AsBytes(entries.AsSpan()))), Log.Segments.Active.Indexes.Time.Prefix);
    }

    // Each even offset is a transaction, and the next offset its marker.
    private static bool IsAborted(long offset) => offset / 2 % 5 > 0;

    private static long TimeOf(long offset) => 1_000 + (offset * 10);

    private static void AssertAllFound(TestLog test, Random? random = null)
    {
        random ??= new(1);
        int end = (int)test.Log.LogEndOffset;
        Assert.Equal(Expected(0, end), Found(0, end));
        for (int probe = 0; probe < 30 && end > 0; probe++)
        {
            int offset = random.Next(end);
            int to = Math.Min(end, offset + random.Next(1, 700));
            Assert.Equal(offset, TestLog.ReadAll(test.Log, offset, end: offset + 1).Single().Offset);
            Assert.Equal(offset, test.Log.FindByTimestamp(TimeOf(offset) - 1)?.Offset);
            Assert.Equal(Expected(offset, to), Found(offset, to));
        }

        IEnumerable<AbortedTransaction> Found(int from, int to) =>
            test.Log.AbortedTransactions(from, to).Where(aborted => aborted.LastOffset < to);

        static IEnumerable<AbortedTransaction> Expected(int from, int to) => Enumerable.Range(from, to - from)
            .Where(offset => offset % 2 == 1 && IsAborted(offset))
            .Select(marker => new AbortedTransaction(7, marker - 1, marker, marker + 1));
    }

    private static void AssertEveryBatchIndexed(string path)
    {
        OffsetIndex expected = new(0);
        BatchCursor cursor = new(File.ReadAllBytes(path), 0);
        for (int relative = 0; cursor.MoveNext(); relative++)
        {
            if (relative > 0) expected.Append(relative, cursor.Position);
        }

        Assert.Equal(expected.ToBytes(), File.ReadAllBytes(Path.ChangeExtension(path, SegmentName.OffsetIndexSuffix)));
    }

    private void Append(int batches, bool keyed = false)
    {
        for (long offset = Log.LogEndOffset, end = offset + batches; offset < end; offset++)
        {
            int sequence = (int)offset / 2;
            RecordBatchOptions options = new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true };
            byte[] batch = offset % 2 == 1 ? Batches.Marker(commit: !IsAborted(offset), 7, 0, timestampMs: TimeOf(offset))
                : keyed ? Keyed.Batch(options, ($"{offset}", "value"))
                : Batches.Produced(7, 0, sequence, transactional: true, timestampMs: TimeOf(offset));
            Assert.Equal(ErrorCode.None, Log.AppendFromLeader(Batches.Assigned(batch, offset, 0), _wallClockMs).Error);
            Log.UpdateHighWatermark(offset + 1);
        }
    }

    private void Roll()
    {
        Log.Config = Config with { SegmentBytes = 100 };
        Append(1);
        Log.Config = Config;
    }

    private void PassTime(int seconds = 7)
    {
        for (int second = 0; second < seconds; second++)
        {
            _test.Store.Tick(_wallClockMs += 1_000);
            _test.WaitForLane();
        }
    }

    private void Restart(bool clean, Action? meanwhile = null)
    {
        _test.Store.Close(clean);
        meanwhile?.Invoke();
        _test = Open();
    }

    private string[] IndexPaths() => Directory.GetFiles(_test.LogPath, "*index");

    private TestLog Open(Action<FaultyFileStore>? prepare = null) => TestLog.Open(_home.Path, Config, path =>
    {
        _disk = new(path);
        prepare?.Invoke(_disk);
        return _disk;
    });
}
