using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Copying.Stores;

/// <summary>Stores each piece as an object, straight from the buffer of its fetch. No object is ever changed.</summary>
public sealed class BackupDestination(BackupStore store, BackupLogs logs) : ILogDestination
{
    // For each lane. A directory store refuses more than 256 calls at once.
    private const int WritesAtOnce = 8;

    public Dictionary<PartitionCopy, CopiedLog> Open(IReadOnlyList<PartitionCopy> copies) =>
        copies.ToDictionary(static copy => copy, copy => logs[copy.Key].Copied);

    public byte[] ReadLastBatch(PartitionCopy copy, long end) => logs.ReadLastBatch(copy);

    public Task AppendAsync(IReadOnlyList<(PartitionCopy Copy, Piece Piece)> pieces) => Parallel.ForEachAsync(
        pieces, new ParallelOptions { MaxDegreeOfParallelism = WritesAtOnce }, (each, _) => WriteAsync(each.Copy, each.Piece));

    public bool TryRestart(PartitionCopy copy, string reason) => logs.TryRestart(copy, reason);

    private async ValueTask WriteAsync(PartitionCopy copy, Piece piece)
    {
        (LogObject Object, BatchMark)? stored = logs.Describe(copy, piece);
        try
        {
            if (stored is { } added) await store.WriteAsync(added.Object, piece.Batches);
            logs[copy.Key].Add(piece, stored);
        }
        catch (ObjectStoreException failure)
        {
            if (failure.Error == ObjectStoreError.Retriable) copy.Interrupt(failure.Message);
            else copy.Fail(new(failure.Message));
        }
    }
}
