using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>File systems that report their space in other ways than ext4.</summary>
public sealed class DiskSpaceTests
{
    private const int XfsMiB = 320;

    [Fact]
    public void Blocks_are_counted_in_the_fragment_size() =>
        Assert.Equal(new(1_000 * 4096, 200 * 4096), DiskSpace.OfStatus([1024 * 1024, 4096, 1_000, 250, 200]));

    [XfsFact]
    [Trait("Group", "Slow")]
    public void Blocks_that_XFS_sets_aside_count_as_free_and_the_reserve_still_holds()
    {
        const long Reserve = 16 * 1024 * 1024;
        using PowerCutDisk disk = new("xfs", XfsMiB);
        long roomBytes = new DriveInfo(disk.Directory).AvailableFreeSpace - Reserve;
        LogStoreOptions options = new() { Directories = [disk.Directory], ReserveBytes = Reserve };
        using LogStore store = LogStore.Open(options, new TestLog.FixedTime(), NullLogger.Instance);
        LogConfig config = TestLog.Config() with { SegmentBytes = 12 * 1024 * 1024 };
        store.Load(_ => config);
        PartitionLog[] logs = [.. Enumerable.Range(0, 16).Select(at => store.GetOrCreate(new("t", at), TestLog.TopicId, config))];
        byte[] batch = Batches.Of(new string('x', 100_000));
        AppendContext context = new(0, AppendOrigin.Client, TestLog.WallClockMs);

        long count = 0;
        while (logs[count % logs.Length].Append(batch, context).Error == ErrorCode.None) count++;

        Assert.True(store.Directories[0].Reserve.IsReached);
        Assert.InRange(count * batch.Length, roomBytes - (Reserve / 2), roomBytes + (Reserve / 8));
    }

    private sealed class XfsFactAttribute : FactAttribute
    {
        public XfsFactAttribute() => Skip = PowerCutDisk.CanMount("xfs", XfsMiB) ? null : "XFS cannot be mounted here";
    }
}
