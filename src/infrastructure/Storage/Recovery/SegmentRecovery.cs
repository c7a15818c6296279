using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>Reads one segment at a start, and makes its indexes, aborted transactions, producer state and epochs anew.</summary>
internal sealed class SegmentRecovery(LogEvidence evidence, Segment segment, ProducerStates producers, EpochLog epochs, ILogger logger)
{
    private readonly List<DamagedRange> _damage = [];
    private IndexBuilder _indexes = new(segment, new(segment), largest: null, evidence.Config.IndexIntervalBytes);
    private TransactionIndex _transactions = new();
    private long _nextOffset = segment.BaseOffset;

    // The state from which the recovery continues; null if it reads the whole segment.
    private RecoveryState? _resumed;

    /// <summary>A full segment below the recovery point: it keeps its size and its end, whatever is damaged in it.</summary>
    public void Reindex(long nextBaseOffset, DerivedState made)
    {
        _transactions.BeginRebuild(segment);
        ISegmentFile file = segment.File;
        var reader = new BadSectorReader(file.ReadInto);
        using var scanner = new BatchScanner(reader.ReadInto, file.FileLength, segment.BaseOffset, nextBaseOffset)
        {
            EpochFrom = evidence.Epochs.EpochFrom,
        };
        while (!scanner.TryScanToEnd(Visit)) Keep(scanner.SkipDamage());
        Publish(nextBaseOffset, file.FileLength, made, reader.HasBadSectors);
        segment.HasCompleteIndexFiles = true;
    }

    /// <summary>
    /// Reads up to the first range that the rules do not keep, where the segment then ends. Returns what that range is, and what the caller
    /// has to do with the rest of the file. If a recovery state covers a part of the segment, the producers must have its state.
    /// </summary>
    public (Finding Tail, RecoveryStep Step) Scan(bool isLast)
    {
        if (evidence.Prefix is { } prefix && prefix.State.BaseOffset == segment.BaseOffset)
        {
            _indexes = new(segment, prefix.Indexes, prefix.State.Largest, evidence.Config.IndexIntervalBytes);
            (_resumed, _nextOffset, _transactions) = (prefix.State, prefix.LastBaseOffset, prefix.Transactions);
        }

        _transactions.BeginRebuild(segment);
        ISegmentFile file = segment.File;
        using var bytes = new ScanBuffer(file.ReadInto, file.FileLength);
        using var scanner = new BatchScanner(file.ReadInto, file.FileLength, _nextOffset, segment.OffsetLimit)
        {
            // The last batch of the prefix is read too, because each batch is checked against the one before it.
            Position = _resumed?.LastBatchPosition ?? 0,
            CleanEnd = evidence.CleanEnd,
            ExpectsNoGap = isLast && !evidence.MayHaveGaps,
            MayEndInLowerEpoch = true,
            EpochFrom = evidence.SyncedEpochFrom,
        };
        while (true)
        {
            bool isAtEnd = scanner.TryScanToEnd(Visit) || bytes.IsZeroFrom(scanner.Position);
            DamagedRange range = isAtEnd ? new(scanner.Position, file.FileLength, _nextOffset, _nextOffset) : scanner.SkipDamage();
            Finding finding = isAtEnd ? Finding.Zeros : Inspect(ref range, bytes, isLast);
            RecoveryStep step = RecoveryRules.Decide(finding, evidence.DurabilityBelow(Math.Max(range.FirstOffset + 1, range.NextOffset)));
            if (step != RecoveryStep.KeepAsDamage)
            {
                Publish(_nextOffset, range.Position, DerivedState.Producers);
                segment.HasCompleteIndexFiles = false;
                return (finding, step);
            }

            Keep(range);
        }
    }

    /// <summary>Keeps the epochs that begin in a range of offsets whose batches are damaged or missing.</summary>
    public void KeepEpochs(long firstOffset, long nextOffset)
    {
        foreach (EpochStart epoch in evidence.Epochs.Entries.Where(epoch => epoch.StartOffset >= firstOffset))
        {
            if (epoch.StartOffset < nextOffset) NoteEpoch(epoch.Epoch, epoch.StartOffset);
        }
    }

    // At the end of the file, only the batch itself tells at which offset the range ends.
    private Finding Inspect(ref DamagedRange range, ScanBuffer bytes, bool isLast)
    {
        bool reachesEnd = range.EndPosition == segment.File.FileLength;
        if (!evidence.MayHaveGaps && BatchHeaderRepair.TryRead(segment.File.ReadInto, range) is { } batch)
        {
            long next = range.FirstOffset + BatchHeaderRepair.OffsetCount(batch);
            if (reachesEnd) range = range with { NextOffset = next };
            if (range.NextOffset == next) return Finding.DamagedHeader;
        }

        if (!reachesEnd) return Finding.DamagedBatches;
        return isLast && bytes.IsTornBatch(range.Position, _nextOffset) ? Finding.TornBatch : Finding.DamagedEnd;
    }

    private void Keep(DamagedRange range)
    {
        _damage.Add(range);
        _nextOffset = range.NextOffset;
        KeepEpochs(range.FirstOffset, range.NextOffset);
    }

    private void Publish(long nextOffset, int sizeBytes, DerivedState made, bool hasBadSectors = false)
    {
        _transactions.EndRebuild();
        segment.StartLoaded(nextOffset, sizeBytes, _indexes.Finish(), _transactions);
        segment.IndexesWritten = false;
        segment.Verified.OnlyFrom(_resumed?.LastBatchPosition ?? 0);
        segment.Damage = new SegmentDamage([.. _damage]) { HasBadSectors = hasBadSectors };
        segment.StateMadeOverDamage = _damage.Count > 0 ? made : DerivedState.None;
        segment.Damage.LogOnce(logger, segment.PathOf(SegmentName.LogSuffix));
    }

    private void Visit(in RecordBatchView batch, int position)
    {
        _nextOffset = batch.NextOffset;
        NoteEpoch(batch.PartitionLeaderEpoch, batch.BaseOffset);
        if (position < _resumed?.End.SizeBytes) return;
        _indexes.Note(position, batch.LastOffset, batch.MaxTimestamp);
        ProducerReplay.Apply(producers, batch, _transactions);
    }

    private void NoteEpoch(int epoch, long startOffset)
    {
        if (epoch > epochs.History.LatestEpoch)
        {
            epochs.Changed(epochs.History.Assign(epoch, startOffset));
        }
    }
}
