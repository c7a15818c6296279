using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Scrubbing;
using KafkaCompatBroker.Storage.Segments;
using static KafkaCompatBroker.Storage.Tests.DamagedLogs;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Reads, the scrub and the offline check find damage and name its offsets.</summary>
public class DamageDetectionTests
{
    private const int RecordCount = 60;
    private const int InValue = RecordBatchLayout.Records + 8;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 1_000, IndexIntervalBytes = 200 };

    [Fact]
    [Trait("Group", "Slow")]
    public void No_flipped_bit_in_an_old_segment_reaches_a_reader()
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path);
        (string path, int position) = Locate(home.Path, 5);
        byte[] original = File.ReadAllBytes(path);
        using TestDirectory damaged = TestDirectory.CrashImageOf(home.Path, inMemory: true);
        for (int bit = 0; bit < Batches.Of("value-5").Length * 8; bit++)
        {
            byte[] bytes = [.. original];
            bytes[position + (bit / 8)] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(FilesOf(damaged.Path, "*.log")[0], bytes);
            using TestLog test = TestLog.Open(damaged.Path, Config);

            Assert.Equal(original[..position], TestLog.ReadBytes(test.Log, 0, 10_000));
            Assert.Equal(ReadStatus.Corrupt, test.Log.Read(5, 10_000, long.MaxValue, atLeastOneBatch: true).Status);
            Assert.Equal([(5, 6)], Offsets(test.Log.Damage.Ranges));
            Assert.Equal([TestLog.Partition], test.Store.Directories[0].Damaged.Take());
        }
    }

    [Fact]
    public void A_damaged_base_offset_is_found_whether_or_not_the_index_points_to_its_batch()
    {
        for (int offset = 4; offset < 8; offset++)
        {
            using TestLog test = TestLog.Create(Config);
            Fill(test);
            Flip(test.Path, offset, sizeof(long) - 1, 4);
            for (int attempt = 0; attempt < 3; attempt++)
            {
                test.Log.Damage.NoteServed(replicaId: 2, offset, TestLog.WallClockMs + (attempt * 1_000));
            }

            Assert.Equal(ReadStatus.Corrupt, test.Log.Read(offset, 1, long.MaxValue, atLeastOneBatch: true).Status);
        }
    }

    [Fact]
    public void A_reader_that_must_not_block_leaves_the_search_for_damage_to_another()
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path);
        using TestLog test = TestLog.Open(home.Path, Config);
        TestLog.ReadBytes(test.Log, 0, 1);
        Flip(home.Path, 5, InValue, 1);
        Assert.Equal(ReadStatus.Cold, test.Log.Read(5, 1, long.MaxValue, atLeastOneBatch: true, false, true).Status);
        Assert.False(test.Log.Damage.IsKnown);
    }

    [Fact]
    public void Fresh_bytes_are_checked_only_when_a_follower_keeps_fetching_them()
    {
        using TestLog test = TestLog.Create(Config);
        Fill(test);
        Flip(test.Path, 5, InValue, 1);
        for (int attempt = 0; attempt < 3; attempt++)
        {
            Assert.NotEmpty(TestLog.ReadBytes(test.Log, 4, 10_000));
            Assert.False(test.Log.Damage.IsKnown);
            test.Log.Damage.NoteServed(replicaId: 2, 4, TestLog.WallClockMs + (attempt * 1_000));
            test.Log.Damage.NoteServed(replicaId: 3, 50 + attempt, TestLog.WallClockMs + (attempt * 1_000));
        }

        Assert.Equal(Batches.Of("value-4").Length, TestLog.ReadBytes(test.Log, 4, 10_000).Length);
        Assert.Equal([(5, 6)], Offsets(test.Log.Damage.Ranges));
    }

    [Fact]
    public void Bytes_that_are_read_all_the_time_are_checked_again_when_they_are_no_longer_fresh()
    {
        using TestLog test = TestLog.Create(Config);
        Fill(test);
        Flip(test.Path, 5, InValue, 1);
        test.Log.Tick(TestLog.WallClockMs, idleMs: 60_000);
        TestLog.ReadBytes(test.Log, 0, 1);
        test.Log.Tick(TestLog.WallClockMs + VerifiedBytes.PeriodMs, idleMs: 60_000);
        Assert.Equal(ReadStatus.Corrupt, test.Log.Read(5, 1, long.MaxValue, atLeastOneBatch: true).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Fresh_bytes_are_checked_after_a_read_before_them_has_missed_the_page_cache(bool onlyCached)
    {
        using var home = new TestDirectory();
        FaultyFileStore files = new(home.Path);
        using TestLog test = TestLog.Open(home.Path, Config, _ => files);
        Fill(test);
        Flip(home.Path, 9, InValue, 1);

        files.DuringDeviceRead = () => { };
        test.Log.Read(0, 1, long.MaxValue, atLeastOneBatch: true, isToSend: true, onlyCached).Lease.Dispose();
        files.DuringDeviceRead = null;
        Assert.Equal(ReadStatus.Corrupt, test.Log.Read(9, 1, long.MaxValue, atLeastOneBatch: true).Status);
    }

    [Fact]
    public void A_bad_sector_costs_the_batches_that_touch_it()
    {
        byte[] batch = Batches.Sized(930);
        byte[] file = [.. Enumerable.Range(0, 20).SelectMany(offset => Batches.Assigned(batch, offset, 0))];
        var reader = new BadSectorReader((position, destination) =>
        {
            if (position < 8192 && position + destination.Length > 4096) throw new IOException("Input/output error", 5);
            file.AsSpan(position, destination.Length).CopyTo(destination);
            return destination.Length;
        });
        using var scanner = new BatchScanner(reader.ReadInto, file.Length, 0, 20);
        DamagedRange[] damage = scanner.ScanPastDamage((in RecordBatchView _, int _) => { });
        Assert.Equal([(4096 / batch.Length, (8191 / batch.Length) + 1)], Offsets(damage));
        Assert.True(reader.HasBadSectors);
    }

    [Fact]
    public void The_scrub_reads_every_closed_segment_and_reports_damage()
    {
        using TestLog test = TestLog.Create(Config);
        Fill(test);
        Flip(test.Path, 20, InValue, 1);
        using var scrub = new DirectoryScrub(test.Store, test.Store.Directories[0], new(PeriodMs: 1, long.MaxValue), TimeProvider.System);
        AwaitPass(scrub);

        Assert.Equal([(20, 21)], Offsets(test.Log.Damage.Ranges));
        Assert.Equal([TestLog.Partition], test.Store.Directories[0].Damaged.Take());
    }

    [Fact]
    public void The_scrub_continues_where_the_last_run_stopped_and_then_waits_for_its_period()
    {
        using TestLog test = TestLog.Create(Config);
        Fill(test);
        string[] segments = FilesOf(test.Path, "*.log");
        File.WriteAllText(Path.Combine(test.Path, ".kafka_scrub"), $"0\n{TestLog.WallClockMs}\n0\ntopic-0\n1\n");
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(TestLog.WallClockMs));
        using (var scrub = new DirectoryScrub(test.Store, test.Store.Directories[0], new(PeriodMs: 3_600_000, long.MaxValue), time))
        {
            time.Advance(TimeSpan.FromMinutes(10));
            AwaitPass(scrub);
            Assert.Equal(segments[1..^1].Sum(path => new FileInfo(path).Length), scrub.BytesRead);
        }

        using var next = new DirectoryScrub(test.Store, test.Store.Directories[0], new(PeriodMs: 3_600_000, long.MaxValue), time);
        time.Advance(TimeSpan.FromMinutes(10));
        AwaitPass(next);
        Assert.Equal(0, next.BytesRead);
    }

    [Theory]
    [InlineData(1L << 20, 1, 1_000)]
    [InlineData(4_000L << 20, 1, 250)]
    [InlineData(1L << 40, 1, 125)]
    [InlineData(1L << 40, 100, 1_000)]
    public void The_scrub_spreads_its_reads_over_the_period_within_its_limit_and_yields_to_a_busy_disk(
        long directoryBytes, int readMs, int readAndPauseMs)
    {
        double rate = ScrubPace.BytesPerSecond(new(PeriodMs: 1_000_000, BytesPerSecondMax: 8 << 20), directoryBytes);
        TimeSpan pause = ScrubPace.PauseAfter(1 << 20, TimeSpan.FromMilliseconds(readMs), rate);
        Assert.Equal(readAndPauseMs, readMs + pause.TotalMilliseconds, 0.1);
    }

    [Fact]
    public void The_offline_check_distinguishes_damage_from_an_unfinished_write()
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path);
        Flip(home.Path, 20, RecordBatchLayout.Length + 3, 4);
        File.AppendAllBytes(FilesOf(home.Path, "*.log")[^1], Batches.Assigned(Batches.Of("torn"), RecordCount, 3)[..65]);

        CheckedFile[] files = [.. OfflineCheck.PartitionDirectories(home.Path).SelectMany(OfflineCheck.Check)];
        Assert.Equal([(20, 21)], Offsets(files.SelectMany(file => file.Damage)));
        Assert.Equal(65, files[^1].UnfinishedBytes);
    }

    private static void AwaitPass(DirectoryScrub scrub) => Assert.True(SpinWait.SpinUntil(
        () =>
        {
            if (scrub.CompletedMs == 0) scrub.Tick();
            return scrub.CompletedMs > 0;
        },
        TimeSpan.FromMinutes(2)));

    private static (long, long)[] Offsets(IEnumerable<DamagedRange> ranges)
        => [.. ranges.Select(range => (range.FirstOffset, range.NextOffset))];

    private static void WriteAndClose(string home)
    {
        using TestLog test = TestLog.Open(home, Config);
        Fill(test);
        test.Store.Close(clean: true);
    }

    private static void Fill(TestLog test)
    {
        for (int at = 0; at < RecordCount; at++) test.Append(Batches.Of($"value-{at}"), leaderEpoch: 3);
    }
}
