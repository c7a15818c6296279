using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Compacted;

/// <summary>Compares the replicas of the compacted partition with all records that were ever committed to it.</summary>
internal sealed class TableChecks(ClusterHistory history)
{
    private readonly List<Entry> _committed = [];
    private readonly long[] _onDisk = new long[history.Machines.Length];
    private readonly Dictionary<int, Entry[]> _removedBeforeAssignment = [];

    private enum Kind
    {
        Value,
        Tombstone,
        Commit,
        Abort,
    }

    /// <summary>Call it before each round of the cleaner.</summary>
    public void NoteCommitted(PartitionLog log) => _committed.AddRange(Read(log, _committed.Count));

    public void NoteOnDisk(int id, long endOffset) => _onDisk[id] = Math.Max(_onDisk[id], endOffset);

    /// <summary>Nothing can have been held for a replica before it existed.</summary>
    public void NoteNew(int id) => NoteOnDisk(id, _committed.Count);

    /// <summary>Call it when the metadata first has a new replica. For a wiped disk, that is when the old one leaves the ISR.</summary>
    public void NoteAssigned(int id, IEnumerable<PartitionLog> sources) => _removedBeforeAssignment[id] =
    [
        .. sources.SelectMany(log =>
            _committed.Where(entry => entry.Kind != Kind.Value && entry.Offset < log.HighWatermark).Except(Read(log, 0))),
    ];

    /// <summary>A log has every tombstone and marker that is not on the disks of all replicas.</summary>
    public void CheckHeld(int id, PartitionLog log)
    {
        long everywhere = history.Metadata.Placement(CompactionHistory.Table).Replicas
            .Min(replica => Math.Max(_onDisk[replica], history.Machines[replica].LastLog(log.TopicPartition)?.RecoveryPoint ?? 0));
        var needed = _committed.Where(entry => entry.Kind != Kind.Value && entry.Offset >= everywhere && entry.Offset < log.HighWatermark);
        if (needed.Except(Read(log, everywhere)).FirstOrDefault() is { } removed)
        {
            throw new InvariantViolation("TombstoneHeld", $"broker {id} has removed {removed}, but a disk ends at {everywhere}");
        }
    }

    /// <summary>A read_committed consumer gets the same from a replica as from the log without compaction.</summary>
    public void CheckContent(int id, PartitionLog log)
    {
        NoteCommitted(log);
        var differences = Outcome(Read(log, 0));
        differences.SymmetricExceptWith(Outcome(_committed));

        // As in Apache Kafka, a new replica may get a record from one leader whose tombstone or marker the next had already removed.
        foreach (Entry removed in _removedBeforeAssignment.GetValueOrDefault(id, []))
        {
            long? key = KeyDecidedBy(removed);
            differences.RemoveWhere(difference => difference.Entry.Key == key && difference.Entry.Offset < removed.Offset);
        }

        if (differences.Count > 0) throw new InvariantViolation("SameTable", $"broker {id} differs in {differences.First()}");
    }

    // A transaction has one record.
    private long? KeyDecidedBy(Entry end) => end.Kind == Kind.Tombstone ? end.Key
        : _committed.FindLast(entry => entry.Offset < end.Offset && entry.ProducerId == end.ProducerId) is { Kind: Kind.Value } written
            ? written.Key : null;

    // The latest value of each key, and the records of open transactions.
    private static HashSet<(Entry Entry, bool IsOpen)> Outcome(List<Entry> entries)
    {
        var records = entries.Where(static entry => entry.Kind <= Kind.Tombstone).ToLookup(entry => entry.ProducerId < 0 ? Kind.Commit
            : entries.Find(end => end.Offset > entry.Offset && end.ProducerId == entry.ProducerId && end.Kind >= Kind.Commit)?.Kind);
        return
        [
            .. records[Kind.Commit].Reverse().DistinctBy(static entry => entry.Key).Where(static entry => entry.Kind == Kind.Value)
                .Select(static entry => (entry, false)),
            .. records[null].Select(static entry => (entry, true)),
        ];
    }

    private static List<Entry> Read(PartitionLog log, long offset)
    {
        List<Entry> entries = [];
        while (offset < log.HighWatermark)
        {
            LogSlice slice = log.Read(offset, 1, log.LogEndOffset, atLeastOneBatch: true);
            using var lease = slice.Lease;
            if (RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView batch) != RecordBatchStatus.Ok)
            {
                throw new InvariantViolation("Read", $"{slice.Status} at {offset}");
            }

            offset = batch.NextOffset;
            using RecordReader records = new(batch);
            if (!records.MoveNext()) continue;
            Kind kind = batch.IsControl ? (AbortedRecords.IsAbort(batch) ? Kind.Abort : Kind.Commit)
                : records.Current.HasValue ? Kind.Value : Kind.Tombstone;
            entries.Add(new(batch.BaseOffset, kind, batch.IsControl ? 0 : BitConverter.ToInt64(records.Current.Key), batch.ProducerId));
        }

        return entries;
    }

    private sealed record Entry(long Offset, Kind Kind, long Key, long ProducerId);
}
