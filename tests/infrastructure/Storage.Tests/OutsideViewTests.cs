using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What tools and copies find in the directory of a running broker.</summary>
public class OutsideViewTests
{
    [Fact]
    public void The_files_of_a_segment_that_is_written_end_where_its_data_ends()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { IndexIntervalBytes = 200 });
        long written = 0;
        for (int at = 0; at < 50; at++)
        {
            byte[] batch = Batches.At(1_000 + at, $"value-{at}");
            test.Append(batch);
            written += batch.Length;
            Assert.Equal(written, new FileInfo(PathOf(test, SegmentName.LogSuffix)).Length);
        }

        Assert.True(File.Exists(PathOf(test, SegmentName.OffsetIndexSuffix)));
        Assert.True(File.Exists(PathOf(test, SegmentName.TimeIndexSuffix)));
    }

    [Fact]
    public void The_indexes_of_a_segment_that_is_written_follow_its_data()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { IndexIntervalBytes = 200 });
        Fill(test, 0, 40);
        AssertIndexed(test, 40);
        Fill(test, 40, 60);
        AssertIndexed(test, 60);
        test.Log.TruncateTo(20, TestLog.WallClockMs);
        AssertIndexed(test, 20);
        Fill(test, 20, 50);
        AssertIndexed(test, 50);
    }

    [Fact]
    public void An_idle_log_writes_no_indexes()
    {
        FaultyFileStore? disk = null;
        using TestLog test = TestLog.Create(TestLog.Config(), path => disk = new FaultyFileStore(path));
        Fill(test, 0, 10);
        AssertIndexed(test, 10);
        int changes = 0;
        disk!.BeforeChange = () => Interlocked.Increment(ref changes);
        for (int tick = 0; tick < 3; tick++)
        {
            Settle(test);
        }

        Assert.Equal(0, changes);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(600, true)]
    public void The_index_files_of_a_log_without_pauses_grow_by_pages(int entries, bool grows)
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { IndexIntervalBytes = 1 });
        Fill(test, 0, 1);
        Settle(test);

        Fill(test, 1, entries);
        Settle(test, pauseMs: 0);

        Assert.Equal(grows, new FileInfo(PathOf(test, SegmentName.OffsetIndexSuffix)).Length > 0);
    }

    private static void Fill(TestLog test, int from, int to)
    {
        for (int at = from; at < to; at++)
        {
            test.Append(Batches.At(1_000 + at, $"value-{at}"));
        }
    }

    // The files hold what an index of the same data has, entry by entry.
    private static void AssertIndexed(TestLog test, int count)
    {
        Settle(test);
        byte[] log = File.ReadAllBytes(PathOf(test, SegmentName.LogSuffix));
        OffsetIndex? offsets = OffsetIndex.TryParse(0, File.ReadAllBytes(PathOf(test, SegmentName.OffsetIndexSuffix)), log.Length);
        TimeIndex? times = TimeIndex.TryParse(0, File.ReadAllBytes(PathOf(test, SegmentName.TimeIndexSuffix)), count);
        Assert.NotNull(offsets);
        Assert.NotNull(times);
        var cursor = new BatchCursor(log, 0);
        var expected = new List<IndexEntry>();
        int indexed = 0;
        while (cursor.MoveNext())
        {
            if (cursor.Position - indexed > test.Log.Config.IndexIntervalBytes)
            {
                expected.Add(new IndexEntry(cursor.Current.LastOffset, cursor.Position));
                indexed = cursor.Position;
            }
        }

        IEnumerable<IndexEntry> found = Enumerable.Range(0, count).Select(at => offsets.Lookup(at)).Distinct();
        Assert.Equal(expected, found.Where(entry => entry.LastOffset >= 0));
        Assert.Equal(expected.Count, times.Count);
    }

    private static void Settle(TestLog test, long pauseMs = 5_000)
    {
        test.Log.Tick(TestLog.WallClockMs + pauseMs, long.MaxValue);
        test.WaitForLane();
    }

    private static string PathOf(TestLog test, string suffix) => Path.Combine(test.LogPath, SegmentName.Of(0, suffix));
}
