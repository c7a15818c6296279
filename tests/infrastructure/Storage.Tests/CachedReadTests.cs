using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Tests;

public class CachedReadTests
{
    [Fact]
    public void A_mapping_shows_which_pages_are_resident()
    {
        const int Written = 5_000_000;
        using TestDirectory home = new();
        using SafeFileHandle file = File.OpenHandle(Path.Combine(home.Path, "file"), FileMode.Create, FileAccess.ReadWrite);
        RandomAccess.Write(file, new byte[Written], 0);
        RandomAccess.SetLength(file, 4 * Written);

        Assert.Equal(OperatingSystem.IsLinux(), PageCache.IsResident(file, 100, Written - 100));
        Assert.False(PageCache.IsResident(file, 100, 3 * Written));
    }

    [Fact]
    public void A_cached_read_does_not_open_a_file()
    {
        using TestLog test = TestLog.Create();
        test.Append(Batches.Of("a"));
        test.Log.Tick(TestLog.WallClockMs, idleMs: 1);
        test.Log.Tick(TestLog.WallClockMs + 10, idleMs: 1);

        Assert.Equal(ReadStatus.Cold, test.Log.Read(0, 1_000, 1, atLeastOneBatch: true, onlyCached: true).Status);
        Assert.NotEmpty(TestLog.ReadBytes(test.Log, 0, 1_000));
    }

    [Fact]
    public void The_upper_bound_of_a_slice_is_just_above_its_records()
    {
        using TestLog test = TestLog.Create();
        for (int at = 0; at < 500; at++)
        {
            test.Append(Batches.Produced(7, 0, at, transactional: true));
            test.Append(Batches.Marker(commit: false, 7, 0), origin: AppendOrigin.Coordinator);
        }

        int pairBytes = (int)(test.Log.SizeBytes / 500);
        LogSlice slice = test.Log.Read(200, 20 * pairBytes, 1_000, atLeastOneBatch: true);
        slice.Lease.Dispose();
        long[] aborted = [.. test.Log.AbortedTransactions(200, slice.UpperBound(onlyCached: false)).Select(found => found.FirstOffset)];

        Assert.Equal(Enumerable.Range(100, 20).Select(pair => 2L * pair), aborted[..20]);
        Assert.InRange(aborted.Length, 20, 22 + (4_096 / pairBytes));
    }
}
