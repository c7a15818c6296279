using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Tests.Metadata;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class PartitionHostTests : IDisposable
{
    private const int Local = 1;
    private const int Other = 2;

    private static readonly Uuid TopicId = new(5, 5);

    private readonly string _directory = Directory.CreateTempSubdirectory("host-").FullName;
    private readonly ImageSource _images = new();
    private readonly FaultyFileStore _files;
    private readonly LogStore _logs;
    private readonly PartitionHost _host;

    public PartitionHostTests()
    {
        _files = new FaultyFileStore(_directory);
        _logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance, _ => _files);
        _host = new PartitionHost(
            ImageSource.Config(_directory), _logs, static (_, _) => { }, fetchers: null, static () => true,
            createTier: static _ => null, TimeProvider.System, NullLogger.Instance);
        _host.SubscribeTo(_images.Publisher);
    }

    public void Dispose()
    {
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void Replica_of_this_broker_is_opened()
    {
        _images.Publish(Topic("t"), Partition(0, Local));

        Assert.Equal(ErrorCode.None, _host.Find("t", 0, out Partition? byName));
        Assert.Equal(ErrorCode.None, _host.Find(TopicId, 0, out Partition? byId));
        Assert.Same(byName, byId);
        Assert.True(byName!.IsLeader);
    }

    [Fact]
    public void Remote_and_unknown_partitions_get_different_errors()
    {
        _images.Publish(Topic("t"), Partition(0, Other));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _host.Find("t", 0, out _));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _host.Find("t", 1, out _));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _host.Find("none", 0, out _));
        Assert.Equal(ErrorCode.UnknownTopicId, _host.Find(new Uuid(1, 1), 0, out _));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _host.Find(TopicId, 1, out _));
    }

    [Fact]
    public void Logs_that_a_snapshot_does_not_assign_stay_until_a_person_decides()
    {
        Uuid forgotten = new(6, 6);
        _images.Publish(Topic("t"), Partition(0, Local), Partition(1, Local), Topic("u", forgotten), Partition(0, Local, forgotten));

        _images.PublishSnapshot(Topic("t"), Partition(0, Local), Partition(1, Other));

        Assert.Equal(ErrorCode.None, _host.Find("t", 0, out _));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _host.Find("u", 0, out _));
        Assert.Equal(
            [("t-1", null), ("u-0", null)], _logs.Directories[0].Kept.Strays.Select(stray => ($"{stray.Name}", stray.DeadlineMs)).Order());
    }

    [Fact]
    public void Deleted_topic_is_gone_and_its_name_free()
    {
        _images.Publish(Topic("t"), Partition(0, Local));
        _host.Find("t", 0, out Partition? before);
        _images.Publish(new RemoveTopicRecord { TopicId = TopicId });

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _host.Find("t", 0, out _));
        Assert.Equal(
            ErrorCode.UnknownTopicOrPartition, before!.Append(Batches.Of("a"), 1, Batches.TimestampMs, allowsZstd: true, out _).Error);
        _images.Publish(Topic("t", new Uuid(6, 6)), Partition(0, Local, new Uuid(6, 6)));

        Assert.Equal(ErrorCode.None, _host.Find("t", 0, out Partition? after));
        Assert.NotSame(before, after);
    }

    [Fact]
    public void Topic_config_changes_take_effect_at_once()
    {
        _images.Publish(Topic("t"), Partition(0, Local));
        _host.Find("t", 0, out Partition? partition);
        Assert.Equal(ErrorCode.None, partition!.Append(Batches.Of("a"), 1, Batches.TimestampMs, allowsZstd: true, out _).Error);

        _images.Publish(
            new ConfigRecord
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = "t",
                Name = "max.message.bytes",
                Value = "10",
            });

        Assert.Equal(ErrorCode.MessageTooLarge, partition.Append(Batches.Of("a"), 1, Batches.TimestampMs, allowsZstd: true, out _).Error);
    }

    [Fact]
    public void Replica_on_a_full_disk_is_offline_until_there_is_space()
    {
        _files.IsFull = true;
        _images.Publish(Topic("t"), Partition(0, Local));
        List<Uuid> announced = [];
        _images.Publisher.Subscribe((_, _, changes) => announced.AddRange(changes.ChangedTopics));
        Assert.Equal(ErrorCode.KafkaStorageError, _host.Find("t", 0, out _));
        _host.OpenOffline();
        Assert.Equal(ErrorCode.KafkaStorageError, _host.Find("t", 0, out _));
        Assert.Empty(announced);

        _files.IsFull = false;
        _host.OpenOffline();
        _host.OpenOffline();

        Assert.Equal(ErrorCode.None, _host.Find("t", 0, out Partition? partition));
        Assert.True(partition!.IsLeader);
        Assert.Equal([TopicId], announced);
    }

    [Fact]
    public async Task No_produce_waits_in_a_directory_that_has_failed()
    {
        PartitionRecord followed = Partition(0, Local);
        (followed.Replicas, followed.Isr) = ([Local, Other], [Local, Other]);
        _images.Publish(Topic("t"), followed, Partition(1, Local));
        _host.Find("t", 0, out Partition? partition);
        _host.Find("t", 1, out Partition? neighbor);
        partition!.Append(Batches.Of("a"), -1, Batches.TimestampMs, allowsZstd: true, out _);
        using TimerQueue timers = new(TimeProvider.System);
        Task<ErrorCode> early = CommitAsync();
        Assert.False(early.IsCompleted);

        _files.FailsWrite = true;
        neighbor!.Append(Batches.Of("a"), 1, Batches.TimestampMs, allowsZstd: true, out _);

        Assert.Equal(ErrorCode.KafkaStorageError, await early);
        Assert.Equal(ErrorCode.KafkaStorageError, await CommitAsync());

        async Task<ErrorCode> CommitAsync()
        {
            ProduceResponse.PartitionProduceResponse response = new();
            WaitingProduce pending = new(timers);
            pending.Add(partition, followed.LeaderEpoch, requiredOffset: 1, response);
            await pending.WaitAsync(30_000);
            return response.ErrorCode;
        }
    }

    [Fact]
    public async Task Search_by_time_in_a_log_that_cannot_be_read_is_a_storage_error()
    {
        _images.Publish(Topic("t"), Partition(0, Local));
        _host.Find("t", 0, out Partition? partition);
        partition!.Append(Batches.Of("a"), 1, Batches.TimestampMs, allowsZstd: true, out _);
        Assert.Equal((ErrorCode.None, 0), await SearchAsync(Batches.TimestampMs));

        _files.FailsRead = true;
        Assert.Equal((ErrorCode.KafkaStorageError, -1), await SearchAsync(Batches.TimestampMs));
        Assert.Equal((ErrorCode.None, 1), await SearchAsync(-1));

        // Only a read failed, so the directory stays online.
        _files.FailsRead = false;
        Assert.Equal((ErrorCode.None, 0), await SearchAsync(Batches.TimestampMs));
    }

    private async Task<(ErrorCode Error, long Offset)> SearchAsync(long timestamp)
    {
        ListOffsetsRequest request =
            TestRequests.ListOffset("t", 0, timestamp);
        using TimerQueue timers = new(TimeProvider.System);
        ListOffsetsResponse response = await new ListOffsetsHandler(_host, new DiskReadThreads(timers))
            .HandleAsync(AdministrationFixture.Context(ApiKey.ListOffsets, 7), request, default);
        ListOffsetsResponse.ListOffsetsPartitionResponse found = response.Topics[0].Partitions[0];
        return (found.ErrorCode, found.Offset);
    }

    private static TopicRecord Topic(string name, Uuid? id = null) => new() { Name = name, TopicId = id ?? TopicId };

    private static PartitionRecord Partition(int index, int leader, Uuid? topicId = null) => new()
    {
        TopicId = topicId ?? TopicId,
        PartitionId = index,
        Replicas = [leader],
        Isr = [leader],
        Leader = leader,
        LeaderEpoch = 0,
        PartitionEpoch = 0,
        Directories = [Uuid.Zero],
    };
}
