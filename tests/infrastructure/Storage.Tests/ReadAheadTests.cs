using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Consumers of files on a real disk, whose pages the test evicts as a short page cache would.</summary>
[Trait("Group", "Slow")]
public sealed class ReadAheadTests
{
    private const int FetchBytes = 1024 * 1024;
    private const int WindowBytes = 128 * 1024;

    private readonly FakeTimeProvider _time = new();
    private readonly OpenSegments _open;

    public ReadAheadTests() => _open = new(16, _time);

    [MappingFact(needsLoopDevice: true)]
    public async Task Read_ahead_that_was_evicted_is_paused_for_all_files_and_tried_again_later()
    {
        using PowerCutDisk disk = new();
        using SegmentFile first = Create(disk, "first"), second = Create(disk, "second");
        EndScanBeforeCachedBytes(first);
        Fetch(second, 0);
        ComeCloseToPause();
        await EvictAsync(first, second);
        Pass(ReadAheadWatch.ReturnMsMin);

        Fetch(first, 1);
        Fetch(second, 4);

        Assert.False(IsResident(first, 2 * FetchBytes) || IsResident(second, 5 * FetchBytes));
        Assert.False(first.PrepareScan(2 * FetchBytes, FetchBytes, mayBlock: false));
        Assert.False(IsResident(first, 2 * FetchBytes));

        Pass(ReadAheadPause.LengthMs);
        Fetch(first, 2);
        await Eventually.UntilAsync(() => IsResident(first, 3 * FetchBytes));
    }

    [MappingFact(needsLoopDevice: true)]
    public async Task Read_ahead_that_has_not_arrived_is_still_there_or_was_left_for_long_pauses_nothing()
    {
        using PowerCutDisk disk = new();
        using SegmentFile file = Create(disk, "only");
        ComeCloseToPause();
        file.EndScan(FetchBytes);
        Pass(ReadAheadWatch.ReturnMsMin);
        _ = file.IsCached(FetchBytes, 1);

        EndScanBeforeCachedBytes(file);
        Pass(ReadAheadWatch.ReturnMsMin);
        _ = file.IsCached(FetchBytes, 1);

        EndScanBeforeCachedBytes(file);
        await EvictAsync(file);
        Pass(ReadAheadWatch.ReturnMsMax + 1);
        _ = file.IsCached(FetchBytes, 1);

        Assert.False(_open.ReadAheadPause.IsActive);
    }

    [MappingFact(needsLoopDevice: true)]
    public async Task Only_frequent_evictions_pause_read_ahead()
    {
        using PowerCutDisk disk = new();
        using SegmentFile file = Create(disk, "only");
        for (int count = 0; count < 20; count++) await ReturnAsync(isEvicted: count % 5 == 0);
        Assert.False(_open.ReadAheadPause.IsActive);

        for (int count = 0; count < 10; count++) await ReturnAsync(isEvicted: count % 2 == 0);
        Assert.True(_open.ReadAheadPause.IsActive);

        async Task ReturnAsync(bool isEvicted)
        {
            EndScanBeforeCachedBytes(file);
            if (isEvicted) await EvictAsync(file);
            Pass(ReadAheadWatch.ReturnMsMin);
            _ = file.IsCached(FetchBytes, 1);
        }
    }

    [MappingFact(needsLoopDevice: true)]
    public void During_a_pause_a_consumer_frees_what_it_has_passed_unless_a_response_may_need_it()
    {
        using PowerCutDisk disk = new();
        using SegmentFile file = Create(disk, "only");
        file.EndScan(0);
        ComeCloseToPause();
        _open.ReadAheadPause.NoteReturn(isEvicted: true);

        Fetch(file, 0);
        Fetch(file, 1);
        Assert.True(file.TryHold(out _, out SegmentLease unsent));
        using (unsent) Fetch(file, 2);
        Fetch(file, 4);

        Assert.Equal([1, 2, 4], Enumerable.Range(0, 6).Where(number => IsResident(file, (number * FetchBytes) + WindowBytes)));
    }

    private static void EndScanBeforeCachedBytes(SegmentFile file)
    {
        file.ReadInto(0, new byte[2 * FetchBytes]);
        file.EndScan(FetchBytes);
    }

    // The calls of ReadCheck on a thread that may block.
    private static void Fetch(SegmentFile file, int number)
    {
        int start = number * FetchBytes;
        byte[] window = new byte[WindowBytes];
        _ = file.IsCached(start, 1);
        _ = file.PrepareScan(start, FetchBytes, mayBlock: true);
        for (int at = start; at < start + FetchBytes; at += WindowBytes) Assert.Equal(WindowBytes, file.ReadInto(at, window));
        file.EndScan(start + FetchBytes);
    }

    private static bool IsResident(SegmentFile file, int position)
    {
        using SafeFileHandle other = File.OpenHandle(file.Path, share: FileShare.ReadWrite);
        return PageCache.IsResident(other, position, 1);
    }

    private static void Evict(SegmentFile file)
    {
        using SafeFileHandle other = File.OpenHandle(file.Path, share: FileShare.ReadWrite);
        PageCache.Evict(other);
    }

    // Pages that are still being loaded cannot be evicted, so a read of the whole file waits for them first.
    private static async Task EvictAsync(params SegmentFile[] files)
    {
        foreach (SegmentFile file in files)
        {
            file.ReadInto(0, new byte[file.FileLength]);
            await Eventually.UntilAsync(() =>
            {
                Evict(file);
                return Enumerable.Range(0, file.FileLength / WindowBytes).All(window => !IsResident(file, window * WindowBytes));
            });
        }
    }

    private SegmentFile Create(PowerCutDisk disk, string name)
    {
        SegmentFile file = new(Path.Combine(disk.Directory, name), _open);
        file.Write(0, [], new byte[6 * FetchBytes]);
        file.Flush();
        Evict(file);
        return file;
    }

    private void ComeCloseToPause()
    {
        for (int count = 1; count < ReadAheadPause.EvictionsMin; count++) _open.ReadAheadPause.NoteReturn(isEvicted: true);
    }

    private void Pass(int ms) => _time.Advance(TimeSpan.FromMilliseconds(ms));
}
