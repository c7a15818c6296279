using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>
/// The model of a partition whose disks are restored: the batches that clients have seen, by offset. A restore sets it to that of the copy.
/// Every batch has one record, and no two are alike.
/// </summary>
internal sealed class RestoreChecks(ClusterHistory history)
{
    private readonly Dictionary<(int Epoch, long Offset), BatchFacts> _byName = [];

    // For each batch, the model to which it was appended.
    private readonly Dictionary<BatchFacts, SortedDictionary<long, BatchFacts>> _origins = [];
    private readonly HashSet<long> _undecidedOffsets = [];
    private SortedDictionary<long, BatchFacts> _model = [];
    private bool _hasLostMetadata;
    private long _highestLogStart;
    private long _highestDeletion;

    /// <summary>Whether the last restore left a tiered partition, and the controller's clock is right and was never ahead.</summary>
    public bool AreEpochsFromClock { get; set; } = true;

    /// <summary>Whether the metadata certainly lists a segment.</summary>
    public bool HasRemotePart =>
        !_hasLostMetadata && Logs is [_, ..] logs && logs.All(static log => log.Tier.LocalStartOffset > log.LogStartOffset);

    public long End => _model.Count == 0 ? 0 : _model.Keys.Max() + 1;

    /// <summary>Where the segments end that the log must continue after, since its last restore; 0 if nothing is promised.</summary>
    public long ContinuedEnd { get; set; }

    /// <summary>The end of the last complete segment in the store.</summary>
    public long StoredEnd => StoredLogs.Where(stored => IsComplete(stored.Key)).SelectMany(static stored => BatchesOf(stored.Value))
        .Select(static batch => batch.NextOffset).DefaultIfEmpty().Max();

    private PartitionLog[] Logs =>
        [.. history.Machines.Select(static machine => machine.LastLog(RestoreHistory.Name)).OfType<PartitionLog>()];

    private IEnumerable<KeyValuePair<string, byte[]>> StoredLogs =>
        history.Objects.Where(static stored => stored.Key.EndsWith(".log", StringComparison.Ordinal));

    /// <summary>Returns what sets the model back to this moment.</summary>
    public Action Snapshot()
    {
        SortedDictionary<long, BatchFacts> copy = new(_model);
        return () => _model = new(copy);
    }

    public void NoteLostMetadata() => _hasLostMetadata = true;

    public void NoteDeletion(long beforeOffset) => _highestDeletion = Math.Max(_highestDeletion, beforeOffset);

    public void NoteLogStarts() =>
        _highestLogStart = Logs.Select(static log => log.LogStartOffset).Append(_highestLogStart).Max();

    /// <summary>One name, one record: a leader has appended a batch, which disks, copies and objects may have from now on.</summary>
    public void Appended(BatchFacts batch)
    {
        _origins[batch] = _model;
        if (_byName.TryAdd((batch.Epoch, batch.Offset), batch) || !AreEpochsFromClock) return;
        throw new InvariantViolation("OneName", $"{batch} has the name of {_byName[(batch.Epoch, batch.Offset)]}");
    }

    /// <summary>Nothing changes: a client was told that the log has a batch, by an acknowledgment or by a fetch.</summary>
    public void Seen(BatchFacts batch, long logStartOffset)
    {
        if (!_model.TryAdd(batch.Offset, batch) && _model[batch.Offset] != batch)
        {
            throw new InvariantViolation("NothingChanges", $"{batch} has replaced {_model[batch.Offset]}");
        }

        // No mixed history: a batch that the log has adopted follows the same batches here as where it was written.
        if (_origins.GetValueOrDefault(batch) is not { } origin || origin == _model) return;
        foreach ((long offset, BatchFacts earlier) in origin.Where(entry => entry.Key >= logStartOffset && entry.Key < batch.Offset))
        {
            if (_model.GetValueOrDefault(offset, earlier) == earlier) continue;
            throw new InvariantViolation("OneHistory", $"{batch} was written after {earlier}, but follows {_model[offset]}");
        }
    }

    /// <summary>The log has all that clients have seen, and has not abandoned the segments that continue it.</summary>
    public void CheckEnd(long end)
    {
        if (end < End) throw new InvariantViolation("NothingChanges", $"{RestoreHistory.Name} ends at {end} instead of {End}");
        if (end < ContinuedEnd) throw new InvariantViolation("Continues", $"the log ends at {end}, and its segments at {ContinuedEnd}");
    }

    /// <summary>A reader of committed records has taken or skipped a batch of a transaction.</summary>
    public void CheckOutcome(BatchFacts batch, bool isSkipped)
    {
        BatchFacts? marker = _model.Values.FirstOrDefault(
            later => later.Offset > batch.Offset && later.ProducerId == batch.ProducerId && later.Marker is not null);
        if (marker?.Marker == isSkipped) throw new InvariantViolation("ReadCommitted", $"{batch} is {(isSkipped ? "hidden" : "shown")}");
    }

    /// <summary>Deletion has a reason: without a retention by size, the log starts no later than some client has asked for.</summary>
    public void CheckLogStart(long offset, bool hasRetention)
    {
        if (offset <= _highestDeletion || hasRetention) return;
        throw new InvariantViolation("DeletedForReason", $"the log starts at {offset}, but the deletions reach {_highestDeletion}");
    }

    /// <summary>After a complete rebuild, a read may fail only if a history that was undone since has deleted the segment.</summary>
    public void CheckUnreadable(long offset, string error)
    {
        NoteLogStarts();
        BatchFacts? known = _model.GetValueOrDefault(offset);
        bool isStored = StoredLogs.Any(stored => IsComplete(stored.Key) && BatchesOf(stored.Value).Contains(known!));
        if (_undecidedOffsets.Contains(offset) || (!isStored && offset < _highestLogStart)) return;
        throw new InvariantViolation("Readable", $"offset {offset} gives {error}; the store has it: {isStored}");
    }

    /// <summary>Removes segments that a rebuild has refused, which it may do only if they have counted epochs.</summary>
    /// <param name="onlyForeign">Whether only those go that are known to have records of another history.</param>
    public void MoveAway(HashSet<Uuid> refused, bool onlyForeign)
    {
        foreach (Uuid id in refused.Where(id => StoredLogs.Any(stored => IsOf(stored.Key, id))))
        {
            List<BatchFacts> batches = BatchesOf(StoredLogs.Single(stored => IsOf(stored.Key, id)).Value);
            if (batches.TrueForAll(batch => ClockEpochs.IsUnique(batch.Epoch, history.Machines[0].Clock.WallMs)))
            {
                throw new InvariantViolation("Rebuilt", $"segment {id} is refused");
            }

            bool isForeign = batches.Exists(batch => batch.Offset >= End || _model.GetValueOrDefault(batch.Offset, batch) != batch);
            if (onlyForeign && !isForeign) continue;
            foreach (BatchFacts batch in isForeign ? [] : batches)
            {
                _undecidedOffsets.Add(batch.Offset);
                NoteDeletion(batch.NextOffset);
            }

            foreach (string key in history.Objects.Keys.Where(key => IsOf(key, id)).ToArray()) history.Objects.Remove(key);
        }
    }

    /// <summary>No rebuild lists the rest of an interrupted upload. It can suspend the retention, whose warning advises this.</summary>
    public void MoveAwayIncomplete()
    {
        foreach (string key in history.Objects.Keys.Where(key => !key.StartsWith('.') && !IsComplete(key)).ToArray())
        {
            history.Objects.Remove(key);
        }
    }

    /// <summary>A complete segment that is left after a rebuild and the retention; null if there is none.</summary>
    public string? FindOrphan() => StoredLogs.Select(static stored => stored.Key).FirstOrDefault(IsComplete);

    private static List<BatchFacts> BatchesOf(ReadOnlySpan<byte> bytes)
    {
        List<BatchFacts> found = [];
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (!LostBatch.Is(batch)) found.AddRange(BatchFacts.In(batch.Bytes, RestoreHistory.Name));
        }

        return found;
    }

    private static bool IsOf(string key, Uuid segmentId) => key.Contains($"-{segmentId}.", StringComparison.Ordinal);

    private bool IsComplete(string key) => ((string[])["log", "index", "timeindex", "snapshot", "leader_epoch_checkpoint"])
        .All(suffix => history.Objects.ContainsKey(Path.ChangeExtension(key, suffix)));
}
