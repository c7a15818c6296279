namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>A store charges for bytes and for requests, so read-ahead must not be evicted and downloaded again.</summary>
public sealed class ReadAheadTests
{
    private const int MiB = 1024 * 1024;

    private readonly TestDownloads _downloads = new();

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(1, 1, 10_000)]
    [InlineData(2, 1, 10_000)]
    [InlineData(4, 1, 2_000)]
    [InlineData(4, 4, 10_000)]
    [InlineData(6, 6, 10_000)]
    [InlineData(12, 12, 10_000)]
    [InlineData(12, 1, 10_000)]
    [InlineData(14, 14, 10_000)]
    [InlineData(24, 24, 10)]
    [InlineData(24, 1, 10_000)]
    [InlineData(32, 32, 10_000)]
    [InlineData(45, 32, 10)]
    [InlineData(64, 32, 10)]
    public async Task Each_byte_is_downloaded_about_once(int partitions, int partitionsPerFetch, int pauseMs)
    {
        TestCursor[] cursors = [.. Enumerable.Range(0, partitions).Select(_ => _downloads.NewCursor(batches: 1_500))];

        while (!cursors[0].IsAtEnd)
        {
            foreach (TestCursor[] fetch in cursors.Chunk(partitionsPerFetch)) await _downloads.FetchAsync(fetch);
            _downloads.Advance(pauseMs);
        }

        Assert.InRange((double)_downloads.DownloadedBytes / _downloads.FetchedBytes, 1, 1.05);
        Assert.InRange(_downloads.FetchedBytes / _downloads.Requests, MiB * 0.9, 2 * MiB);
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(1, 300_000)]
    [InlineData(1, 600_000)]
    [InlineData(1, 1_000_000)]
    [InlineData(1, 3_000_000)]
    [InlineData(12, 600_000)]
    [InlineData(32, 300_000)]
    [InlineData(32, 600_000)]
    [InlineData(32, 1_000_000)]
    [InlineData(32, 1_500_000)]
    [InlineData(16, 5_000_000)]
    public async Task Large_batches_are_downloaded_about_once(int partitions, int valueBytes)
    {
        TestDownloads downloads = new(valueBytes);
        TestCursor[] unread = [.. Enumerable.Range(0, partitions).Select(_ => downloads.NewCursor(valueBytes > 3_000_000 ? 3 : 21))];

        // Only the first partition of a fetch may exceed its limit, so consumers move it to the end.
        for (; unread.Length > 0; unread = [.. unread.Skip(1).Append(unread[0]).Where(static cursor => !cursor.IsAtEnd)])
        {
            await downloads.FetchAsync(unread);
        }

        Assert.InRange((double)downloads.DownloadedBytes / downloads.FetchedBytes, 1, 1.1);
    }

    [Fact]
    public async Task A_consumer_that_pauses_for_longer_than_downloads_are_kept_gets_no_read_ahead()
    {
        TestCursor cursor = await ReadAsync(fetches: 10);
        long unreadBytes = _downloads.DownloadedBytes - _downloads.FetchedBytes;

        for (int fetches = 0; fetches < 20; fetches++)
        {
            _downloads.Advance(60_000);
            await _downloads.FetchAsync(cursor);
        }

        Assert.InRange(_downloads.DownloadedBytes - _downloads.FetchedBytes - unreadBytes, 0, MiB);
    }

    [Fact]
    public async Task A_search_through_thousands_of_segments_keeps_only_the_latest_indexes()
    {
        for (ulong segment = 0; segment < 2_000; segment++) await _downloads.ReadIndexAsync(segment);

        await _downloads.ReadIndexAsync(1_900);
        Assert.Equal(2_000, _downloads.Requests);
        await _downloads.ReadIndexAsync(1_000);
        Assert.Equal(2_001, _downloads.Requests);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(20)]
    [InlineData(32)]
    public async Task The_next_fetch_of_a_consumer_is_downloaded_before_it_is_requested(int partitions)
    {
        TestCursor[] cursors = [.. Enumerable.Range(0, partitions).Select(_ => _downloads.NewCursor())];
        for (int fetches = 0; fetches < 5; fetches++) await _downloads.FetchAsync(cursors);

        for (int fetches = 0; fetches < 10; fetches++) Assert.False(await _downloads.FetchAsync(cursors));
    }

    [Fact]
    public async Task Readers_that_jump_get_no_read_ahead_and_take_none_from_one_that_continues()
    {
        for (int jumps = 0; jumps < 50; jumps++) await _downloads.FetchAsync(_downloads.NewCursor());
        long unreadBytes = _downloads.DownloadedBytes - _downloads.FetchedBytes;
        Assert.InRange(unreadBytes, 0, 2 * MiB);

        await ReadAsync(fetches: 8);

        Assert.InRange(_downloads.DownloadedBytes - _downloads.FetchedBytes - unreadBytes, 16 * MiB, 19 * MiB);
    }

    [Fact]
    public async Task Read_ahead_whose_reader_has_left_is_reused_before_more_memory_is_taken()
    {
        for (int readers = 0; readers < 4; readers++) await ReadAsync(fetches: 50);

        Assert.InRange(_downloads.BufferBytes, 16 * MiB, 44 * MiB);
    }

    [Fact]
    public async Task Two_readers_of_one_segment_share_its_downloads()
    {
        TestCursor first = _downloads.NewCursor(), second = new(first.Segment);

        while (!first.IsAtEnd)
        {
            await _downloads.FetchAsync(first);
            await _downloads.FetchAsync(second);
        }

        Assert.InRange((double)_downloads.DownloadedBytes / first.Segment.SizeBytes, 1, 1.01);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(11)]
    public async Task A_fetch_that_is_repeated_does_not_wait_for_the_store(int fetchesBefore)
    {
        TestCursor cursor = await ReadAsync(fetchesBefore);
        TestCursor retry = new(cursor.Segment) { Offset = cursor.Offset };
        await _downloads.FetchAsync(cursor);

        Assert.False(await _downloads.FetchAsync(retry));
    }

    private async Task<TestCursor> ReadAsync(int fetches)
    {
        TestCursor cursor = _downloads.NewCursor();
        for (int done = 0; done < fetches; done++) await _downloads.FetchAsync(cursor);
        return cursor;
    }
}
