using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Broker.Partitions.Mirroring;

/// <summary>
/// Takes a replica through the <see cref="MirrorPhase"/>s. No coordinator knows the transactions of a source, so a leader of a topic that
/// is not being copied aborts them before it admits a producer. It looks for them when the copying stops and in each new leader epoch, so
/// nothing of this needs to survive a crash.
/// </summary>
internal readonly struct PartitionMirror(PartitionState state, PartitionWriter writer)
{
    /// <summary>The first half of a stop, before the assignments of its image are applied.</summary>
    public void BeginStop()
    {
        lock (state.Lock)
        {
            if (state.Mirror == MirrorPhase.Copying) state.Mirror = MirrorPhase.Stopping;
        }
    }

    /// <summary>The second half, after them.</summary>
    public void EndStop(long wallClockMs)
    {
        lock (state.Lock)
        {
            if (state.Mirror == MirrorPhase.Stopping) state.Mirror = MirrorPhase.Aborting;

            // Restored records age again. The topic's note has the time for when the log is next configured.
            if (state.Log.Config is { RetentionPause: { UntilMs: long.MaxValue } pause } config)
            {
                state.Log.Config = config with { RetentionPause = pause with { UntilMs = wallClockMs } };
            }
        }

        AbortSoon(wallClockMs);
    }

    /// <summary>Called when this replica begins to lead, under both of the partition's locks.</summary>
    public void BeginEpoch()
    {
        if (state.Mirror == MirrorPhase.Open && FindOpenTransaction() is not null) state.Mirror = MirrorPhase.Aborting;
    }

    /// <summary>Runs <see cref="Abort"/> on a thread of the log directory: consumers wait for it even if no producer comes.</summary>
    public void AbortSoon(long wallClockMs)
    {
        if (state.Mirror != MirrorPhase.Aborting || writer.Check(PartitionWriter.AnyEpoch, acks: 1) != ErrorCode.None) return;
        PartitionMirror self = this;
        state.Log.Disk.Start(() => self.Abort(wallClockMs));
    }

    /// <summary>Appends the markers that are due, and opens the partition. After an error it stays as it is, for a later call.</summary>
    public void Abort(long wallClockMs)
    {
        while (state.Mirror == MirrorPhase.Aborting && writer.Check(PartitionWriter.AnyEpoch, acks: 1) == ErrorCode.None
            && writer.Exclusive(NextOrOpen) is (ProducerRecord producer, int leaderEpoch, long endOffset))
        {
            byte[] marker = ControlRecords.EndTransactionMarker(
                commit: false, producer.ProducerId, producer.ProducerEpoch, Math.Max(0, producer.CoordinatorEpoch), wallClockMs);

            // Conditional, because another thread may be doing the same.
            AppendContext context = new(leaderEpoch, AppendOrigin.Coordinator, wallClockMs) { RequiredEndOffset = endOffset };
            ErrorCode error = writer.Append(marker, acks: 1, context, out _, MirrorPhase.Aborting).Error;
            if (error is not (ErrorCode.None or ConditionalAppend.Conflict)) return;
        }
    }

    // Runs while nothing else writes, so it sees a copied batch that was admitted just before the stop.
    private (ProducerRecord Producer, int LeaderEpoch, long EndOffset)? NextOrOpen()
    {
        lock (state.Lock)
        {
            if (!state.Replica.IsLeader || state.RequestError != ErrorCode.None) return null;
            if (FindOpenTransaction() is { } producer) return (producer, state.Replica.LeaderEpoch, state.Log.LogEndOffset);
            state.Mirror = MirrorPhase.Open;
            return null;
        }
    }

    private ProducerRecord? FindOpenTransaction() => state.Log.Producers.FindOngoingTransaction(MirrorNote.ProducerIdBit);
}
