using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>
/// The leader epochs of a replica. They decide which remote segments belong to its log: after an unclean election the store also holds
/// segments with the same offsets and other records.
/// </summary>
/// <param name="Epochs">The epochs from the log start offset on, oldest first.</param>
/// <param name="LogEndOffset">The offset of the next record.</param>
public sealed record EpochLineage(IReadOnlyList<EpochStart> Epochs, long LogEndOffset)
{
    /// <summary>
    /// The offset up to which a segment has the same records as the log; -1 if it has none of them. Two logs that have one offset in the
    /// same epoch are equal up to that offset.
    /// </summary>
    public long CommonEnd(RemoteSegment segment)
    {
        long segmentEnd = segment.NextOffset;
        for (int at = segment.Epochs.Length - 1; at >= 0; at--)
        {
            EpochStart entry = segment.Epochs[at];
            if (IndexOf(entry.Epoch) is >= 0 and var own)
            {
                long end = Math.Min(segmentEnd, own + 1 < Epochs.Count ? Epochs[own + 1].StartOffset : LogEndOffset);
                if (end > Math.Max(entry.StartOffset, Epochs[own].StartOffset)) return end;
            }

            segmentEnd = entry.StartOffset;
        }

        return -1;
    }

    /// <summary>The epochs of a range of offsets. The first one begins no earlier than the range.</summary>
    public EpochStart[] Between(long startOffset, long endOffset) => Epochs.Where(
    (entry, at) => entry.StartOffset < endOffset && (at + 1 == Epochs.Count || Epochs[at + 1].StartOffset > startOffset))
        .ToArray(entry => entry with { StartOffset = Math.Max(entry.StartOffset, startOffset) });

    /// <summary>Whether the epoch of an offset is known.</summary>
    public bool Reaches(long offset) => Epochs.Count > 0 && Epochs[0].StartOffset <= offset;

    /// <summary>The epoch of an offset; -1 if it is not known.</summary>
    public int EpochOf(long offset) => Epochs.LastOrDefault(entry => entry.StartOffset <= offset, new EpochStart(-1, -1)).Epoch;

    private int IndexOf(int epoch)
    {
        BinarySearch search = new(Epochs.Count);
        while (!search.IsDone) search.Narrow(Epochs[search.Middle].Epoch < epoch);
        return search.Passing < Epochs.Count && Epochs[search.Passing].Epoch == epoch ? search.Passing : -1;
    }
}
