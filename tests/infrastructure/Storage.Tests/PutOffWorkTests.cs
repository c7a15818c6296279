using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Work that has found no room is repeated without a new occasion.</summary>
public sealed class PutOffWorkTests : IDisposable
{
    private readonly TestLog _test;

    public PutOffWorkTests() => _test = TestLog.Create(TestLog.Config() with { SegmentBytes = 200 }, path => Disk = new(path));

    private FaultyFileStore Disk { get; set; } = null!;

    public void Dispose() => _test.Dispose();

    [Fact]
    public void A_rolled_segment_is_flushed_once_there_is_room()
    {
        _test.Append(Batches.Sized(100));
        _test.WaitForLane();
        Disk.DuringFlush = () => throw new DiskFullException(_test.LogPath);
        _test.Append(Batches.Sized(100));
        _test.WaitForLane();
        Assert.Equal(0, _test.Log.RecoveryPoint);

        Disk.DuringFlush = null;
        TestLog.Tick(_test.Store, TestLog.WallClockMs + 2_000);

        Assert.Equal(1, _test.Log.RecoveryPoint);
    }

    [Fact]
    public void The_list_of_incomplete_logs_is_written_once_there_is_room()
    {
        Disk.IsFull = true;
        _test.Store.Incomplete.AddMissing([new TopicPartition("missing", 0)]);
        Assert.False(IsListed());

        Disk.IsFull = false;
        TestLog.Tick(_test.Store, TestLog.WallClockMs + 2_000);
        _test.WaitForLane();

        Assert.True(IsListed());

        bool IsListed() => Directory.GetFiles(_test.Path, "*incomplete*").Any(static file => File.ReadAllText(file).Contains("missing 0"));
    }
}
