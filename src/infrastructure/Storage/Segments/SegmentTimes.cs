using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// The first and the largest timestamp of one segment. Changed under the log's lock and read by any thread; unknown values are loaded on
/// demand.
/// </summary>
internal sealed class SegmentTimes(Segment segment, IFileStore store)
{
    private static readonly TimeEntry Nothing = new(-1, -1);

    private readonly Lock _gate = new();
    private TimeEntry _largest = Nothing;
    private volatile Certainty _largestIs;
    private long _firstMs = long.MinValue;

    private enum Certainty : byte
    {
        Unknown,

        /// <summary>Read from the time index file and not yet confirmed.</summary>
        Noted,

        Known,
    }

    /// <summary>Timestamp of the first batch; -1 without one.</summary>
    public long FirstMs
    {
        get
        {
            if (segment.SizeBytes == 0)
            {
                return -1;
            }

            if (_firstMs == long.MinValue)
            {
                _firstMs = SegmentSearch.FirstTimestamp(segment);
            }

            return _firstMs;
        }
    }

    /// <summary>Largest timestamp of any batch and the last offset of the first batch that has it; -1 without any.</summary>
    public TimeEntry Largest
    {
        get
        {
            if (_largestIs != Certainty.Known)
            {
                Learn();
            }

            return _largest;
        }
    }

    /// <summary>
    /// Like <see cref="Largest"/>, but for a segment whose indexes are not loaded it reads and trusts only the last time index entry, so
    /// that scanning many segments is cheap. A caller that finds nothing in the segment continues with the next.
    /// </summary>
    public TimeEntry LargestNoted
    {
        get
        {
            if (_largestIs == Certainty.Unknown && segment.IndexesWritten && !MayIndexEndEarly)
            {
                lock (_gate)
                {
                    byte[]? entry = store.ReadLastEntry(segment.PathOf(SegmentName.TimeIndexSuffix), TimeIndex.EntryBytes);
                    if (_largestIs == Certainty.Unknown
                        && IndexChecksums.Matches(IndexChecksums.Read(store, segment).LastTime, Crc32C.Compute(entry))
                        && TimeIndex.TryParseEntry(segment.BaseOffset, entry, segment.End.NextOffset, out TimeEntry noted))
                    {
                        _largest = noted;
                        _largestIs = Certainty.Noted;
                    }
                }
            }

            return _largestIs == Certainty.Unknown ? Largest : _largest;
        }
    }

    // Release 0.8.0 rebuilt the indexes of a segment before a gap of 2^32 offsets only for its first batches, and with valid checksums.
    private bool MayIndexEndEarly => segment.End.NextOffset - segment.BaseOffset > uint.MaxValue;

    /// <summary>The contents changed as a whole.</summary>
    public void Restart(TimeEntry? largest)
    {
        lock (_gate)
        {
            _firstMs = long.MinValue;
            _largest = largest ?? Nothing;
            _largestIs = Certainty.Known;
        }
    }

    /// <summary>A batch was appended.</summary>
    public void Note(long lastOffset, long maxTimestampMs, bool isFirst)
    {
        if (isFirst)
        {
            _firstMs = maxTimestampMs;
        }

        if (maxTimestampMs > Largest.TimestampMs)
        {
            _largest = new TimeEntry(maxTimestampMs, lastOffset);
        }
    }

    private void Learn()
    {
        lock (_gate)
        {
            if (_largestIs != Certainty.Known)
            {
                IIndexSearch indexes = segment.IndexSearch;
                _largest = indexes.LastTime is { } last && !MayIndexEndEarly ? last : SegmentSearch.Largest(segment, indexes);
                _largestIs = Certainty.Known;
            }
        }
    }
}
