using System.Globalization;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>What both layouts share: the objects of a segment are named OFFSET-SEGMENTID.SUFFIX, in one directory.</summary>
internal static class SegmentObjects
{
    public const string LogSuffix = ".log";

    /// <summary>Bounds the memory that a wrong object can take. Indexes have at most 10 MiB by default; snapshots have no limit.</summary>
    public const int IndexBytesMax = 256 * 1024 * 1024;

    private const int OffsetDigits = 20;
    private const int IdLength = 22;
    private const int StemLength = OffsetDigits + 1 + IdLength;

    /// <summary>Reads the partition from the directory of an object; null if the layout has no such directory.</summary>
    public delegate (string Topic, Uuid TopicId, int Partition)? DirectoryParser(string directory);

    public static string StemOf(RemoteSegmentKey segment) =>
        string.Create(CultureInfo.InvariantCulture, $"{segment.StartOffset:D20}-{segment.SegmentId}");

    /// <summary>Splits TEXT-ID. The id may contain dashes itself, but has a fixed length.</summary>
    public static (string Text, Uuid Id)? SplitId(string name) =>
        name.Length > IdLength + 1 && name[^(IdLength + 1)] == '-' && Uuid.TryParse(name[^IdLength..], out Uuid id)
            ? (name[..^(IdLength + 1)], id) : null;

    public static int? ParsePartition(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int partition) ? partition : null;

    public static async Task ReadExactlyAsync(
        this IObjectStore store, string key, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        if (destination.IsEmpty) return;
        int count = await store.ReadAsync(key, position, destination, cancellation).WithoutHostPool();
        if (count < destination.Length) throw ObjectStoreException.TooShort(key, position + count);
    }

    /// <summary>
    /// Joins the objects of each segment. A segment is returned once it is complete and another one follows, so a store that lists in
    /// order needs memory only for the incomplete ones.
    /// </summary>
    /// <param name="directory">The directory after the prefix, with its slash; empty for all directories.</param>
    /// <param name="required">The suffixes that a complete segment has.</param>
    public static async IAsyncEnumerable<StoredSegment> ListAsync(
        IObjectStore store, string prefix, string directory, DirectoryParser parse, string[] required,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        Dictionary<RemoteSegmentKey, (StoredSegment Segment, int RequiredFound)> open = [];
        StoredSegment previous = default;
        await foreach (StoredObject stored in store.ListAsync(prefix + directory, cancellation).ConfigureAwait(false))
        {
            if (Parse(stored.Key[prefix.Length..], parse) is not var (key, suffix)) continue;
            if (previous.IsComplete && previous.Key != key && open.Remove(previous.Key)) yield return previous;
            (StoredSegment segment, int requiredFound) = open.GetValueOrDefault(key);
            if (required.Contains(suffix)) requiredFound++;
            previous = new StoredSegment(
                key, segment.SizeBytes + stored.SizeBytes, suffix == LogSuffix ? stored.SizeBytes : segment.LogBytes,
                Math.Max(segment.ModifiedMs, stored.ModifiedMs), requiredFound == required.Length);
            open[key] = (previous, requiredFound);
        }

        foreach ((StoredSegment segment, _) in open.Values) yield return segment;
    }

    private static (RemoteSegmentKey Key, string Suffix)? Parse(string path, DirectoryParser parse)
    {
        int slash = path.LastIndexOf('/');
        string name = path[(slash + 1)..];
        return slash > 0 && name.Length > StemLength && name[StemLength] == '.'
            && SplitId(name[..StemLength]) is var (digits, segmentId)
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long startOffset)
            && parse(path[..slash]) is var (topic, topicId, partition) && TopicName.IsValid(topic)
                ? (new RemoteSegmentKey(topic, topicId, partition, startOffset, segmentId), name[StemLength..]) : null;
    }
}
