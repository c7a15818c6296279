using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>Takes the place of the threads that copy: each step fetches and appends once for some partitions.</summary>
/// <param name="backup">The destination of a backup; null if the destination is a cluster.</param>
/// <param name="objects">The source of a restore; null if the source is a cluster.</param>
internal sealed class ModelCopier(CopyHistory history, BackupLogs? backup = null, ObjectSalvage? objects = null) : ICopier
{
    private readonly HashSet<(TopicPartition, long)> _sentBeyondWatermark = [];

    // Null for a partition that is never opened again.
    private readonly Dictionary<PartitionCopy, long?> _dueMs = [];

    public long Bytes { get; private set; }

    public bool IsThrottled => false;

    public void Throttle(long bytes) => history.Turn(bytes / 100);

    public void Add(IEnumerable<PartitionCopy> copies)
    {
        foreach (PartitionCopy copy in copies) _dueMs[copy] = 0;
    }

    public void Dispose() => _dueMs.Clear();

    public void Step()
    {
        foreach (PartitionCopy copy in _dueMs.Keys.Where(copy => _dueMs[copy] <= history.WallClockMs).ToArray())
        {
            if (copy.IsRemoved || copy.IsDone || history.Random.Chance(200)) continue;
            if (copy.IsOpen) Copy(copy);
            else Open(copy);
            _dueMs[copy] = history.WallClockMs + (copy.IsOpen ? history.FetchPauseMs(copy.Topic.Name)
                : copy.Release((each, reason) => backup?.TryRestart(each, reason) == true, history.WallClockMs));
        }
    }

    private ModelLog? SourceOf(PartitionCopy copy) => history.Source.Served(copy.Key, copy.Topic.Id);

    private ModelLog? TargetOf(PartitionCopy copy) => history.Destination.Served(new(copy.Target.Name, copy.Index), copy.Target.Id);

    private void Open(PartitionCopy copy)
    {
        PointPartition? stored = objects is null ? null : copy.Topic.Partitions[copy.Index];
        LogRange? range = stored is not null ? new(stored.Start, stored.End) : SourceOf(copy) is { } log ? new(log.Start, log.End) : null;
        if (range is not null && backup is not null)
        {
            copy.TryOpen(backup[copy.Key].Copied, new(0, range.Value), () => backup.ReadLastBatch(copy));
        }
        else if (range is not null && TargetOf(copy) is { } target)
        {
            byte[] last = target.Batches.LastOrDefault()?.Bytes ?? [];
            BatchMark? mark = RecordBatchView.TryRead(last, out var batch) == RecordBatchStatus.Ok ? SameLog.MarkOf(batch) : null;
            CopiedLog copied = new(new(target.Start, target.End), mark) { FindOpenTransactions = () => target.OpenIn(copy.Key) };
            copy.TryOpen(copied, new(0, range.Value), () => last);
        }
        else
        {
            copy.Interrupt("The partition has no leader.");
        }
    }

    private void Copy(PartitionCopy copy)
    {
        Fetched fetched = copy.Cursor.IsAtLimit || copy.IsHeld ? default : objects is null ? Fetch(copy) : Read(copy);
        Piece? piece = copy.IsOpen ? copy.Take(fetched, history.WallClockMs) : null;
        if (!copy.IsOpen) return;
        copy.Settle(piece);
        if (piece is null) return;
        Bytes += piece.Batches.Length;
        if (backup is null) Append(copy, piece);
        else Store(copy, piece, backup);
        if (copy.IsOpen) copy.Confirm(piece.Range.End);
    }

    private Fetched Fetch(PartitionCopy copy)
    {
        long offset = copy.Cursor.FetchOffset;
        if (SourceOf(copy) is not { } log || offset < log.Start || offset > log.End)
        {
            copy.Interrupt("The partition has no leader, or the offset is out of range.");
            return default;
        }

        Fetched fetched = log.Fetch(offset, history.Random.Next(1, 6));

        // Kafka notes the high watermark of a response before it reads the log. The next response has one above the batches of this one.
        return history.Has(CopyFeatures.BusySource) && offset >= copy.Source.Range.End && log.Batches is [.., var last]
            && last.BaseOffset >= offset && _sentBeyondWatermark.Add((copy.Key, last.BaseOffset))
            ? fetched with { Range = new(log.Start, last.BaseOffset) } : fetched;
    }

    private Fetched Read(PartitionCopy copy)
    {
        LogObject? next = copy.Topic.Partitions[copy.Index].Objects.FirstOrDefault(stored => stored.NextOffset > copy.Cursor.FetchOffset);
        try
        {
            return next is null ? new(default, copy.Source.Range, IsGapToEnd: true)
                : new(objects!.Read(copy.Key, next), copy.Source.Range with { End = Math.Max(copy.Source.Range.End, next.NextOffset) });
        }
        catch (LostObjectException lost)
        {
            copy.Fail(new(lost.Message));
            return default;
        }
    }

    private void Append(PartitionCopy copy, Piece piece)
    {
        if (TargetOf(copy) is not { } log || log.End != piece.ExpectedEnd)
        {
            copy.Interrupt("Another command is copying the partition too.");
        }
        else if (history.Destination.Topics[copy.Target.Name].Note!.IsStopped)
        {
            copy.Fail(new("The topic is not being copied."));
        }
        else
        {
            log.Append(piece.Batches.Span);
            log.DeleteBefore(piece.Range.Start);
            if (copy.Target.Name == Connector.Positions) new CopyPromises(history).CheckConnector();
            if (!history.IsMirror && history.Destination.Mirrors.SpareBytes < 0) throw new InvariantViolation("no full disk", "restore");
            if (history.HasFaults && history.Random.Chance(20)) copy.Interrupt("The response was lost.");
        }
    }

    private void Store(PartitionCopy copy, Piece piece, BackupLogs logs)
    {
        (LogObject Object, BatchMark)? stored = logs.Describe(copy, piece);
        if (stored is { } added) history.Store.Objects.Add(added.Object.Key, (piece.Batches.ToArray(), history.WallClockMs));
        logs[copy.Key].Add(piece, stored);
    }
}
