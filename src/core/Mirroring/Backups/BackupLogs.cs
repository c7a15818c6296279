using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>What a backup has of each partition, as the destination of a copier. Calls for different partitions may overlap.</summary>
/// <param name="run">A name that no other run has.</param>
/// <param name="report">Gets the warnings.</param>
public sealed class BackupLogs(IBackupStore store, string run, CopyReport report)
{
    private readonly Dictionary<TopicPartition, BackupLog> _logs = [];
    private int _objects;

    public BackupLog this[TopicPartition partition]
    {
        get => _logs[partition];
        internal set => _logs[partition] = value;
    }

    /// <exception cref="CopyException">Its object is lost.</exception>
    public byte[] ReadLastBatch(PartitionCopy copy)
    {
        BackupLog log = _logs[copy.Key];
        try
        {
            return store.ReadVerified(log.Objects[^1])[^log.Copied.LastBatch!.Bytes..];
        }
        catch (LostObjectException lost)
        {
            throw new CopyException(lost.Message) { NeedsNewCopy = true };
        }
    }

    public bool TryRestart(PartitionCopy copy, string reason)
    {
        if (!_logs[copy.Key].TryRestart(isReplaced: true)) return false;
        report.Warn($"{copy.Key} is copied anew, and earlier restore points keep the earlier records. {reason}");
        return true;
    }

    /// <summary>The object that is to hold a piece; null if it needs none.</summary>
    public (LogObject Object, BatchMark LastBatch)? Describe(PartitionCopy copy, Piece piece) =>
        piece.Batches.IsEmpty || piece.Range.IsEmpty ? null : LogObjects.Describe(
            piece.Batches.Span, offset => BackupKeys.OfLog(copy.Topic, copy.Index, offset, $"{run}-{Interlocked.Increment(ref _objects)}"));
}
