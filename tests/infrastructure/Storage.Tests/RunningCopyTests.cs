using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>
/// A program copies the files of a running node one by one, while the node writes, compacts and deletes. The log that opens from that copy
/// either gives a consumer what the original gives it, or knows which offsets it lacks, so that a repair gets them or names them as lost.
/// </summary>
[Trait("Group", "Slow")]
public class RunningCopyTests
{
    private const int Seeds = 60;

    private static readonly LogConfig Table = TestLog.Config() with
    {
        SegmentBytes = 900,
        IndexIntervalBytes = 200,
        FileDeleteDelayMs = 0,
        IsCompacted = true,
        IsDeleted = false,
        MinCleanableDirtyRatio = 0,
        DeleteRetentionMs = RunningNode.DeleteRetentionMs,
    };

    private static readonly LogConfig Stream = Table with { IsCompacted = false, IsDeleted = true, RetentionBytes = 4_000 };

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void A_copy_serves_what_its_original_does_or_knows_its_damage(bool isCompacted, bool isCopiedAgain)
    {
        int intact = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            LogConfig config = isCompacted ? Table : Stream;
            using RunningNode original = new(config with { IndexIntervalBytes = seed % 4 < 2 ? 200 : 4096 }, seed);
            using TestDirectory copy = TestDirectory.InMemory();
            original.WorkUntilTombstonesExpire();
            original.CopyTo(copy.Path, busyPercent: 1 << original.Random.Next(4));
            if (isCopiedAgain)
            {
                // Like rsync without --delete, the last pass leaves the files that the original has deleted since.
                original.WorkUntilTombstonesExpire();
                original.Stop(isClean: true);
                original.CopyTo(copy.Path, busyPercent: 0);
                original.Start();
            }

            // What the first start has found must outlast a kill.
            // It may have older metadata, in which the topic is not compacted, and no mark of gaps if the first round came later.
            if (seed % 2 == 0)
            {
                File.Delete(Path.Combine(copy.Path, $"{TestLog.Partition}", LogMark.Gaps));
                TestLog.Open(copy.Path, Stream with { RetentionBytes = -1 }).Kill();
            }

            using TestLog opened = TestLog.Open(copy.Path, original.Config);
            opened.Log.Damage.FindMissing(CancellationToken.None);
            original.CheckThatNothingIsMissedIn(opened);
            if (opened.Log.Damage.IsKnown) continue;

            intact++;
            original.CheckRecordsOf(opened);
            if (isCompacted) original.CheckKeysAfterCompactionOf(opened);
        }

        Assert.InRange(intact, isCopiedAgain ? Seeds : Seeds / 5, Seeds);
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "")]
    [InlineData(true, "another index interval")]
    [InlineData(true, "segments of Apache Kafka")]
    public void A_copy_whose_files_did_not_change_meanwhile_has_no_damage(bool isCompacted, string circumstance)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            using RunningNode original = new(isCompacted ? Table : Stream, seed);
            using TestDirectory copy = TestDirectory.InMemory();
            original.WorkUntilTombstonesExpire();
            original.CopyTo(copy.Path, busyPercent: 0);
            if (circumstance == "segments of Apache Kafka") Array.ForEach(FilesIn(copy, "*.deleted"), File.Delete);

            using TestLog opened = TestLog.Open(
                copy.Path, circumstance == "another index interval" ? Table with { IndexIntervalBytes = 50 } : original.Config);

            Assert.False(opened.Log.Damage.IsKnown, $"seed {seed}");
            Assert.Empty(FilesIn(copy, "*.cut"));
            Assert.Equal(Keyed.ReadAll(original.Log, original.Log.LogStartOffset), Keyed.ReadAll(opened.Log, original.Log.LogStartOffset));
        }
    }

    [Fact]
    public void Aborts_are_found_in_segments_whose_other_files_retention_took_during_the_copy()
    {
        using RunningNode original = new(Stream, seed: 0);
        using TestDirectory copy = TestDirectory.InMemory();
        original.WorkUntilTombstonesExpire();
        original.CopyTo(copy.Path, busyPercent: 0);
        foreach (string index in FilesIn(copy, "*.txnindex"))
        {
            File.Delete(index);
            File.Delete(Path.ChangeExtension(index, SegmentName.ChecksumSuffix));
        }

        using TestLog opened = TestLog.Open(copy.Path, Stream);

        original.CheckRecordsOf(opened);
    }

    [Fact]
    public void An_old_segment_with_the_other_files_of_its_replacement_takes_the_place_of_no_other()
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            using RunningNode original = new(Table with { IndexIntervalBytes = 4096 }, seed);
            using TestDirectory copy = TestDirectory.InMemory();
            original.WorkUntilTombstonesExpire();
            original.CopyTo(copy.Path, busyPercent: 0);
            original.Work();
            original.Work();
            foreach (string path in FilesIn(copy, "0*").Where(static path => Path.GetExtension(path) is not (".log" or ".snapshot")))
            {
                string later = Path.Combine(original.Path, Path.GetRelativePath(copy.Path, path));
                if (File.Exists(later)) File.Copy(later, path, overwrite: true);
            }

            using TestLog opened = TestLog.Open(copy.Path, original.Config);

            original.CheckThatNothingIsMissedIn(opened);
        }
    }

    [Fact]
    public void Aborts_are_found_in_an_old_segment_that_ends_like_its_replacement_without_them()
    {
        using TestLog original = TestLog.Create(Table);
        original.Store.BeginRun(brokerEpoch: 1);
        original.Append(Keyed.Batch(new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true }, ("a", "b")));
        original.Append(Batches.Marker(commit: false, producerId: 1, epoch: 0), origin: AppendOrigin.Coordinator);
        original.Append(Keyed.Batch("last", "kept"));
        original.Append(Keyed.Batch("filler", new string('x', Table.SegmentBytes - 100)));
        original.Log.Flush();
        TestLog.Tick(original.Store, TestLog.WallClockMs + RunningNode.DeleteRetentionMs);
        using TestDirectory copy = TestDirectory.CrashImageOf(original.Path);

        // The checksums and the offset index are those of a replacement that has only the last record.
        LocalFileStore files = new(copy.Path);
        using (Segment first = new(files, Path.Combine(copy.Path, $"{TestLog.Partition}"), 0, Table, TestLog.WallClockMs, jitterMs: 0))
        {
            (IndexChecksums.Read(files, first) with { Transactions = 0, OffsetCount = 3 }).Write(SyncedWrites.Direct(files), first);
            File.WriteAllBytes(first.PathOf(SegmentName.OffsetIndexSuffix), [0, 0, 0, 2, 0, 0, 0, 5]);
        }

        using TestLog opened = TestLog.Open(copy.Path, Table);

        Assert.Equal(1, Assert.Single(opened.Log.AbortedTransactions(0, long.MaxValue)).ProducerId);
    }

    [Fact]
    public void A_flipped_bit_in_the_last_base_offset_of_a_segment_replaces_no_later_segment()
    {
        using RunningNode original = new(Table, seed: 0);
        using TestDirectory copy = TestDirectory.InMemory();
        original.WorkUntilTombstonesExpire();
        original.CopyTo(copy.Path, busyPercent: 0);
        string first = FilesIn(copy, "*.log").First(static path => new FileInfo(path).Length > 0);
        byte[] bytes = File.ReadAllBytes(first);
        int last = 0;
        for (BatchCursor cursor = new(bytes, 0); cursor.MoveNext();) last = cursor.Position;
        bytes[last + 5] ^= 1;
        File.WriteAllBytes(first, bytes);
        File.Delete(Path.ChangeExtension(first, SegmentName.OffsetIndexSuffix));

        using TestLog opened = TestLog.Open(copy.Path, Table);

        Assert.Equal((original.Log.LogEndOffset, true), (opened.Log.LogEndOffset, opened.Log.Damage.IsKnown));
        Assert.Empty(FilesIn(copy, "*.cut"));
    }

    [Theory]
    [InlineData("no restart")]
    [InlineData("a kill")]
    [InlineData("a shutdown")]
    public void A_copy_whose_first_start_found_the_disk_full_is_checked_when_there_is_room(string interruption)
    {
        int postponed = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            using RunningNode original = new(Table, seed);
            using TestDirectory copy = TestDirectory.InMemory();
            original.WorkUntilTombstonesExpire();
            original.CopyTo(copy.Path, busyPercent: 8);
            FaultyFileStore disk = new(copy.Path);
            LogStore store = LogStore.Open(new() { Directories = [copy.Path] }, new TestLog.FixedTime(), NullLogger.Instance, _ => disk);
            disk.IsFull = true;
            store.Load(static _ => Table);
            postponed += store.Find(TestLog.Partition) is null ? 1 : 0;
            disk.IsFull = false;
            store.BeginRun(brokerEpoch: 2);
            if (interruption == "no restart") store.GetOrCreate(TestLog.Partition, TestLog.TopicId, Table);
            store.Close(clean: interruption == "a shutdown");

            // Without a restart, only the first run can have checked the log.
            if (interruption == "no restart") File.Delete(Path.Combine(copy.Path, RunRecord.FileName));
            using (TestLog opened = TestLog.Open(copy.Path, Table))
            {
                opened.Log.Damage.FindMissing(CancellationToken.None);
                original.CheckThatNothingIsMissedIn(opened);
                if (!opened.Log.Damage.IsKnown) original.CheckRecordsOf(opened);
                opened.Store.BeginRun(brokerEpoch: 3);
            }

            using TestLog later = TestLog.Open(copy.Path, Table);
            Assert.False(later.Store.Directories[0].IsCopyOfRunningNode);
        }

        Assert.NotEqual(0, postponed);
    }

    [Fact]
    public void A_node_that_was_only_killed_is_no_copy_and_keeps_the_progress_of_its_cleaner()
    {
        using RunningNode original = new(Table, seed: 0);
        original.WorkUntilTombstonesExpire();
        long cleanedUpTo = original.Log.CleanedUpTo;
        original.Stop(isClean: false);

        using TestLog opened = TestLog.Open(original.Path, Table);

        Assert.Equal(cleanedUpTo, opened.Log.CleanedUpTo);
        Assert.False(opened.Store.Directories[0].IsCopyOfRunningNode);
    }

    private static string[] FilesIn(TestDirectory copy, string pattern) =>
        [.. Directory.GetFiles(copy.Path, pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
}
