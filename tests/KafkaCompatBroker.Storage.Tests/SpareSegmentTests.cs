using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Storage.Spares;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class SpareSegmentTests : IDisposable
{
    private const int SegmentBytes = SpareSegment.SegmentBytesMin;
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = SegmentBytes };
    private static readonly AppendContext Context = new(0, AppendOrigin.Client, TestLog.NowMs);

    // The temporary directory may be a tmpfs.
    private readonly string _home = Path.Combine(AppContext.BaseDirectory, $"spares-{Guid.NewGuid():N}");
    private readonly FaultyFileStore _disk;
    private readonly LogStore _store;
    private readonly PartitionLog _log;
    private long _freeBytes = 1L << 40;

    public SpareSegmentTests()
    {
        _disk = new(_home) { MeasureSpace = () => new(1L << 40, _freeBytes) };
        _store = LogStore.Open(
            new() { Directories = [_home] }, new TestLog.FixedTime(), NullLogger.Instance, _ => _disk, _ => new InlineLane());
        _log = _store.GetOrCreate(TestLog.Partition, TestLog.TopicId, Config);
    }

    private string SparePath => Path.Combine(_log.DirectoryPath, SpareSegment.FileName);

    // The names of the files that hold blocks in advance.
    private string[] Preallocated =>
    [
        .. new DirectoryInfo(_home).GetFiles("*", SearchOption.AllDirectories)
            .Where(file => Preallocation.HasUnusedBlocks(file.FullName, file.Length)).Select(file => file.Name),
    ];

    public void Dispose()
    {
        _store.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    [PreallocationFact]
    public void The_roll_of_a_quick_log_takes_a_file_that_has_its_blocks()
    {
        AppendMegabytes(_log, 9);
        Assert.Contains(SpareSegment.FileName, Preallocated);

        AppendMegabytes(_log, 8);

        Assert.Equal([SegmentName.Of(16, SegmentName.LogSuffix)], Preallocated);
        Assert.Equal(17, TestLog.ReadAll(_log, 0).Count);
    }

    [PreallocationFact]
    public void The_blocks_are_freed_before_the_disk_is_near_its_reserve() => AssertFreedBy(() =>
    {
        _freeBytes = 800L << 20;
        _store.Tick(TestLog.NowMs + 1_000);
    });

    [PreallocationFact]
    public void The_blocks_are_freed_when_the_log_has_become_slow() => AssertFreedBy(() => _store.Tick(TestLog.NowMs + 3_600_000));

    [PreallocationFact]
    public void A_deleted_log_keeps_no_blocks() => AssertFreedBy(() => _store.Delete(TestLog.Partition));

    [Fact]
    public void A_deletion_does_not_wait_for_the_allocation_of_a_spare()
    {
        AppendMegabytes(_log, 4);
        bool isDeferred = false;
        _disk.BeforeChange = () =>
        {
            _disk.BeforeChange = null;
            isDeferred = TestLog.DefersDeletion(_log);
        };

        AppendMegabytes(_log, 1);

        Assert.True(isDeferred);
    }

    [PreallocationFact]
    public void An_early_roll_frees_the_rest_of_its_segment()
    {
        AppendMegabytes(_log, 17);

        _log.Append(Batches.At(TestLog.NowMs, "later than segment.ms"), Context);

        Assert.Equal(3, _log.SegmentCount);
        Assert.Empty(Preallocated);
    }

    [PreallocationFact]
    public void A_spare_that_was_deleted_fails_no_append()
    {
        AppendMegabytes(_log, 9);
        File.Delete(SparePath);

        AppendMegabytes(_log, 8);

        Assert.Equal(17, _log.LogEndOffset);
    }

    [PreallocationFact]
    public void All_spares_together_take_a_small_part_of_the_free_space()
    {
        _freeBytes = 1100L << 20;

        for (int index = 0; index < 4; index++)
        {
            AppendMegabytes(_store.GetOrCreate(new TopicPartition("many", index), TestLog.TopicId, Config), 9);
        }

        Assert.Equal(2, Preallocated.Count(name => name == SpareSegment.FileName));
    }

    private void AssertFreedBy(Action change)
    {
        AppendMegabytes(_log, 25);
        Assert.Equal(2, Preallocated.Length);

        change();

        Assert.Empty(Preallocated);
    }

    private static void AppendMegabytes(PartitionLog log, int count)
    {
        for (; count > 0; count--) log.Append(Batches.Sized(1_000_000), Context);
    }

    private sealed class InlineLane : IStorageLane
    {
        public void Start(Action work) => work();

        public void Post(Action work) => work();
    }

    private sealed class PreallocationFactAttribute : FactAttribute
    {
        private const string Unsupported = "Segments are preallocated only on ext4 and XFS, and not under the file rules of Windows.";

        public PreallocationFactAttribute()
        {
            string path = Path.Combine(AppContext.BaseDirectory, $"spare-{Guid.NewGuid():N}");
            if (!TestFileStores.Open(AppContext.BaseDirectory).TryPreallocate(path, 1)) Skip = Unsupported;
            File.Delete(path);
        }
    }
}
