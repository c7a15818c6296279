using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>Whether this broker has found the objects of a segment. Its store may not be the one to which another broker copied.</summary>
public enum Presence : byte
{
    Unknown,
    Found,
    Missing,
}

/// <summary>What this broker has learned about the transactions of a segment. It is lost with a restart.</summary>
/// <param name="IndexChecksum">The CRC-32C of the transaction index once that is known to be right.</param>
/// <param name="FirstOpenOffset">Where the oldest transaction began that is open at the end of the segment.</param>
public sealed record TransactionFacts(uint? IndexChecksum = null, long? FirstOpenOffset = null)
{
    public static TransactionFacts None { get; } = new();
}

/// <summary>A segment in the remote store. A broker may hold very many, so it has no names.</summary>
public sealed class RemoteSegment
{
    // Nearly every segment has one epoch. Keeping that one here saves an array for each.
    private readonly EpochStart _onlyEpoch;
    private readonly EpochStart[]? _epochs = [];

    public required Uuid Id { get; init; }

    public long StartOffset { get; init; }

    /// <summary>The offset after its last one.</summary>
    public long NextOffset { get; init; }

    public long MaxTimestampMs { get; init; }

    /// <summary>
    /// When the copy started, by the clock of <see cref="BrokerId"/>. Once it has finished, when its newest record was accepted, if that
    /// is known.
    /// </summary>
    public long StartedMs { get; set; }

    /// <summary>Set if <see cref="StartedMs"/> was in the future when retention last looked at it.</summary>
    public FutureDate? FutureDate { get; set; }

    public int SizeBytes { get; init; }

    /// <summary>The broker that copied it.</summary>
    public int BrokerId { get; init; }

    public bool MayHaveAbortedTransactions { get; init; }

    /// <summary>Oldest first. The first one begins after <see cref="StartOffset"/> if the log started inside the segment.</summary>
    public ReadOnlySpan<EpochStart> Epochs
    {
        get => _epochs ?? new ReadOnlySpan<EpochStart>(in _onlyEpoch);
        init => (_onlyEpoch, _epochs) = value is [var only] ? (only, null) : (default(EpochStart), value.ToArray());
    }

    /// <summary>Once the segment is in <see cref="RemoteSegments"/>, only that class may change it.</summary>
    public RemoteSegmentState State { get; set; }

    public Presence Presence { get; set; }

    /// <summary>Whether a full check has failed. Then it is not enough to find the objects.</summary>
    public bool IsSuspect { get; set; }

    public TransactionFacts Transactions { get; set; } = TransactionFacts.None;

    public bool IsCopied => State == RemoteSegmentState.CopyFinished;

    public int LastEpoch => Epochs.Length > 0 ? Epochs[^1].Epoch : -1;

    public static RemoteSegment Of(RemoteLogSegmentMetadataRecord record) => new()
    {
        Id = record.RemoteLogSegmentId.Id,
        StartOffset = record.StartOffset,
        NextOffset = record.EndOffset + 1,
        MaxTimestampMs = record.MaxTimestampMs,
        StartedMs = record.EventTimestampMs,
        SizeBytes = record.SegmentSizeInBytes,
        BrokerId = record.BrokerId,
        MayHaveAbortedTransactions = !record.TxnIndexEmpty,
        Epochs = record.SegmentLeaderEpochs.Select(static entry => new EpochStart(entry.LeaderEpoch, entry.Offset))
            .OrderBy(static entry => entry.Epoch).ToArray(),
        State = (RemoteSegmentState)record.RemoteLogSegmentState,
    };

    /// <summary>The record that adds this segment in its current state.</summary>
    public RemoteLogSegmentMetadataRecord ToRecord(string topic, TopicIdPartition partition) => new()
    {
        RemoteLogSegmentId = new()
        {
            Id = Id,
            TopicIdPartition = new() { Name = topic, Id = partition.TopicId, Partition = partition.Partition },
        },
        StartOffset = StartOffset,
        EndOffset = NextOffset - 1,
        BrokerId = BrokerId,
        MaxTimestampMs = MaxTimestampMs,
        EventTimestampMs = StartedMs,
        SegmentLeaderEpochs = Epochs.ToArray().ToArray(static entry =>
            new RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry { LeaderEpoch = entry.Epoch, Offset = entry.StartOffset }),
        SegmentSizeInBytes = SizeBytes,
        RemoteLogSegmentState = (sbyte)State,
        TxnIndexEmpty = !MayHaveAbortedTransactions,
    };

    /// <summary>The leader epoch of an offset in the segment; -1 if it is not known.</summary>
    public int EpochOf(long offset)
    {
        for (int at = Epochs.Length - 1; at >= 0; at--)
        {
            if (Epochs[at].StartOffset <= offset) return Epochs[at].Epoch;
        }

        return -1;
    }
}

/// <summary>A remote segment as a part of one replica's log.</summary>
/// <param name="EndOffset">Records from here on are not those of the log.</param>
public readonly record struct RemotePart(RemoteSegment Segment, long EndOffset)
{
    public bool IsWhole => EndOffset == Segment.NextOffset;
}
