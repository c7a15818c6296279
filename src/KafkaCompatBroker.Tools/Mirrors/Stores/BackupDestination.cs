using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Mirrors.Copying;

namespace KafkaCompatBroker.Tools.Mirrors.Stores;

/// <summary>Stores each piece as an object, straight from the buffer of its fetch. No object is ever changed.</summary>
/// <param name="store">The store.</param>
/// <param name="logs">What the backup has of each partition.</param>
/// <param name="run">A name that no other run has.</param>
/// <param name="report">Gets the warnings.</param>
internal sealed class BackupDestination(
    BackupStore store, IReadOnlyDictionary<TopicPartition, BackupLog> logs, string run, CopyReport report)
    : ILogDestination
{
    // For each lane. A directory store refuses more than 256 calls at once.
    private const int WritesAtOnce = 8;

    private int _objects;

    public Dictionary<PartitionCopy, CopiedLog> Open(IReadOnlyList<PartitionCopy> copies) =>
        copies.ToDictionary(static copy => copy, copy => logs[copy.Key].Copied);

    public byte[] ReadLastBatch(PartitionCopy copy, long end)
    {
        BackupLog log = logs[copy.Key];
        try
        {
            return store.ReadVerified(log.Objects[^1])[^log.Copied.LastBatch!.Bytes..];
        }
        catch (ObjectStoreException lost) when (lost.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            throw new CopyException(lost.Message) { NeedsNewCopy = true };
        }
    }

    public Task AppendAsync(IReadOnlyList<(PartitionCopy Copy, Piece Piece)> pieces) => Parallel.ForEachAsync(
        pieces, new ParallelOptions { MaxDegreeOfParallelism = WritesAtOnce }, (each, _) => WriteAsync(each.Copy, each.Piece));

    public bool TryRestart(PartitionCopy copy, string reason)
    {
        if (!logs[copy.Key].TryRestart(isReplaced: true)) return false;
        report.Warn($"{copy.Key} is copied anew, and earlier points keep the earlier records. {reason}");
        return true;
    }

    private async ValueTask WriteAsync(PartitionCopy copy, Piece piece)
    {
        (LogObject Object, BatchMark)? stored = piece.Batches.IsEmpty || piece.Range.IsEmpty ? null : LogObjects.Describe(
            piece.Batches.Span, offset => BackupKeys.OfLog(copy.Topic, copy.Index, offset, $"{run}-{Interlocked.Increment(ref _objects)}"));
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
