using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Remote;

/// <summary>What a log has to know of its remote part in order to continue after it.</summary>
/// <param name="LogStartOffset">Where the remote part begins.</param>
/// <param name="NextOffset">Where it ends.</param>
/// <param name="Epochs">Its leader epochs.</param>
/// <param name="Snapshot">The producer snapshot at <paramref name="NextOffset"/>.</param>
public sealed record LogHead(long LogStartOffset, long NextOffset, IReadOnlyList<EpochStart> Epochs, byte[] Snapshot)
{
    /// <summary>Reads the objects of a remote segment; null if one of them is malformed or belongs to other offsets.</summary>
    public static LogHead? TryParse(long logStartOffset, long nextOffset, byte[] epochCheckpoint, byte[] snapshot)
    {
        EpochStart[] epochs = [.. EpochCheckpoint.Parse(epochCheckpoint).Where(entry => entry.StartOffset < nextOffset)];
        return epochs.Length > 0 && ProducerSnapshot.Parse(snapshot)?.All(producer => producer.LastOffset < nextOffset) == true
            ? new LogHead(Math.Max(logStartOffset, epochs[0].StartOffset), nextOffset, epochs, snapshot)
            : null;
    }
}
