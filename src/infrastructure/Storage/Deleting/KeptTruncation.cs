using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>
/// Keeps what one truncation takes from a log that had committed records there. Whole segments are renamed; the end of the segment that is
/// cut is copied before the log's lock is taken. Disposing hands the directory to <see cref="KeptLogs"/>.
/// </summary>
internal sealed class KeptTruncation(LogState log, KeptLogs kept, long offset, string directory) : IDisposable
{
    private readonly long _highWatermark = log.HighWatermark;
    private readonly List<(Segment Segment, string Path)> _taken = [];
    private long _bytes;
    private bool _hasDirectory;
    private string? _reason;

    private IFileStore Store => log.Environment.Store;

    /// <summary>Null when no record from the offset on may have been below the high watermark, or nothing is kept.</summary>
    public static KeptTruncation? Begin(LogState log, long offset, long wallClockMs)
    {
        // The metadata log is truncated for a snapshot that has its records, and a future log is only a copy.
        long first = Math.Max(offset, log.LocalStartOffset);
        StrayKind kind = first >= log.HighWatermark ? StrayKind.Precaution : StrayKind.Truncated;
        return log.IsReplica && !log.IsClosed && first < Math.Max(log.HighWatermark, Math.Min(log.Verdict.RecoveredEnd, log.LogEndOffset))
            && log.Environment.Kept is { IsEnabled: true } kept
            ? new(log, kept, offset, kept.NewPath(log.TopicPartition, kind, wallClockMs)) : null;
    }

    /// <summary>Keeps a copy of a segment that a smaller one from another replica is about to replace.</summary>
    public static void KeepReplaced(LogState log, Segment segment, long wallClockMs)
    {
        if (log.Environment.Kept is not { IsEnabled: true } kept) return;
        using KeptTruncation copy = new(log, kept, segment.BaseOffset, kept.NewPath(log.TopicPartition, StrayKind.Truncated, wallClockMs))
        {
            _reason = $"Segment {segment.BaseOffset} of {log.TopicPartition} is replaced by another replica's, which has fewer records",
        };
        copy.CopyEndOfSegment();
    }

    /// <summary>Copies the batches from the offset to the end of its segment. The caller keeps other writers out.</summary>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public void CopyEndOfSegment() => log.Environment.CompleteOrFence("keep records", () =>
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        int at = SegmentList.Floor(all, offset);
        if (at < 0) return;

        Segment segment = all[at];
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        if (SegmentSearch.TryFindBatch(walk, offset) && !TryCopy(segment, walk.Position, walk.Current.BaseOffset))
        {
            KeptLog.NoRoom(log.Environment.Logger, log.Directory, segment.SizeBytes - walk.Position, offset);
        }
    });

    /// <summary>
    /// Moves the data files of segments that leave the log, newest first, so that a crash leaves no gap. Their indexes stay behind: a start
    /// rebuilds missing ones, but would trust incomplete ones.
    /// </summary>
    public void Take(Segment[] newestFirst)
    {
        Segment[] wanted = [.. newestFirst.Where(segment => segment.SizeBytes > 0 && segment.End.NextOffset > offset)];
        try
        {
            foreach (Segment segment in wanted)
            {
                CreateDirectory();
                string path = segment.PathOf(SegmentName.LogSuffix);
                Move(segment, path, KeptPathOf(path));
                _taken.Add((segment, path));
                _bytes += segment.SizeBytes;
            }
        }
        catch (DiskFullException)
        {
            long leftBytes = wanted.Skip(_taken.Count).Sum(segment => (long)segment.SizeBytes);
            KeptLog.NoRoom(log.Environment.Logger, log.Directory, leftBytes, offset);
        }

        if (_taken.Count > 0) Store.SyncDirectory(directory);
    }

    /// <summary>Undoes <see cref="Take"/>, because the truncation has failed.</summary>
    public void GiveBack()
    {
        foreach ((Segment segment, string path) in Enumerable.Reverse(_taken))
        {
            Move(segment, KeptPathOf(path), path);
            _bytes -= segment.SizeBytes;
        }

        if (_taken.Count > 0) Store.SyncDirectory(log.Directory);
    }

    public void Dispose()
    {
        if (_bytes > 0)
        {
            string cause = offset < _highWatermark ? $"below its high watermark {_highWatermark}" : "after an unclean shutdown";
            kept.Add(directory, _bytes, _reason ?? $"{log.TopicPartition} is truncated to offset {offset}, {cause}");
        }
        else if (_hasDirectory)
        {
            log.Environment.Attempt("keep records", log.Directory, directory, log.Environment.Directories.Delete);
        }
    }

    private bool TryCopy(Segment segment, int position, long baseOffset)
    {
        int end = segment.SizeBytes;
        if (!kept.TryMakeRoom(end - position)) return false;

        string name = SegmentName.Of(baseOffset, SegmentName.LogSuffix);
        try
        {
            CreateDirectory();
            var reader = new BadSectorReader(segment.ReadInto);
            new SetAsideFiles(Store, log.Environment.Logger, directory, wallClockMs: 0).CopyTo(name, reader.ReadInto, position, end);
            _bytes += end - position;
            return true;
        }
        catch (DiskFullException)
        {
            Store.Delete(Path.Combine(directory, name));
            return false;
        }
    }

    private void CreateDirectory()
    {
        if (_hasDirectory) return;

        Store.CreateDirectory(directory);
        _hasDirectory = true;
        Store.SyncDirectory(Store.Root);
        if (Store.ReadAll(Path.Combine(log.Directory, PartitionMetadata.FileName)) is { } topicId)
        {
            // Apache Kafka does not start with a torn one.
            Store.Replace(Path.Combine(directory, PartitionMetadata.FileName), topicId, durable: true);
        }
    }

    private void Move(Segment segment, string from, string to) => segment.File.Move(to, () => Store.Rename(from, to));

    private string KeptPathOf(string path) => Path.Combine(directory, Path.GetFileName(path));
}
