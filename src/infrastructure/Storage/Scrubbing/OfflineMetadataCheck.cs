using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Storage.Scrubbing;

/// <summary>Finds in a metadata log what a start would find, without a broker.</summary>
internal static class OfflineMetadataCheck
{
    private const string NotIntact = "is damaged or incomplete";

    /// <param name="directory">The directory of the log.</param>
    /// <param name="root">The log directory that holds it.</param>
    public static List<CheckedFile> Check(string directory, string root)
    {
        try
        {
            return [.. Files(directory, new LocalFileStore(root))];
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause) || cause is InvalidDataException)
        {
            return [new CheckedFile(directory, 0, [], 0, cause.Message)];
        }
    }

    private static IEnumerable<CheckedFile> Files(string directory, LocalFileStore store)
    {
        var synced = new SyncedEndFile(store, MetaProperties.Read(store)?.DirectoryId ?? Uuid.Zero);
        MetadataLogScan scan = MetadataLogScan.Run(store, directory, synced.End);
        foreach (long segment in scan.Segments)
        {
            ILookup<bool, MetadataDamage> found = scan.Damage.Where(damage => damage.Segment == segment).ToLookup(scan.IsUnfinishedWrite);
            yield return Whole(Path.Combine(directory, SegmentName.Of(segment, SegmentName.LogSuffix))) with
            {
                Damage = [.. found[false].Select(static damage => damage.Range)],
                UnfinishedBytes = found[true].Sum(static damage => damage.Range.SizeBytes),
            };
        }

        foreach (string path in Directory.GetFiles(directory).Order(StringComparer.Ordinal))
        {
            if (!SnapshotName.TryParse(Path.GetFileName(path), out var id)) continue;
            yield return Whole(path) with { Problem = scan.DamagedSnapshots.Contains(id.Value) ? NotIntact : null };
        }

        string state = Path.Combine(directory, QuorumStateChecksum.FileName);
        if (store.ReadAll(state) is { } json && !QuorumStateChecksum.IsIntact(json)) yield return Whole(state) with { Problem = NotIntact };
        if (synced.IsDamaged) yield return Whole(synced.Path) with { Problem = NotIntact };
        if (!scan.HasLostRecords) yield break;
        yield return Whole(directory) with
        {
            Problem = $"was fsynced up to offset {scan.SyncedEnd.Offset}, but only offsets below {scan.UsableEnd.Offset} are usable",
        };
    }

    private static CheckedFile Whole(string path) => new(path, new FileInfo(path) is { Exists: true } file ? file.Length : 0, [], 0, null);
}
