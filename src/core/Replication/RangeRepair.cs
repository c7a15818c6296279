using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Replication;

/// <summary>What a repair needs to know of the damaged replica.</summary>
/// <param name="LogStartOffset">Offsets below are deleted and need no repair.</param>
/// <param name="HighWatermark">Offsets below are committed.</param>
/// <param name="IsCompacted">Whether offsets that another replica lacks may have been removed by compaction.</param>
/// <param name="EpochOf">The leader epoch of an offset by the epoch history of this replica; -1 when unknown.</param>
public sealed record DamagedReplica(long LogStartOffset, long HighWatermark, bool IsCompacted, Func<long, int> EpochOf)
{
    /// <summary>Whether a gap between the intact batches of another replica is no loss, as also in a copy of a log with gaps.</summary>
    public bool MayHaveGaps { get; init; } = IsCompacted;

    /// <summary>Whether this replica has a <see cref="LostBatch"/> from an offset to before another.</summary>
    public Func<long, long, bool>? HasLost { get; init; }
}

/// <summary>
/// Collects the batches of one damaged range of offsets from other replicas. The caller fetches <see cref="Offset"/> from
/// <see cref="Source"/> and passes the response to <see cref="Take"/> until the range is done or no source is left. Pure.
/// </summary>
/// <param name="firstOffset">The first damaged offset.</param>
/// <param name="nextOffset">The offset after the last damaged one.</param>
/// <param name="replica">The damaged replica.</param>
/// <param name="sources">The other replicas, in the order in which they are tried.</param>
public sealed class RangeRepair(long firstOffset, long nextOffset, DamagedReplica replica, IReadOnlyList<int> sources)
{
    private long _copiedTo = firstOffset;
    private int _source;
    private int _sourcesTried;
    private long _resumesAt = long.MaxValue;

    // The first offset that the source of the latest response may have.
    private long _offered;

    /// <summary>The next offset that is needed.</summary>
    public long Offset => Math.Max(_copiedTo, replica.LogStartOffset);

    /// <summary>Set if nothing is stored, so that the range may begin inside a batch.</summary>
    public bool IsProbe { get; init; }

    /// <summary>Whether every offset was copied or given up.</summary>
    public bool IsDone => Offset >= nextOffset;

    /// <summary>The broker from which to fetch <see cref="Offset"/>; null when all have been tried.</summary>
    public int? Source => _sourcesTried < sources.Count ? sources[_source] : null;

    /// <summary>The brokers for which it is unknown whether they have <see cref="Offset"/>, each with its error.</summary>
    public List<(int BrokerId, ErrorCode Error)> Unavailable { get; } = [];

    /// <summary>The size of the batches of the range that the sources have delivered.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>Takes the response of <see cref="Source"/>.</summary>
    /// <param name="response">The response; NETWORK_EXCEPTION means that none arrived.</param>
    /// <returns>The batches that belong into the range, in order. They are slices of the response.</returns>
    public List<ReadOnlyMemory<byte>> Take(FetchResponse.PartitionData response)
    {
        List<ReadOnlyMemory<byte>> batches = [];
        long before = Offset;
        _offered = before + 1;
        ReadOnlyMemory<byte> records = response.Records ?? default;
        bool isCertain = response.ErrorCode switch
        {
            ErrorCode.None when records.IsEmpty => response.HighWatermark <= before,
            ErrorCode.None => Collect(records, response, batches),
            ErrorCode.CorruptMessage or ErrorCode.OffsetOutOfRange => true,
            _ => false,
        };
        if (Offset > before)
        {
            StartAnew();
            return batches;
        }

        // The lack of one offset says nothing about the next, unless the source has told where its batches go on.
        if (response.ErrorCode != ErrorCode.None) _offered = Math.Max(_offered, response.LogStartOffset);
        else if (records.IsEmpty) _offered = long.MaxValue;

        if (isCertain) _resumesAt = Math.Min(_resumesAt, _offered);
        else Unavailable.Add((sources[_source], response.ErrorCode));
        _source = (_source + 1) % sources.Count;
        _sourcesTried++;
        return batches;
    }

    /// <summary>Skips the offsets that no source has, up to the next one that a source may have.</summary>
    /// <returns>The first offset that is lost, and the offset after the last.</returns>
    public (long FirstOffset, long NextOffset) GiveUp()
    {
        (long FirstOffset, long NextOffset) lost = (Offset, Math.Min(_resumesAt, nextOffset));
        _copiedTo = lost.NextOffset;
        StartAnew();
        return lost;
    }

    private void StartAnew()
    {
        _sourcesTried = 0;
        _resumesAt = long.MaxValue;
        Unavailable.Clear();
    }

    // False when the source may have the next batch although it cannot be used now.
    private bool Collect(ReadOnlyMemory<byte> records, FetchResponse.PartitionData response, List<ReadOnlyMemory<byte>> batches)
    {
        AbortedRecords aborted = new(response.AbortedTransactions ?? []);
        bool isBehindDamage = false;
        while (!IsDone && RecordBatchView.TryRead(records.Span, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            ReadOnlyMemory<byte> bytes = records[..batch.SizeInBytes];
            records = records[batch.SizeInBytes..];

            // Apache Kafka serves damaged batches.
            isBehindDamage |= !batch.IsCrcValid();
            if (batch.LastOffset < Offset || (isBehindDamage && !batch.IsCrcValid())) continue;

            bool isLost = LostBatch.Is(batch) && replica.HasLost?.Invoke(batch.BaseOffset, batch.NextOffset) != true;
            if (isLost || (batch.BaseOffset > Offset && (isBehindDamage || !replica.MayHaveGaps)))
            {
                _offered = isLost && batch.BaseOffset <= Offset ? batch.NextOffset : batch.BaseOffset;
                break;
            }

            if (batch.BaseOffset >= nextOffset)
            {
                // Compaction has removed the rest of the range there, and it removes only what is committed.
                _copiedTo = nextOffset;
                break;
            }

            _offered = batch.NextOffset;
            if ((batch.BaseOffset < _copiedTo && !IsProbe) || batch.NextOffset > nextOffset) break;
            if (!IsSameHistory(batch, response.HighWatermark)) return response.HighWatermark >= batch.NextOffset;

            // The cleaner may have removed an aborted transaction here, with its entry in the index: its records would look committed.
            if (aborted.Admit(batch) || batch.IsControl) batches.Add(bytes);
            SizeBytes += bytes.Length;
            _copiedTo = batch.NextOffset;
        }

        return true;
    }

    // Two replicas have the same batch at an offset when both have it in the same leader epoch, or when both know it as committed.
    private bool IsSameHistory(in RecordBatchView batch, long sourceHighWatermark)
        => (batch.PartitionLeaderEpoch >= 0 && batch.PartitionLeaderEpoch == replica.EpochOf(batch.LastOffset))
            || batch.NextOffset <= Math.Min(sourceHighWatermark, replica.HighWatermark);
}
