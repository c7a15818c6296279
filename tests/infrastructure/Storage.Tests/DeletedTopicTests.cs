using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The logs of a deleted topic, and the offsets of its groups, can be read until their deadline.</summary>
public sealed class DeletedTopicTests : IDisposable
{
    private const long KeepMs = 3600_000;
    private const long VolumeBytes = 50_000_000;

    private static readonly TopicPartition Name = new("t", 0);
    private static readonly int BatchBytes = Batches.Of("x").Length;
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 4 * BatchBytes, IndexIntervalBytes = 1 };

    private readonly TestDirectory _home = new();
    private readonly FaultyFileStore _disk;
    private LogStore _store;
    private long _freeBytes = VolumeBytes;

    public DeletedTopicTests()
    {
        _disk = new FaultyFileStore(_home.Path) { MeasureSpace = () => new DiskSpace(VolumeBytes, _freeBytes) };
        _store = Open();
        PartitionLog log = _store.GetOrCreate(Name, TestLog.TopicId, Config);
        for (int at = 0; at < 10; at++) log.Append(Batches.Of("x"), new AppendContext(7, AppendOrigin.Client, TestLog.WallClockMs));
        log.Flush();
        log.UpdateHighWatermark(9);
        log.AdvanceLogStartOffset(1);
    }

    private KeptLogs Kept => _store.Directories[0].Kept;

    private string[] Paths =>
        [.. Directory.GetDirectories(_home.Path, "*-delete"), .. Directory.GetFiles(_home.Path, "*.deleted-offsets")];

    public void Dispose()
    {
        _store.Dispose();
        _home.Dispose();
    }

    [Fact]
    public void Every_offset_can_be_read_after_a_restart_and_nothing_after_the_deadline()
    {
        DeleteAndRestart();
        TestLog.Tick(_store, TestLog.WallClockMs + KeepMs - 1_000);

        DeletedPart part = Assert.Single(Kept.DeletedParts, static part => part.Replica is not null);
        Assert.Equal(
            (1, 10, 9, 7), (part.Replica!.LogStartOffset, part.Replica.EndOffset, part.Replica.HighWatermark, part.Replica.LastEpoch));
        Assert.Equal(5, Assert.Single(Kept.DeletedParts.SelectMany(static part => part.Topic.Offsets)).CommittedOffset);
        Assert.Equal((0, 10 * BatchBytes), (Kept.Bytes, Kept.DeletedBytes));
        for (int offset = 1; offset < 10; offset++) Assert.Equal([offset], OffsetsOf(part.Read(offset, 1, atLeastOneBatch: true).Batches));
        Assert.Equal([5, 6], OffsetsOf(part.Read(5, (3 * BatchBytes) - 1, atLeastOneBatch: false).Batches));
        Assert.Equal(
            [ErrorCode.OffsetOutOfRange, ErrorCode.None, ErrorCode.OffsetOutOfRange],
            ((long[])[0, 10, 11]).Select(offset => part.Read(offset, 1, true).Error));

        TestLog.Tick(_store, TestLog.WallClockMs + KeepMs);
        Assert.Empty(Paths);
        Assert.Equal(ErrorCode.UnknownTopicId, part.Read(1, 1, true).Error);
    }

    [Fact]
    public void Descriptions_of_storage_format_3_are_read_and_written_with_the_same_bytes()
    {
        const string Head = "AAAAAAAAAAKJq8UrU3lO1aKPK3qHgrCTAnQAAAAAAAABAAAAAQAAAaLFCT";
        var log = Read("35AAABosVALHkCDXJldGVudGlvbi5tcwMtMQACAAAAAAAAAAAAAAAAAAAAAAAAAAMAAAAAAAAAAwAAAAAAAAAAAAAAVQAAAQAAZb6W0w==");
        var offsets = Read("3+AAABosVALH4CDXJldGVudGlvbi5tcwMtMQABAgJnAAAAAAAAAAAAAAACAQAAAE373VM=");

        Assert.Equal(("t", KeepMs, "retention.ms"), (log.Name, log.DeadlineMs - log.DeletedAtMs, log.Configs[0].Name));
        Assert.Equal((0, 3, 85), (log.Replicas[0].LogStartOffset, log.Replicas[0].EndOffset, log.Replicas[0].SizeBytes));
        Assert.Equal(("g", 2), (offsets.Offsets[0].GroupId, offsets.Offsets[0].CommittedOffset));

        DeletedTopicFile.TopicData Read(string rest)
        {
            string path = Path.Combine(_home.Path, "deleted-topic");
            File.WriteAllBytes(path, Convert.FromBase64String(Head + rest));
            DeletedTopicFile.TopicData topic = DeletedPart.Load(_disk, _home.Path, out _)!.Topic;
            DeletedPart.Write(_disk, _home.Path, topic);
            Assert.Equal(Head + rest, Convert.ToBase64String(File.ReadAllBytes(path)));
            return topic;
        }
    }

    [Fact]
    public void It_gives_way_before_the_reserve_is_reached()
    {
        DeleteAndRestart();
        _freeBytes = VolumeBytes / 25;

        TestLog.Tick(_store, TestLog.WallClockMs + 1_000);

        Assert.Empty(Paths);
        Assert.False(_store.Directories[0].Reserve.IsReached);
    }

    [Fact]
    public void A_full_disk_does_not_stop_the_deletion()
    {
        _disk.IsFull = true;
        _store.Delete(Name, Describe());
        _disk.IsFull = false;

        // The rename waits for a flush that is still running.
        TestLog.WaitForLane(_store);
        TestLog.Tick(_store, TestLog.WallClockMs + Config.FileDeleteDelayMs + 1_000);

        Assert.Empty(Directory.GetDirectories(_home.Path, "t-*"));
        Assert.False(_store.Directories[0].IsOffline);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(8)]
    public void Lost_batches_are_not_passed_off_as_a_gap(long baseOffset)
    {
        DeleteAndRestart();
        File.WriteAllBytes(Path.Combine(Paths[0], $"{baseOffset:D20}.log"), []);

        DeletedPart part = Kept.DeletedParts.Single(static part => part.Replica is not null);

        Assert.Equal((ErrorCode.None, ErrorCode.CorruptMessage), (part.Read(3, 1, true).Error, part.Read(baseOffset, 1, true).Error));
    }

    [Fact]
    public void A_flipped_bit_in_a_description_is_corrected_and_a_torn_one_is_deleted()
    {
        DeleteAndRestart();
        string description = Path.Combine(Paths[0], "deleted-topic");
        byte[] bytes = File.ReadAllBytes(description);
        bytes[20] ^= 4;
        File.WriteAllBytes(description, bytes);
        File.WriteAllBytes(Paths[1], File.ReadAllBytes(Paths[1])[..^9]);

        Restart();

        Assert.Equal(TestLog.TopicId, Assert.Single(Kept.DeletedParts).Topic.TopicId);
        Assert.Single(Paths);
    }

    private static DeletedTopicFile.TopicData Describe() =>
        new() { TopicId = TestLog.TopicId, Name = "t", DeletedAtMs = TestLog.WallClockMs, DeadlineMs = TestLog.WallClockMs + KeepMs };

    private static List<long> OffsetsOf(ReadOnlyMemory<byte> batches)
    {
        List<long> offsets = [];
        for (ReadOnlySpan<byte> bytes = batches.Span; !bytes.IsEmpty; bytes = bytes[BatchBytes..])
        {
            Assert.True(RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok && batch.IsCrcValid());
            offsets.Add(batch.BaseOffset);
        }

        return offsets;
    }

    private void DeleteAndRestart()
    {
        _store.Delete(Name, Describe());
        DeletedTopicFile.TopicData withOffsets = Describe();
        withOffsets.Offsets = [new() { GroupId = "g", CommittedOffset = 5 }];
        _store.Directories[0].KeepOffsets(withOffsets);
        Restart();
    }

    private void Restart()
    {
        _store.Dispose();
        _store = Open();
    }

    private LogStore Open()
    {
        LogStore store = LogStore.Open(new() { Directories = [_home.Path] }, new TestLog.FixedTime(), NullLogger.Instance, _ => _disk);
        store.Load(_ => Config);
        return store;
    }
}
