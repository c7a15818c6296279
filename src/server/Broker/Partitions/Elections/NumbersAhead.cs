using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Elections;

/// <summary>
/// The leader epochs and producer ids that this broker's logs have used, but that the metadata has not handed out. They are reported until
/// the controller has moved past them. A lower epoch would make replicas truncate the wrong records, and a producer that got a used id
/// would have its batches dropped as duplicates. Thread-safe.
/// </summary>
public sealed partial class NumbersAhead(Func<bool> canControllerMove, TimeProvider time, ILogger logger)
{
    // A controller may not have registered yet. One of Apache Kafka never moves, and the replica goes on as there.
    private const long UnknownControllerWaitMs = 10_000;

    private readonly ConcurrentDictionary<TopicIdPartition, Wait> _epochs = new();
    private long _producerId = -1;
    private long _producerIdSinceMs;

    /// <summary>There is something new to report. The handler must not block.</summary>
    public event Action? Found;

    /// <summary>Notes that an epoch is in use and must not be handed out again. False if the replica has to go on all the same.</summary>
    public bool MustWait(PartitionLog log, int leaderEpoch, int usedEpoch)
    {
        if (usedEpoch > UsedNumbers.EpochMax) return false;

        TopicIdPartition id = new(log.TopicId, log.TopicPartition.Partition);
        if (_epochs.TryGetValue(id, out Wait known) && known.UsedEpoch >= usedEpoch) return MayBeMoved(known.SinceMs);

        _epochs[id] = new(usedEpoch, time.MonotonicMs());
        EpochAhead(logger, log.TopicPartition, usedEpoch, leaderEpoch);
        Found?.Invoke();
        return true;
    }

    /// <summary>Finds the highest producer id in the logs. Call it once, when they are open.</summary>
    public void FindProducerId(IEnumerable<PartitionLog> logs)
    {
        _producerIdSinceMs = time.MonotonicMs();
        Volatile.Write(ref _producerId, logs.SelectMany(static log => log.Producers.Active()).Select(static producer => producer.ProducerId)
            .Where(static id => id <= UsedNumbers.ProducerIdMax).DefaultIfEmpty(-1).Max());
    }

    /// <summary>The producer id to report; -1 if there is none.</summary>
    public long ProducerId(MetadataImage image) =>
        Volatile.Read(ref _producerId) is var id && id >= image.NextProducerId && MayBeMoved(_producerIdSinceMs) ? id : -1;

    /// <summary>The epochs to report. It forgets those that the metadata has passed.</summary>
    public ReportReplicasRequest.EpochData[] Epochs(MetadataImage image)
    {
        List<ReportReplicasRequest.EpochData> ahead = [];
        foreach ((TopicIdPartition id, Wait wait) in _epochs)
        {
            // The replicas of a new topic are opened before the image has it.
            int? current = image.Topic(id.TopicId)?.Partition(id.Partition)?.LeaderEpoch;
            if (current > wait.UsedEpoch || (current is null && HasWaited(wait.SinceMs)))
            {
                _epochs.TryRemove(KeyValuePair.Create(id, wait));
            }
            else if (MayBeMoved(wait.SinceMs))
            {
                ahead.Add(
                    new() { TopicId = id.TopicId, PartitionIndex = id.Partition, LeaderEpoch = current ?? -1, UsedEpoch = wait.UsedEpoch });
            }
        }

        return [.. ahead];
    }

    private bool MayBeMoved(long sinceMs) => canControllerMove() || !HasWaited(sinceMs);

    private bool HasWaited(long sinceMs) => time.MonotonicMs() - sinceMs >= UnknownControllerWaitMs;

    [LoggerMessage(287, LogLevel.Warning,
        "{Partition} has records of leader epoch {UsedEpoch}, but the metadata is at epoch {LeaderEpoch}: it was rolled back, or the "
        + "segments come from elsewhere. The replica waits until the controller has raised the epoch")]
    private static partial void EpochAhead(ILogger logger, TopicPartition partition, int usedEpoch, int leaderEpoch);

    private readonly record struct Wait(int UsedEpoch, long SinceMs);
}
