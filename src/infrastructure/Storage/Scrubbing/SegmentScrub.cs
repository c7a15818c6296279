using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Scrubbing;

/// <summary>Checks every batch of one closed segment.</summary>
internal static class SegmentScrub
{
    /// <summary>Notes what is damaged in <see cref="Segment.Damage"/>.</summary>
    /// <param name="throttled">Wraps the reads of the file.</param>
    /// <exception cref="IOException">The segment cannot be read at all.</exception>
    public static void Run(Segment segment, Func<SegmentBytesReader, SegmentBytesReader> throttled)
    {
        using UncachedFile? file = UncachedFile.TryOpen(segment.PathOf(SegmentName.LogSuffix));
        if (IsIntact(segment, throttled(file is null ? segment.ReadInto : file.ReadInto))) return;

        // The slow scan holds no lock, so it may have met a truncation or a compaction. Only a second one is certain.
        file?.DropCachedPages();
        segment.FindDamage();
    }

    private static bool IsIntact(Segment segment, SegmentBytesReader read)
    {
        SegmentEnd end = segment.End;
        using var scanner = new BatchScanner(read, end.SizeBytes, segment.BaseOffset, end.NextOffset) { EpochFrom = segment.EpochFrom };
        try
        {
            return scanner.TryScanToEnd(visit: null);
        }
        catch (IOException cause) when (BadSectorReader.IsDeviceError(cause))
        {
            return false;
        }
    }
}
