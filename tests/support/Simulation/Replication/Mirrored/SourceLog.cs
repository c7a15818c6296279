using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Mirrored;

/// <summary>The endless partition that one partition is copied from. It has gaps, and transactions that overlap.</summary>
internal sealed class SourceLog(ClusterHistory history, TopicPartition name)
{
    private readonly SimulatedRandom _random = history.Random.Fork();

    // By the end of the log before each batch.
    private readonly Dictionary<long, byte[]> _batches = [];
    private readonly List<long> _openProducers = [];
    private long _end;

    public TopicPartition Name => name;

    /// <summary>Batches for a copy that ends at an offset.</summary>
    public byte[] Read(long offset, int count)
    {
        List<byte> bytes = [];
        for (long first = -1; count > 0; count--)
        {
            if (offset == _end) Grow();
            byte[] batch = _batches.GetValueOrDefault(offset)
                ?? throw new InvariantViolation("MirrorPrefix", $"{name} is being copied, but ends at {offset} unlike its source");
            if (first < 0) first = ViewOf(batch).BaseOffset;
            offset = ViewOf(batch).NextOffset;

            // One append fits into one segment.
            if (offset - first > int.MaxValue) break;
            bytes.AddRange(batch);
        }

        return [.. bytes];
    }

    /// <summary>The committed log is a prefix of the source, the aborts of what that left open, and then records of its own.</summary>
    public void CheckCopy()
    {
        HashSet<long> open = [];
        bool isCopy = true;
        foreach (BatchFacts batch in history.Replicas.Committed(name).All)
        {
            isCopy &= _batches.TryGetValue(batch.Offset, out byte[]? original) && ViewOf(original).Crc == batch.Crc;
            if (batch.Marker is null && batch.IsTransactional) open.Add(batch.ProducerId);
            bool hasEnded = batch.Marker is not null && open.Remove(batch.ProducerId);
            bool isRight = isCopy || (batch.Marker == false && hasEnded) || (batch.Value < 0 && open.Count == 0);
            if (!isRight) throw new InvariantViolation("MirrorPrefix", $"{name} has {batch} with {open.Count} open transactions");
        }

        if (open.Count > 0) throw new InvariantViolation("MirrorStopped", $"{name} has left a transaction open");
    }

    private static RecordBatchView ViewOf(byte[] batch)
    {
        RecordBatchView.TryRead(batch, out RecordBatchView view);
        return view;
    }

    private void Grow()
    {
        long nowMs = NodeClock.StartMs + history.Timeline.NowMs;
        long baseOffset = _end;
        byte[] batch;
        if (_openProducers.Count > 0 && _random.Chance(250))
        {
            long producerId = _random.Pick(_openProducers);
            _openProducers.Remove(producerId);
            batch = ControlRecords.EndTransactionMarker(commit: _random.Chance(600), producerId, 0, coordinatorEpoch: 5, nowMs);
        }
        else
        {
            RecordBatchOptions options = new();
            if (_random.Chance(300))
            {
                _openProducers.Add(MirrorNote.ProducerIdBit | history.NextNumber());
                options = new() { ProducerId = _openProducers[^1], ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
            }
            else if (history.Swarm.HasGaps && _random.Chance(300))
            {
                baseOffset += _random.Next(1, 20) + history.Age.Draw(perThousand: 300);
            }

            RecordBatchBuilder builder = new(options);
            byte[] value = BitConverter.GetBytes(history.NextNumber());
            for (int count = _random.Next(1, 4); count > 0; count--) builder.Append(nowMs, null, value);
            batch = builder.Build();
        }

        RecordBatchEdit.SetBaseOffset(batch, baseOffset);
        history.Replicas.Committed(name).GapStarts[(baseOffset, ViewOf(batch).Crc)] = _end;
        _batches[_end] = batch;
        _end = ViewOf(batch).NextOffset;
    }
}
