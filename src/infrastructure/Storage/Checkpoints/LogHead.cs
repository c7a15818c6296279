using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>What a log has to know of its remote part in order to continue after it.</summary>
/// <param name="LogStartOffset">Where the remote part begins.</param>
/// <param name="NextOffset">Where it ends.</param>
/// <param name="Epochs">Its leader epochs.</param>
/// <param name="Snapshot">The producer snapshot at <paramref name="NextOffset"/>.</param>
public sealed record LogHead(long LogStartOffset, long NextOffset, IReadOnlyList<EpochStart> Epochs, byte[] Snapshot);
