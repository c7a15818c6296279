using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using static KafkaCompatBroker.Storage.Tests.DamagedLogs;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Years of compaction leave gaps of more offsets than a segment can span.</summary>
public sealed class WideGapTests : IDisposable
{
    private const long Billion = 1_000_000_000;

    // Modulo 2^32, the first segment would end in the middle of its batches.
    private const long Later = (2L << 32) + (Billion / 2);

    private static readonly LogConfig Config = TestLog.Config() with { IsCompacted = true, IndexIntervalBytes = 1 };
    private static readonly long[] Offsets = [0, 1, Billion / 4, Billion, 2 * Billion, Later, Later + 1, 2 * Later, 3 * Later];

    private readonly TestDirectory _home = new();

    public void Dispose() => _home.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_record_is_served_after_restarts(bool isClean)
    {
        Write(Offsets);
        for (int start = 0; start < 2; start++)
        {
            using TestLog test = TestLog.Open(_home.Path, Config);
            test.Log.Damage.FindMissing(CancellationToken.None);
            AssertWhole(test.Log);
            test.Store.Close(isClean);
        }
    }

    [Fact]
    public void The_end_of_the_log_does_not_fall_when_its_last_segment_is_empty()
    {
        Write(Offsets[..6]);
        File.WriteAllBytes(FilesOf(_home.Path, "*.log")[^1], []);
        File.Delete(Path.Combine(_home.Path, ".kafka_cleanshutdown"));

        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(Later, test.Log.LogEndOffset);
    }

    // These are the index files, with their checksums, that release 0.8.0 rebuilt from the batches that it took for intact.
    [Fact]
    public void Indexes_that_end_early_hide_no_record_and_no_timestamp()
    {
        Write([.. Offsets[..3], Later]);
        string[] indexes = [.. FilesOf(_home.Path, $"{0:d20}.*").Where(static path => Path.GetExtension(path) != ".log")];
        byte[][] contents = Array.ConvertAll(indexes, File.ReadAllBytes);
        Directory.Delete(_home.Path, recursive: true);
        Directory.CreateDirectory(_home.Path);
        Write(Offsets);
        foreach ((string path, byte[] content) in indexes.Zip(contents)) File.WriteAllBytes(path, content);

        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(2 * Billion, test.Log.FindByTimestamp(TimestampOf(2 * Billion))?.Offset);
        Assert.Equal(TimestampOf(2 * Billion), test.Log.Tier.TimestampOf(test.Log.Tier.SegmentsFrom(0)[0]));
        AssertWhole(test.Log);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 3)]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    public void Lost_segments_are_reported_and_repaired(int first, int count)
    {
        Write(Offsets);
        long[] baseOffsets = SegmentName.OffsetsIn([.. FilesOf(_home.Path, "*").Select(static path => Path.GetFileName(path))], ".log");
        foreach (long lost in baseOffsets[first..(first + count)]) Array.ForEach(FilesOf(_home.Path, $"{lost:d20}.*"), File.Delete);
        using (TestLog test = TestLog.Open(_home.Path, Config))
        {
            DamagedRange range = Assert.Single(test.Log.Damage.Ranges);
            Assert.Equal((baseOffsets[first], baseOffsets[first + count]), (range.FirstOffset, range.NextOffset));
            Repair(test.Log);
            AssertWhole(test.Log);
            test.Store.Close(clean: true);
        }

        using TestLog again = TestLog.Open(_home.Path, Config);
        AssertWhole(again.Log);
    }

    [Fact]
    public void A_base_offset_that_is_damaged_into_the_gap_is_damage()
    {
        Write(Offsets);
        Flip(_home.Path, 2 * Billion, byteInBatch: 3, mask: 1);
        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(ReadStatus.Corrupt, test.Log.Read(2 * Billion, 1, long.MaxValue, atLeastOneBatch: true).Status);
        Repair(test.Log);
        AssertWhole(test.Log);
    }

    // Otherwise the repair of another replica would give the gap up one offset at a time.
    [Fact]
    public void A_read_in_a_gap_learns_where_the_damage_behind_it_ends()
    {
        Write(Offsets);
        Flip(_home.Path, Later, RecordBatchLayout.Records, mask: 1);
        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(ReadStatus.Corrupt, test.Log.Read(3 * Billion, 1, long.MaxValue, atLeastOneBatch: true).Status);
        Assert.Equal(Later + 1, test.Log.Damage.Skip(3 * Billion));
        Assert.Equal(Billion, test.Log.Damage.Skip(Billion));
    }

    private static long TimestampOf(long offset) => 1_000 + Array.IndexOf(Offsets, offset);

    private static byte[] BatchAt(long offset) => Batches.Assigned(Keyed.At(TimestampOf(offset), $"{offset}", "v"), offset, leaderEpoch: 0);

    private static void AssertWhole(PartitionLog log)
    {
        Assert.Equal(Offsets, Keyed.ReadAll(log).Select(static record => record.Offset));
        Assert.All(Offsets, offset => Assert.Equal(offset, Keyed.ReadAll(log, offset)[0].Offset));
        Assert.Empty(log.Damage.Ranges);
    }

    private static void Repair(PartitionLog log)
    {
        for (int round = 0; log.Damage.BeginRepair(0, TestLog.WallClockMs) is { } repair; round++)
        {
            using (repair)
            {
                Assert.InRange(round, 0, Offsets.Length);
                foreach (long offset in Offsets.Where(at => repair.Ranges.Any(range => range.FirstOffset <= at && at < range.NextOffset)))
                {
                    repair.Add(BatchAt(offset));
                }

                _ = repair.TryCommit();
            }
        }
    }

    private void Write(long[] offsets)
    {
        using TestLog test = TestLog.Open(_home.Path, Config);
        Assert.All(offsets, offset => Assert.Equal(ErrorCode.None, test.Log.AppendFromLeader(BatchAt(offset), TestLog.WallClockMs).Error));
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
        test.Store.Close(clean: true);
    }
}
