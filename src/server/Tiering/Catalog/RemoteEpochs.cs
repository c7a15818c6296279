using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>
/// Derives the epochs of a log's remote part from the remote log metadata. The local checkpoint may be lost, damaged, or already cut at a
/// log start offset that a crash has undone.
/// </summary>
public static class RemoteEpochs
{
    /// <summary>The epochs below the local start offset, oldest first; null if the metadata has nothing to add or correct.</summary>
    public static EpochStart[]? Find(RemoteSegments segments, ReplicaExtent replica)
    {
        (long logStart, long known, EpochLineage lineage) = replica;
        bool hasMisfit = segments.All.Any(segment =>
            segment.IsCopied && segment.NextOffset > logStart && segment.StartOffset < known && !replica.IsWhole(segment));
        if (logStart == known || (lineage.Reaches(logStart) && !hasMisfit)) return null;

        bool hasEpochAtLocalStart = known < lineage.LogEndOffset || lineage.Epochs.Any(entry => entry.StartOffset == known);
        int epoch = hasEpochAtLocalStart ? lineage.EpochOf(known) : -1;
        Stack<EpochStart> found = [];
        while (known > logStart && FindBefore(segments, lineage, known, epoch) is { } before)
        {
            for (int at = before.Epochs.Length - 1; at > 0; at--)
            {
                if (before.Epochs[at].StartOffset < known) Prepend(before.Epochs[at]);
            }

            epoch = before.Epochs[0].Epoch;
            known = before.StartOffset;
            Prepend(new EpochStart(epoch, known));
        }

        return found.Count == 0 ? null : [.. lineage.Epochs.Where(entry => entry.StartOffset < known), .. found];

        // An epoch may span very many segments, and its users go through all entries for each of them.
        void Prepend(EpochStart entry)
        {
            if (found.TryPeek(out EpochStart next) && next.Epoch == entry.Epoch) found.Pop();
            found.Push(entry);
        }
    }

    /// <summary>Whether derived epochs differ from those that the log knows for its remote part, and do not merely add to them.</summary>
    public static bool Contradict(EpochStart[] derived, ReplicaExtent replica)
    {
        (EpochLineage own, EpochLineage other) = (replica.Lineage, new(derived, replica.LocalStartOffset));
        return derived.Concat(own.Epochs).Select(entry => Math.Max(entry.StartOffset, replica.LogStartOffset)).Any(offset =>
            offset < replica.LocalStartOffset && own.Reaches(offset) && other.Reaches(offset)
            && own.EpochOf(offset) != other.EpochOf(offset));
    }

    // The segment with the record before an offset. After an unclean election there are several: the log's own epochs decide if they can,
    // and otherwise the latest epoch that may have come before the one at the offset.
    private static RemoteSegment? FindBefore(RemoteSegments segments, EpochLineage lineage, long offset, int epochAtOffset)
    {
        RemoteSegment[] candidates =
        [
            .. segments.Covering(offset - 1)
                .Where(segment => segment.Epochs.Length > 0 && (epochAtOffset < 0 || EpochOf(segment, offset - 1) <= epochAtOffset)),
        ];
        int ownEpoch = lineage.EpochOf(offset - 1);
        return Array.Find(candidates, segment => EpochOf(segment, offset - 1) == ownEpoch)
            ?? candidates.Where(segment => segment.NextOffset == offset || epochAtOffset < 0 || EpochOf(segment, offset) == epochAtOffset)
                .MaxBy(segment => EpochOf(segment, offset - 1));
    }

    // If the log started inside a segment when that was copied, its first epoch also stands for the records before.
    private static int EpochOf(RemoteSegment segment, long offset) => Math.Max(segment.EpochOf(offset), segment.Epochs[0].Epoch);
}
