using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>The truth about one partition: every batch that was ever below the high watermark of a replica.</summary>
internal sealed class CommittedBatches(TopicPartition name)
{
    private readonly Dictionary<long, BatchFacts> _lastOfProducers = [];
    private readonly Dictionary<long, BatchFacts> _lastRecords = [];

    public List<BatchFacts> All { get; } = [];

    /// <summary>The offsets of batches that were damaged on every replica. No other may be given up.</summary>
    public HashSet<long> WithoutCopy { get; } = [];

    /// <summary>Where the gap before a copied batch begins, by offset and checksum. It counts as a part of the batch.</summary>
    public Dictionary<(long BaseOffset, uint Crc), long> GapStarts { get; } = [];

    public long End => All is [.., var last] ? last.NextOffset : 0;

    /// <summary>What a reader of committed data gets.</summary>
    public IEnumerable<BatchFacts> Visible =>
        All.Where(batch => batch.Marker is null && (!batch.IsTransactional || OutcomeOf(batch) == true));

    public BatchFacts? At(long offset)
    {
        BinarySearch search = new(All.Count);
        while (!search.IsDone) search.Narrow(All[search.Middle].Offset <= offset);
        return offset >= 0 && offset < End ? All[search.Passing - 1] : null;
    }

    /// <summary>Whether the transaction of a batch was committed; null while it is open.</summary>
    public bool? OutcomeOf(BatchFacts batch) =>
        All.Find(later => later.Offset > batch.Offset && later.ProducerId == batch.ProducerId && later.Marker is not null)?.Marker;

    /// <summary>A replica considers a batch committed; it must be a known batch or the next one.</summary>
    public void Confirm(int broker, BatchFacts batch)
    {
        if (batch.Offset != End)
        {
            if (batch == At(batch.Offset)) return;
            throw new InvariantViolation("LogMatching", $"{name} on {broker} has {batch}; committed is {At(batch.Offset)}");
        }

        if (batch.ProducerId >= 0) CheckProducer(batch);
        All.Add(batch);
    }

    // No fenced epoch, no record behind the marker of its epoch, and neither a gap nor a repetition in what a producer wrote.
    private void CheckProducer(BatchFacts batch)
    {
        BatchFacts? last = _lastOfProducers.GetValueOrDefault(batch.ProducerId);
        _lastOfProducers[batch.ProducerId] = batch;
        if (batch.ProducerEpoch < last?.ProducerEpoch) throw new InvariantViolation("Fenced", $"{name} has {batch} after {last}");
        if (batch.Marker is not null) return;
        BatchFacts? before = _lastRecords.GetValueOrDefault(batch.ProducerId);
        _lastRecords[batch.ProducerId] = batch;
        bool goesOn = before?.ProducerEpoch == batch.ProducerEpoch;
        if (before is not null && goesOn == last!.Marker.HasValue)
        {
            throw new InvariantViolation("OneTransactionAnEpoch", $"{name} has {batch} after {last}");
        }

        if (batch.Sequence >= 0 && batch.Sequence != (goesOn ? before!.LastSequence + 1 : 0))
        {
            throw new InvariantViolation("ExactlyOnce", $"{name} has {batch} after {before}");
        }
    }
}
