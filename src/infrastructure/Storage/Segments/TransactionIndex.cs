using System.Buffers.Binary;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// An aborted transaction: consumers of committed data skip the producer's records from <see cref="FirstOffset"/> to the marker at
/// <see cref="LastOffset"/>. <see cref="LastStableOffset"/> is what it was right after the abort.
/// </summary>
public readonly record struct AbortedTransaction(long ProducerId, long FirstOffset, long LastOffset, long LastStableOffset);

/// <summary>
/// The aborted transactions whose markers are in one segment, in order of the markers. A reader needs every one of them, so a search fails
/// where the file cannot be read.
/// </summary>
internal sealed class TransactionIndex : PersistentIndex<AbortedTransaction>
{
    public const int EntryBytes = 34;
    private const short Version = 0;
    private const int BlocksPerWindow = 4;

    private static readonly Func<AbortedTransaction, long> MarkerOf = static transaction => transaction.LastOffset;

    private volatile bool _isIncomplete;

    /// <summary>Whether a truncation has lost entries. Every search fails then, and the index has to be rebuilt.</summary>
    public bool IsIncomplete => _isIncomplete;

    /// <summary>Whether a replay has given other entries. Only a repair or a truncation can change that, so none is tried again.</summary>
    public bool HasFailedRebuild { get; set; }

    /// <summary>-1 without entries.</summary>
    public long LastMarkerOffset => _isIncomplete ? long.MaxValue : LastEntry?.LastOffset ?? -1;

    protected override string Suffix => SegmentName.TransactionIndexSuffix;

    protected override int BytesPerEntry => EntryBytes;

    public void Append(in AbortedTransaction transaction) => Add(transaction);

    public override bool IsReadable() => !_isIncomplete && base.IsReadable();

    /// <summary>
    /// Adds the transactions that a reader of [from, to) needs. True when later segments cannot hold more of them; null when the file
    /// cannot be read, or only by waiting and <paramref name="onlyCached"/> forbids that.
    /// </summary>
    public bool? Collect(long from, long to, List<AbortedTransaction> into, bool onlyCached = false)
    {
        Parts parts = Current;
        if (_isIncomplete) return null;
        for (int block = parts.BlocksUpTo(from - 1, MarkerOf); block < parts.Blocks.Length; block++)
        {
            // While a long transaction is open no entry ends the search, and nearly all begin too late.
            AbortedTransaction summary = parts.Blocks[block].Last;
            if (summary.FirstOffset >= to)
            {
                if (summary.LastStableOffset >= to) return true;
                continue;
            }

            if (!TryRead(parts, block, onlyCached, out ReadOnlySpan<byte> stored)) return null;
            for (int at = BytesUpTo(stored, from - 1, MarkerOf); at < stored.Length; at += EntryBytes)
            {
                if (Collect(Decode(stored[at..]), to, into)) return true;
            }
        }

        ReadOnlySpan<AbortedTransaction> tail = parts.Tail;
        foreach (AbortedTransaction transaction in tail[CountUpTo(tail, from - 1, MarkerOf)..])
        {
            if (Collect(transaction, to, into)) return true;
        }

        return false;
    }

    /// <summary>An offset that is about 2,000 markers above another, for readers that go through a segment in steps.</summary>
    public long WindowEnd(long offset)
    {
        Parts parts = Current;
        int block = parts.BlocksUpTo(offset, MarkerOf) + BlocksPerWindow;
        return block < parts.Blocks.Length ? parts.Blocks[block].Last.LastOffset : long.MaxValue;
    }

    /// <summary>Forgets transactions whose marker is at or above the offset.</summary>
    public void Truncate(long offset)
    {
        // Set first, so that no reader takes what is left for complete. One that fails meanwhile waits for the truncation, and retries.
        bool wasIncomplete = _isIncomplete;
        _isIncomplete = true;
        _isIncomplete = !TryTruncate(offset - 1, MarkerOf) || wasIncomplete;
        HasFailedRebuild = false;
    }

    /// <summary>Reads a file of the same format; null when it is torn or cannot belong to a segment with these offsets.</summary>
    public static TransactionIndex? TryParse(long baseOffset, long nextOffset, ReadOnlySpan<byte> bytes) =>
        new TransactionIndex() is var index && index.TryAdd(bytes, Fits(baseOffset, nextOffset)) ? index : null;

    /// <summary>As <see cref="TryParse"/> for the file of a segment, or its first entries; null also when it is missing.</summary>
    public static TransactionIndex? TryLoad(Segment segment, long nextOffset, int? count = null) =>
        new TransactionIndex() is var index && index.TryLoad(segment, count, Fits(segment.BaseOffset, nextOffset)) ? index : null;

    protected override void Encode(in AbortedTransaction entry, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt16BigEndian(bytes, Version);
        BinaryPrimitives.WriteInt64BigEndian(bytes[2..], entry.ProducerId);
        BinaryPrimitives.WriteInt64BigEndian(bytes[10..], entry.FirstOffset);
        BinaryPrimitives.WriteInt64BigEndian(bytes[18..], entry.LastOffset);
        BinaryPrimitives.WriteInt64BigEndian(bytes[26..], entry.LastStableOffset);
    }

    protected override AbortedTransaction Decode(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt64BigEndian(bytes[2..]), BinaryPrimitives.ReadInt64BigEndian(bytes[10..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[18..]), BinaryPrimitives.ReadInt64BigEndian(bytes[26..]));

    /// <summary>The last entry, with the smallest first offset of the block.</summary>
    protected override AbortedTransaction Summarize(ReadOnlySpan<AbortedTransaction> entries, AbortedTransaction? earlier)
    {
        long smallest = earlier?.FirstOffset ?? long.MaxValue;
        foreach (AbortedTransaction entry in entries) smallest = Math.Min(smallest, entry.FirstOffset);
        return entries[^1] with { FirstOffset = smallest };
    }

    private static bool Collect(in AbortedTransaction transaction, long to, List<AbortedTransaction> into)
    {
        if (transaction.FirstOffset < to) into.Add(transaction);
        return transaction.LastStableOffset >= to;
    }

    private static EntryCheck Fits(long baseOffset, long nextOffset) =>
        (ReadOnlySpan<byte> bytes, in AbortedTransaction entry, AbortedTransaction? before) =>
            BinaryPrimitives.ReadInt16BigEndian(bytes) == Version && entry.FirstOffset < entry.LastOffset
            && entry.LastOffset > (before?.LastOffset ?? baseOffset - 1) && entry.LastOffset < nextOffset;
}
