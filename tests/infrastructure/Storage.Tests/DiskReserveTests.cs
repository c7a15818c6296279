using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>How far each kind of writer may use the last free bytes of a volume.</summary>
public sealed class DiskReserveTests : IDisposable
{
    private const long Reserve = 1_000_000;
    private const long VolumeBytes = 50 * Reserve;

    private readonly TestDirectory _home = new();
    private readonly FaultyFileStore _disk;
    private LogStore _store;
    private long _freeBytes = VolumeBytes;
    private long _wallClockMs = TestLog.WallClockMs;
    private int _measurements;

    public DiskReserveTests()
    {
        _disk = new FaultyFileStore(_home.Path)
        {
            MeasureSpace = () =>
            {
                _measurements++;
                return new DiskSpace(VolumeBytes, _freeBytes);
            },
        };
        _store = Open(reserveBytes: null);
    }

    [Fact]
    public void Producers_and_followers_stop_at_the_reserve_and_go_on_at_twice_the_reserve()
    {
        PartitionLog log = Log("t");
        Assert.Equal(ErrorCode.None, Append(log).Error);

        Free(Reserve - 1);
        AppendOutcome refused = Append(log);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains("full", refused.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.KafkaStorageError, log.AppendFromLeader(Batches.Assigned(Batches.Of("a"), 1, 0), _wallClockMs).Error);
        Free((2 * Reserve) - 1);
        Assert.Equal(ErrorCode.KafkaStorageError, Append(log).Error);

        Free(2 * Reserve);
        Assert.Equal(1, Append(log).BaseOffset);
    }

    [Fact]
    public void Markers_and_internal_topics_leave_the_last_quarter_to_the_metadata_log()
    {
        PartitionLog log = Log("t");
        PartitionLog offsets = Log(TopicName.GroupMetadata);
        using PartitionLog metadata = _store.OpenMetadataLog(_store.Directories[0], TestLog.Config());
        byte[] marker =
            ControlRecords.EndTransactionMarker(commit: true, producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, _wallClockMs);

        Free(Reserve / 3);
        Assert.Equal(ErrorCode.None, Append(offsets).Error);
        Assert.Equal(ErrorCode.None, log.Append(marker, new AppendContext(0, AppendOrigin.Coordinator, _wallClockMs)).Error);
        Assert.Equal(ErrorCode.None, log.AppendFromLeader(Batches.Assigned(marker, 1, 0), _wallClockMs).Error);

        Free(Reserve / 5);
        Assert.Equal(ErrorCode.KafkaStorageError, Append(offsets).Error);
        Assert.Equal(ErrorCode.None, Append(metadata).Error);
    }

    [Fact]
    public void The_cleaner_stops_at_half_of_the_reserve()
    {
        PartitionLog log = _store.GetOrCreate(
            TestLog.Partition, TestLog.TopicId, TestLog.Config() with { IsCompacted = true, SegmentBytes = 200 });
        for (int count = 0; count < 10; count++)
        {
            RecordBatchBuilder builder = new(new RecordBatchOptions());
            builder.Append(_wallClockMs, BitConverter.GetBytes(count), [1]);
            log.Append(builder.Build(), new AppendContext(0, AppendOrigin.Client, _wallClockMs));
        }

        log.UpdateHighWatermark(10);
        Free(Reserve / 3);
        Assert.False(_store.CleanNext(new CleanerOptions(), _wallClockMs));
        Free(Reserve * 2 / 3);
        Assert.True(_store.CleanNext(new CleanerOptions(), _wallClockMs));
    }

    [Fact]
    public void Between_two_ticks_the_volume_is_measured_seldom_and_the_reserve_is_kept()
    {
        PartitionLog log = Log("t");
        Free(3 * Reserve);
        _measurements = 0;

        int appends = 0;
        for (; appends < 1_000 && Append(log, valueBytes: 10_000).Error == ErrorCode.None; appends++)
        {
            _freeBytes = (3 * Reserve) - log.SizeBytes;
        }

        Assert.InRange(_freeBytes, Reserve, Reserve + 11_000);
        Assert.InRange(_measurements, 1, appends / 5);
    }

    [Theory]
    [InlineData(0, 1, ErrorCode.None)]
    [InlineData(10 * Reserve, 9 * Reserve, ErrorCode.KafkaStorageError)]
    public void A_configured_reserve_counts_whatever_the_size_of_the_volume(long reserveBytes, long freeBytes, ErrorCode expected)
    {
        _store.Dispose();
        _store = Open(reserveBytes);
        _freeBytes = freeBytes;

        Assert.Equal(expected, Append(Log("t")).Error);
    }

    [Fact]
    public void The_time_that_is_left_follows_from_the_growth()
    {
        Log("t");
        Free(11 * Reserve);
        Assert.Null(_store.Directories[0].Reserve.TimeLeft);

        _wallClockMs += 599_000;
        Free(10 * Reserve);

        Assert.Equal(90, _store.Directories[0].Reserve.TimeLeft!.Value.TotalMinutes, precision: 3);
    }

    public void Dispose()
    {
        _store.Dispose();
        _home.Dispose();
    }

    private LogStore Open(long? reserveBytes)
    {
        LogStoreOptions options = new() { Directories = [_home.Path], ReserveBytes = reserveBytes };
        LogStore store = LogStore.Open(options, new TestLog.FixedTime(), NullLogger.Instance, _ => _disk);
        store.Load(_ => TestLog.Config());
        return store;
    }

    private void Free(long bytes)
    {
        _freeBytes = bytes;
        TestLog.Tick(_store, _wallClockMs += 1_000);
    }

    private PartitionLog Log(string topic) => _store.GetOrCreate(new TopicPartition(topic, 0), TestLog.TopicId, TestLog.Config());

    private AppendOutcome Append(PartitionLog log, int valueBytes = 1) =>
        log.Append(Batches.Of(new string('v', valueBytes)), new AppendContext(0, AppendOrigin.Client, _wallClockMs));
}
