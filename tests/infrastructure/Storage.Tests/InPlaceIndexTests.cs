using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The indexes of a full segment are searched in their files.</summary>
public sealed class InPlaceIndexTests : IDisposable
{
    // More than two blocks of each index.
    private const int BatchCount = 1_300;

    private readonly TestLog _test;
    private readonly Segment _full;
    private readonly SegmentIndexes _arrays;
    private FaultyFileStore _disk = null!;

    public InPlaceIndexTests()
    {
        LogConfig config = TestLog.Config() with { IndexIntervalBytes = 1 };
        _test = TestLog.Create(config, path => _disk = new FaultyFileStore(path));
        for (int at = 0; at < BatchCount; at++) _test.Append(Batches.At(1_000 + (at * 10), "a", "b"));
        _test.Log.Config = config with { SegmentBytes = 100 };
        _test.Append(Batches.At(100_000, "next"));
        _test.Log.Flush();
        _full = _test.Log.Segments.All[0];
        _arrays = _full.Indexes;
        _test.Log.Tick(TestLog.WallClockMs, idleMs: long.MaxValue);
        _test.Log.Tick(TestLog.WallClockMs, idleMs: long.MaxValue);
    }

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Every_search_finds_the_same_entry_as_in_memory_and_no_file_is_loaded()
    {
        _disk.ReadWhole.Clear();
        IIndexSearch files = Assert.IsType<InPlaceIndexes>(_full.IndexSearch);

        Assert.Equal((_arrays.OffsetEntryCount, _arrays.TimeEntryCount), (files.OffsetEntryCount, files.TimeEntryCount));
        Assert.Equal(_arrays.LastTime, files.LastTime);
        for (int at = -1; at <= (2 * BatchCount) + 1; at++)
        {
            int position = at * _full.SizeBytes / (2 * BatchCount);
            Assert.Equal(_arrays.AtOrBelowOffset(at), files.AtOrBelowOffset(at));
            Assert.Equal(_arrays.AtOrBelowTime(1_000 + (at * 5)), files.AtOrBelowTime(1_000 + (at * 5)));
            Assert.Equal(_arrays.AtOrBelowPosition(position), files.AtOrBelowPosition(position));
            Assert.Equal(_arrays.AtOrAbovePosition(position), files.AtOrAbovePosition(position));
        }

        Assert.All(_disk.ReadWhole, path => Assert.EndsWith(SegmentName.ChecksumSuffix, path));
    }

    [Fact]
    public void A_search_that_may_not_wait_does_not_read_the_device()
    {
        IIndexSearch files = _full.IndexSearch;
        int deviceReads = 0;
        _disk.DuringDeviceRead = () => deviceReads++;

        Assert.Null(files.CachedAtOrBelowOffset(1_500));
        Assert.InRange(files.AtOrBelowPosition(50_000).Position, 0, 50_000);
        Assert.InRange(files.AtOrAbovePosition(50_000)!.Value.Position, 50_000, _full.SizeBytes);
        Assert.Equal(0, deviceReads);
        Assert.Equal(_arrays.AtOrBelowOffset(1_500), files.AtOrBelowOffset(1_500));
    }

    [Fact]
    public void An_index_that_cannot_be_read_gives_an_earlier_entry()
    {
        IIndexSearch files = _full.IndexSearch;
        _disk.FailsRead = true;

        IndexEntry entry = files.AtOrBelowOffset(1_500);
        Assert.InRange(entry.LastOffset, 1_000, 1_500);
        Assert.Equal(_arrays.AtOrBelowOffset(entry.LastOffset), entry);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20_000)]
    public void Records_are_found_after_open_index_files_were_truncated_or_overwritten(int noiseBytes)
    {
        Assert.Equal(750, _test.Log.FindByTimestamp(4_750)!.Value.Offset);
        byte[] noise = new byte[noiseBytes];
        new Random(1).NextBytes(noise);
        foreach (string kind in (string[])[SegmentName.OffsetIndexSuffix, SegmentName.TimeIndexSuffix])
        {
            using FileStream file = new(_full.PathOf(kind), FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            file.Write(noise);
        }

        Assert.Equal(750, _test.Log.FindByTimestamp(4_750)!.Value.Offset);
        Assert.Equal(1_501, TestLog.ReadAll(_test.Log, 1_501)[0].Offset);
    }

    [Fact]
    public void A_truncation_rewrites_the_files_while_a_reader_still_has_their_search()
    {
        IIndexSearch stale = _full.IndexSearch;
        _ = stale.AtOrBelowOffset(2_400);
        _test.Log.TruncateTo(100, TestLog.WallClockMs);
        _test.Append(Batches.At(200_000, "later"));
        _test.Log.Flush();

        Assert.InRange(new FileInfo(_full.PathOf(SegmentName.OffsetIndexSuffix)).Length, 1, 400);
        Assert.InRange(stale.AtOrBelowOffset(2_400).LastOffset, 2_000, 2_400);
        Assert.Equal([(99, "b"), (100, "later")], TestLog.ReadAll(_test.Log, 99));
    }

    [Fact]
    public void An_idle_segment_keeps_nothing_of_its_indexes()
    {
        _ = TestLog.ReadBytes(_test.Log, 1_500, 100);
        _test.Log.Tick(TestLog.WallClockMs, idleMs: 10);
        Assert.IsType<InPlaceIndexes>(_full.ReadyIndexSearch);
        _test.Log.Tick(TestLog.WallClockMs + 10, idleMs: 10);
        Assert.Null(_full.ReadyIndexSearch);
    }
}
