using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Compaction of logs that are larger than its write buffer.</summary>
public class CompactedWriteTests
{
    private const int Count = 6_000;

    private static readonly LogConfig Config = TestLog.Config() with { IsCompacted = true, IsDeleted = false };

    [Fact]
    public void Batches_of_one_record_are_written_in_large_pieces()
    {
        FaultyFileStore? files = null;
        using TestLog test = TestLog.Create(Config, path => files = new FaultyFileStore(path));
        Fill(test, static at => Keyed.At(at, $"key-{at}", "value"));
        int writes = 0;
        files!.BeforeWrite = path => writes += path.EndsWith(SegmentName.CleanedSuffix, StringComparison.Ordinal) ? 1 : 0;

        Assert.True(Clean(test));
        Assert.InRange(writes, 2, 10);
        Assert.Equal(Count + 1, Keyed.ReadAll(test.Log).Count);
    }

    [Fact]
    public void The_segment_and_its_indexes_are_those_that_appending_the_kept_batches_would_give()
    {
        static bool Stays(int at) => at % 3 != 0 || at == Count - 3;
        static byte[] Batch(int at) =>
            Keyed.At(at * 7 % 5_000, at % 3 == 0 ? "replaced" : $"key-{at}", new string('x', at % 1_000 is 500 or 502 ? at * 50 : at % 40));

        using TestLog test = TestLog.Create(Config), expected = TestLog.Create(Config);
        Fill(test, Batch);
        Assert.True(Clean(test));
        foreach (int at in Enumerable.Range(0, Count).Where(Stays))
        {
            expected.Log.AppendFromLeader(Batches.Assigned(Batch(at), at, 0), TestLog.WallClockMs);
        }

        Roll(expected);
        test.Store.Close(clean: true);
        expected.Store.Close(clean: true);

        Assert.All((string[])[SegmentName.LogSuffix, SegmentName.OffsetIndexSuffix, SegmentName.TimeIndexSuffix], suffix =>
            Assert.Equal(FirstFile(expected, suffix), FirstFile(test, suffix)));
    }

    [Fact]
    public void A_disk_that_is_full_at_any_write_leaves_the_old_segment()
    {
        for (int failing = 1; ; failing++)
        {
            FaultyFileStore? files = null;
            using TestLog test = TestLog.Create(Config, path => files = new FaultyFileStore(path));
            Fill(test, static at => Keyed.At(at, $"key-{at / 2}", "value"));
            int writes = 0;
            files!.BeforeWrite = path =>
            {
                if (++writes == failing) throw new DiskFullException(path);
            };

            bool isCleaned = Clean(test);
            Assert.Equal((writes < failing, isCleaned ? Count / 2 : Count), (isCleaned, Keyed.ReadAll(test.Log).Count - 1));
            Assert.Empty(Directory.GetFiles(test.LogPath, "*.cleaned"));
            if (!isCleaned) continue;
            Assert.True(writes >= 2);
            return;
        }
    }

    private static byte[] FirstFile(TestLog test, string suffix) => File.ReadAllBytes(Path.Combine(test.LogPath, $"{0:D20}{suffix}"));

    private static void Fill(TestLog test, Func<int, byte[]> batch)
    {
        for (int at = 0; at < Count; at++) test.Append(batch(at));
        Roll(test);
    }

    private static void Roll(TestLog test)
    {
        test.Log.Config = Config with { SegmentBytes = 1_000 };
        test.Append(Keyed.Batch("active", "value"));
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
    }

    private static bool Clean(TestLog test) => test.Store.CleanNext(new CleanerOptions(), TestLog.WallClockMs);
}
