using KafkaCompatBroker.Broker.Partitions.Elections;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Broker 1 has noted that broker 2 went down at offset 50. It starts with metadata in which broker 2 is not fenced.</summary>
public sealed class FencedReplicasTests : IDisposable
{
    private static readonly TopicIdPartition Id = new(new Uuid(5, 5), 0);

    private readonly string _directory = Directory.CreateTempSubdirectory("fenced-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(7, new[] { 1, 2 }, true)]
    [InlineData(9, new[] { 1, 2 }, true)]
    [InlineData(5, new[] { 1, 2 }, false)]
    [InlineData(7, new[] { 1 }, false)]
    public void The_note_still_counts_only_if_the_metadata_is_older(long notedEpoch, int[] lastKnownElr, bool isBehind)
    {
        using LogStore logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance);
        logs.Absent.Change([(new(Id, BrokerId: 2, notedEpoch), 50)], []);
        ImageSource images = new();
        images.Publisher.Subscribe((_, after, changes) => new FencedReplicas(brokerId: 1, logs).Update(after, changes));

        images.Publish(
            new RegisterBrokerRecord { BrokerId = 2, BrokerEpoch = 7, Fenced = false },
            new TopicRecord { Name = "t", TopicId = Id.TopicId },
            new PartitionRecord { TopicId = Id.TopicId, PartitionId = 0, Replicas = [1, 2], Leader = -1, LastKnownElr = lastKnownElr });
        images.Publish(new BrokerRegistrationChangeRecord { BrokerId = 2, BrokerEpoch = 7, Fenced = 1 });

        MetadataImage image = images.Publisher.Image;
        Assert.Equal(isBehind, FencedReplicas.Behind(logs, image, Id, image.Topic("t")!.Partitions[0], endOffset: 90) is [2]);
    }
}
