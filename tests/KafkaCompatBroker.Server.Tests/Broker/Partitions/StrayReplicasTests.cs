using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Broker 1 starts with a log of leader epoch 3 that the metadata does not assign to it.</summary>
public sealed class StrayReplicasTests : IDisposable
{
    private static readonly Uuid TopicId = new(5, 5);
    private static readonly TopicRecord Topic = new() { Name = "t", TopicId = TopicId };

    private readonly string _directory = Directory.CreateTempSubdirectory("strays-").FullName;
    private readonly ImageSource _images = new();
    private readonly LogStore _logs;
    private readonly StrayReplicas _strays;

    public StrayReplicasTests()
    {
        _logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance);
        _logs.GetOrCreate(new("t", 0), TopicId, new LogConfig())
            .Append(Batches.Of("a"), new AppendContext(LeaderEpoch: 3, AppendOrigin.Client, Batches.TimestampMs));
        _strays = new StrayReplicas(brokerId: 1, _logs);
        _images.Publisher.Subscribe(_strays.Observe);
    }

    public void Dispose()
    {
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void It_stays_if_the_metadata_does_not_know_its_topic() => Assert.Equal(StrayKind.Unexplained, SetAside());

    [Fact]
    public void It_stays_if_its_topic_is_only_missing_in_a_snapshot()
    {
        _images.Publish(Topic, Placement([1], leaderEpoch: 3));
        _images.PublishSnapshot();

        Assert.Equal(StrayKind.Unexplained, SetAside());
    }

    [Fact]
    public void It_expires_if_the_node_has_read_the_deletion()
    {
        _images.Publish(Topic, Placement([1], leaderEpoch: 3));
        _images.Publish(new RemoveTopicRecord { TopicId = TopicId });

        Assert.Equal(StrayKind.Obsolete, SetAside());
    }

    [Theory]
    [InlineData(new[] { 2, 3 }, 4, StrayKind.Obsolete)]
    [InlineData(new[] { 2 }, 4, StrayKind.Unexplained)]
    [InlineData(new[] { 2, 3 }, 3, StrayKind.Unexplained)]
    public void On_other_brokers_it_needs_a_full_ISR_and_a_later_epoch_to_expire(int[] isr, int leaderEpoch, StrayKind expected)
    {
        _images.Publish(
            Topic, Placement([1, 2, 3], leaderEpoch - 1),
            new PartitionChangeRecord { TopicId = TopicId, PartitionId = 0, Replicas = [2, 3], Isr = isr, Leader = 2 });

        Assert.Equal(expected, SetAside());
    }

    [Fact]
    public void It_stays_if_the_metadata_has_never_had_it_on_this_broker()
    {
        _images.Publish(Topic, Placement([2, 3], leaderEpoch: 9));

        Assert.Equal(StrayKind.Unexplained, SetAside());
    }

    private static PartitionRecord Placement(int[] replicas, int leaderEpoch) =>
        new() { TopicId = TopicId, PartitionId = 0, Replicas = replicas, Isr = replicas, Leader = replicas[0], LeaderEpoch = leaderEpoch };

    private StrayKind SetAside()
    {
        _strays.SetAside(_images.Publisher.Image);
        return Assert.Single(_logs.Directories[0].Kept.Strays).Kind;
    }
}
