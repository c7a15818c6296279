using System.Globalization;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The check of old batches that are large enough to be mapped, and to be skipped when the last fetch has checked them.</summary>
public sealed class CatchUpCheckTests
{
    private const int BatchCount = 12;
    private const int FetchBytes = 256 * 1024;

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(40_000)]
    [InlineData(200_000)]
    [InlineData(300_000)]
    public void A_consumer_gets_every_batch_before_a_damaged_one_and_no_byte_of_that(int valueBytes)
    {
        int[] places = [sizeof(long) - 1, RecordBatchLayout.Length + 3, RecordBatchLayout.PartitionLeaderEpoch + 3, valueBytes];
        byte[] batch = Batches.Sized(valueBytes);
        foreach ((int damaged, int place) in Enumerable.Range(1, 8).SelectMany(offset => places.Select(place => (offset, place))))
        {
            using TestLog test = Aged(batch);
            DamagedLogs.Flip(test.Path, damaged, place, 2);

            long offset = 0;
            while (Fetch(test, offset) is > 0 and var bytes)
            {
                Assert.InRange(bytes, batch.Length, (damaged - offset) * batch.Length);
                offset += bytes / batch.Length;
            }

            Assert.Equal(damaged, offset);
        }
    }

    [Fact]
    public void A_large_batch_is_checked_once_and_again_when_that_check_has_expired()
    {
        using TestLog test = Aged(Batches.Sized(200_000));
        Fetch(test, 0);
        DamagedLogs.Flip(test.Path, 0, 1_000, 1);

        Fetch(test, 1);
        Assert.False(test.Log.Damage.IsKnown);

        test.Log.Tick(TestLog.WallClockMs + (2 * VerifiedBytes.PeriodMs), idleMs: long.MaxValue);
        Assert.Equal(0, Fetch(test, 0));
    }

    [Theory]
    [InlineData(sizeof(long) - 1)]
    [InlineData(RecordBatchLayout.PartitionLeaderEpoch + 3)]
    public void The_header_of_a_batch_that_the_last_fetch_has_checked_is_checked_again(int place)
    {
        using TestLog test = Aged(Batches.Sized(200_000));
        Fetch(test, 0);
        DamagedLogs.Flip(test.Path, 1, place, 1);

        Assert.Equal(0, Fetch(test, 1));
    }

    [MappingFact]
    public void Records_that_are_sent_from_their_file_are_read_once_before()
    {
        // The store for Windows sends nothing from a file.
        using TestLog test = Aged(Batches.Sized(16_000), count: 20, static path => new LocalFileStore(path));

        long before = BytesReadByThisThread();
        int bytes = Fetch(test, 0, onlyCached: false);

        Assert.Equal(FetchBytes, bytes);
        Assert.InRange(BytesReadByThisThread() - before, bytes, bytes * 3 / 2);

        static long BytesReadByThisThread() =>
            long.Parse(File.ReadLines("/proc/thread-self/io").First()["rchar:".Length..], CultureInfo.InvariantCulture);
    }

    private static TestLog Aged(byte[] batch, int count = BatchCount, Func<string, IFileStore>? makeFileStore = null)
    {
        TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 1 << 30 }, makeFileStore);
        for (int index = 0; index < count; index++) test.Append([.. batch], leaderEpoch: 3);
        test.Log.Tick(TestLog.WallClockMs, idleMs: long.MaxValue);
        test.Log.Tick(TestLog.WallClockMs + VerifiedBytes.PeriodMs, idleMs: long.MaxValue);
        return test;
    }

    // As the broker does: first without waiting for the disk.
    private static int Fetch(TestLog test, long offset, bool onlyCached = true)
    {
        LogSlice slice = test.Log.Read(offset, FetchBytes, long.MaxValue, atLeastOneBatch: true, isToSend: true, onlyCached);
        slice.Lease.Dispose();
        return slice.Status == ReadStatus.Cold ? Fetch(test, offset, onlyCached: false) : slice.Length;
    }
}
