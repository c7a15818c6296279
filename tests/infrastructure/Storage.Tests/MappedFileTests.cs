using System.Buffers;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The lifetime and the bounds of mappings. A mistake here ends the test process with SIGBUS or SIGSEGV.</summary>
public sealed class MappedFileTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private readonly TestDirectory _home = new();
    private readonly MappingBudget _budget = Budget();
    private readonly byte[] _content = Noise(MiB, seed: 1);

    public void Dispose() => _home.Dispose();

    [MappingFact]
    public void A_lease_keeps_its_bytes_through_truncations_and_appends()
    {
        using SegmentFile file = Create(_budget);
        using MappedBytes mapped = Map(file, 100, MiB - 100);
        ReadOnlySpan<byte> held = mapped.GetSpan();

        file.Truncate(5_000);
        Assert.Equal(5_000, new FileInfo(file.Path).Length);
        Assert.True(held.SequenceEqual(_content.AsSpan(100)));
        Assert.Null(file.TryMap(100, MiB - 100, MappedContent.Records));

        byte[] appended = Noise(MiB, seed: 2);
        file.Write(5_000, [], appended);
        using (MappedBytes fresh = Map(file, 5_000, MiB)) Assert.True(fresh.GetSpan().SequenceEqual(appended));
        file.Truncate(0);
        Assert.True(held.SequenceEqual(_content.AsSpan(100)));
    }

    [MappingFact]
    public void A_lease_and_a_pin_outlive_the_file_and_the_last_one_unmaps_it()
    {
        SegmentFile file = Create(_budget);
        MappedBytes mapped = Map(file, 0, MiB);
        file.Dispose();
        File.Delete(file.Path);
        _budget.EvictIdle();
        _budget.EvictIdle();
        Assert.True(mapped.GetSpan().SequenceEqual(_content));

        MemoryHandle pin = mapped.Memory.Pin();
        mapped.Dispose();
        mapped.Dispose();
        Assert.Throws<ObjectDisposedException>(() => mapped.Memory.ToArray());
        Assert.Contains(file.Path, File.ReadAllText("/proc/self/maps"), StringComparison.Ordinal);
        pin.Dispose();
        Assert.DoesNotContain(file.Path, File.ReadAllText("/proc/self/maps"), StringComparison.Ordinal);
        Assert.Equal((0, 0), (_budget.Count, _budget.Bytes));
    }

    [MappingFact]
    public void A_file_that_another_process_has_truncated_is_not_mapped()
    {
        using SegmentFile file = Create(_budget);
        Map(file, 0, MiB).Dispose();
        using (SafeFileHandle other = File.OpenHandle(file.Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.SetLength(other, 10_000);
        }

        Assert.Null(file.TryMap(0, MiB, MappedContent.Records));
    }

    [MappingFact]
    public async Task Readers_see_only_written_bytes_while_the_file_shrinks_and_grows_and_mappings_are_evicted()
    {
        using SegmentFile file = Create(_budget);
        int reads = 0;
        Task[] readers = [.. Enumerable.Range(0, 3).Select(seed => Task.Factory.StartNew(() =>
        {
            for (Random random = new(seed); Volatile.Read(ref reads) < 3_000;)
            {
                int position = random.Next(MiB / 2);
                using MappedBytes? mapped = file.TryMap(position, 1 + random.Next(MiB / 2), MappedContent.Records);
                if (mapped is null) continue;
                ReadOnlySpan<byte> held = mapped.GetSpan();
                if (Interlocked.Increment(ref reads) % 16 == 0) Thread.Yield();
                Assert.True(held.SequenceEqual(_content.AsSpan(position, held.Length)));
            }
        }, TaskCreationOptions.LongRunning))];

        for (Random random = new(9); !readers.Any(static reader => reader.IsCompleted);)
        {
            int length = random.Next(MiB);
            file.Truncate(length);
            _budget.EvictIdle();
            file.Write(length, [], _content.AsSpan(length));
            file.CloseDescriptor();
            _ = file.ReadInto(0, new byte[1]);
        }

        await Task.WhenAll(readers);
    }

    [MappingFact]
    public void Reads_beyond_the_budget_use_calls_until_idle_mappings_are_evicted()
    {
        foreach (MappingBudget budget in (MappingBudget[])[Budget(countMax: 2), Budget(bytesMax: 5 * MiB)])
        {
            using SegmentFile first = Create(budget), second = Create(budget), third = Create(budget);
            Map(first, 0, MiB).Dispose();
            Map(second, 0, MiB).Dispose();
            Assert.Null(third.TryMap(0, MiB, MappedContent.Records));

            budget.EvictIdle();
            Map(first, 0, MiB).Dispose();
            budget.EvictIdle();
            Assert.Equal(1, budget.Count);
            Map(third, 0, MiB).Dispose();
        }
    }

    [MappingFact]
    public async Task Idle_mappings_are_evicted_without_a_call()
    {
        MappingBudget budget = new(10, 100 * MiB, TimeProvider.System);
        using SegmentFile file = Create(budget);
        Map(file, 0, MiB).Dispose();
        await Eventually.UntilAsync(() => budget.Count == 0);
    }

    [MappingFact]
    public void A_reader_of_a_large_file_keeps_only_a_few_windows_mapped()
    {
        using SegmentFile file = Create(_budget);
        for (int count = 1; count < 40; count++)
        {
            file.Write(count * MiB, [], _content);
            using MappedBytes mapped = Map(file, (count * MiB) - 7, MiB);
            Assert.True(mapped.GetSpan()[7..].SequenceEqual(_content.AsSpan(..^7)));
            Assert.InRange(_budget.Bytes, 1, 20 * MiB);
        }
    }

    [MappingFact]
    public void Few_records_and_files_without_a_budget_are_read_by_calls()
    {
        using SegmentFile file = Create(new MappingBudget(10, 100 * MiB, new FakeTimeProvider()));
        using SegmentFile unmapped = Create(budget: null);
        using MappedBytes? index = file.TryMap(0, 4_096, MappedContent.Index);

        Assert.NotNull(index);
        Assert.Null(file.TryMap(0, 4_096, MappedContent.Records));
        Assert.Null(unmapped.TryMap(0, MiB, MappedContent.Records));
    }

    [MappingFact]
    public void An_unknown_file_system_is_not_mapped()
    {
        using SafeFileHandle file = File.OpenHandle("/proc/self/maps");
        Assert.False(NativeMapping.IsSafeFor(file));
    }

    [MappingFact(needsLoopDevice: true)]
    [Trait("Group", "Slow")]
    public async Task Evicted_pages_are_read_by_calls_and_a_dead_device_fails_those_calls()
    {
        using PowerCutDisk disk = new();
        using SegmentFile file = Create(_budget, disk.Directory);
        file.Flush();
        using MappedBytes reread = Map(file, 0, MiB), lost = Map(file, 0, MiB);

        await EvictAsync(file, reread);
        Assert.Null(file.TryMap(0, MiB, MappedContent.Records));
        Assert.True(reread.GetSpan().SequenceEqual(_content));

        await EvictAsync(file, lost);
        disk.CutPower();
        Assert.Null(file.TryMap(0, MiB, MappedContent.Records));
        Assert.ThrowsAny<IOException>(() => lost.Memory.ToArray());
    }

    internal static MappingBudget Budget(int countMax = 100, long bytesMax = 500 * MiB) =>
        new(countMax, bytesMax, new FakeTimeProvider()) { RecordBytesMin = 1 };

    // A direct write of the same bytes takes their pages out of the page cache and out of every mapping, as memory pressure would.
    private async Task EvictAsync(SegmentFile file, MappedBytes mapped)
    {
        string source = Path.Combine(_home.Path, "source");
        await File.WriteAllBytesAsync(source, _content);
        using var copy = System.Diagnostics.Process.Start(
            "dd", [$"if={source}", $"of={file.Path}", "bs=1M", "oflag=direct", "conv=notrunc", "status=none"]);
        await copy.WaitForExitAsync();
        await Eventually.UntilAsync(() => !mapped.TryGetSpan(out _));
    }

    private static MappedBytes Map(SegmentFile file, int position, int length) =>
        Assert.IsType<MappedBytes>(file.TryMap(position, length, MappedContent.Records));

    private static byte[] Noise(int length, int seed)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    private SegmentFile Create(MappingBudget? budget, string? directory = null)
    {
        SegmentFile file = new(Path.Combine(directory ?? _home.Path, $"{Guid.NewGuid():N}.log"), new OpenSegments(16), budget);
        file.Write(0, [], _content);
        return file;
    }
}
