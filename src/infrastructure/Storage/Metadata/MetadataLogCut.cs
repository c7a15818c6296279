using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>
/// Takes what a scan found unusable out of a metadata log that is not open yet, and keeps it in .cut files. After a crash at any step the
/// next scan finds the rest.
/// </summary>
public sealed class MetadataLogCut(LogDirectory directory, MetadataLogScan scan, long wallClockMs)
{
    private readonly SetAsideFiles _setAside =
        new(directory.Environment.Store, directory.Environment.Logger, scan.DirectoryPath, wallClockMs);

    private IFileStore Store => directory.Store;

    /// <summary>Leaves intact snapshots, and a log without damage that ends at <see cref="MetadataLogScan.UsableEnd"/> or below.</summary>
    public void Run()
    {
        bool isDamagedBelowSnapshot = scan.Damage is [var first, ..] && first != scan.Cut;
        // Recovery truncates an unfinished write at the very end, as in any log.
        if (scan.Cut is { } cut && (isDamagedBelowSnapshot || !cut.IsTail || !scan.IsUnfinishedWrite(cut))) EndAt(cut);
        if (isDamagedBelowSnapshot) StartAtSnapshot();
        foreach (LogPosition id in scan.DamagedSnapshots) Take(Path.Combine(scan.DirectoryPath, SnapshotName.Of(id)), id.Offset);
    }

    private void EndAt(MetadataDamage cut)
    {
        foreach (long segment in scan.Segments.Reverse().TakeWhile(segment => segment > cut.Segment)) Take(PathOf(segment), segment);
        if (cut.Range.Position == 0)
        {
            Take(PathOf(cut.Segment), cut.Segment);
            return;
        }

        using ISegmentFile file = Store.OpenSegment(PathOf(cut.Segment));
        string name = FreeName(SegmentName.Of(cut.Range.FirstOffset, ""));
        Copy(file, cut.Range.Position, name);
        Report(file.FileLength - cut.Range.Position, cut.Range.FirstOffset, name);
        file.Truncate(cut.Range.Position);
        file.Flush();
    }

    private void StartAtSnapshot()
    {
        long start = scan.Snapshot.Offset;
        if (scan.AfterSnapshot is { Position: > 0 } first && start < scan.UsableEnd.Offset)
        {
            // The next start deletes a file with this suffix.
            string unfinished = SegmentName.Of(start, SegmentName.LogSuffix + SegmentName.CleanedSuffix);
            using (ISegmentFile file = Store.OpenSegment(PathOf(first.Segment))) Copy(file, first.Position, unfinished);
            Store.Rename(Path.Combine(scan.DirectoryPath, unfinished), PathOf(start));
            Store.SyncDirectory(scan.DirectoryPath);
        }

        foreach (long segment in scan.Segments.TakeWhile(segment => segment < start)) Take(PathOf(segment), segment);
    }

    private void Copy(ISegmentFile file, int position, string name) =>
        _setAside.CopyTo(name, new BadSectorReader(file.ReadInto).ReadInto, position, file.FileLength);

    private void Take(string path, long offset)
    {
        if (!Store.FileExists(path)) return;
        long bytes = new FileInfo(path).Length;
        string name = FreeName(Path.GetFileNameWithoutExtension(path));
        Store.Rename(path, Path.Combine(scan.DirectoryPath, name));
        Store.SyncDirectory(scan.DirectoryPath);
        Report(bytes, offset, name);
    }

    private void Report(long bytes, long offset, string name) =>
        DamageLog.SetAside(directory.Environment.Logger, bytes, scan.DirectoryPath, offset, Path.Combine(scan.DirectoryPath, name));

    private string FreeName(string stem)
    {
        for (long timeMs = wallClockMs; ; timeMs++)
        {
            string name = FormattableString.Invariant($"{stem}.{timeMs}{SetAsideFiles.Suffix}");
            if (!Store.FileExists(Path.Combine(scan.DirectoryPath, name))) return name;
        }
    }

    private string PathOf(long segment) => Path.Combine(scan.DirectoryPath, SegmentName.Of(segment, SegmentName.LogSuffix));
}
