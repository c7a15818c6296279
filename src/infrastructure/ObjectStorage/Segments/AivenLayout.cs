using System.Collections.Concurrent;
using System.Globalization;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// The layout of Aiven's plugin, without its compression and encryption: a segment is its log, its joined indexes and a manifest, in
/// TOPIC-TOPICID/PARTITION behind the prefix.
/// </summary>
/// <param name="chunkBytes">Only stored in manifests, for the plugin. Plain chunks equal the file, so any range can be read.</param>
public sealed class AivenLayout(IObjectStore store, string prefix, int chunkBytes) : IRemoteSegmentStore
{
    private const string IndexesSuffix = ".indexes";
    private const string ManifestSuffix = ".rsm-manifest";
    private const int ManifestBytesMax = 4 * 1024 * 1024;
    private const int CachedManifestsMax = 1024;

    // The manifest is written last and deleted first, so it exists only while the segment is complete.
    private static readonly string[] Suffixes = [ManifestSuffix, IndexesSuffix, SegmentObjects.LogSuffix];

    private readonly ConcurrentDictionary<Uuid, AivenManifest> _manifests = new();

    public string Location => store.Location;

    public ClusterMarkers Markers { get; } = new(store, prefix);

    public async Task CopyAsync(RemoteLogSegmentMetadataRecord segment, SegmentContents contents, CancellationToken cancellation)
    {
        var key = RemoteSegmentKey.Of(segment);
        await store.PutVerifiedAsync(KeyOf(key, SegmentObjects.LogSuffix), contents.Log, cancellation).WithoutHostPool();
        await store.PutVerifiedAsync(KeyOf(key, IndexesSuffix), JoinIndexes(contents), cancellation).WithoutHostPool();
        MemoryContent manifest = new(AivenManifest.Write(segment, contents, chunkBytes));
        await store.PutVerifiedAsync(KeyOf(key, ManifestSuffix), manifest, cancellation).WithoutHostPool();
    }

    public async Task ReadAsync(RemoteSegmentKey segment, int position, Memory<byte> destination, CancellationToken cancellation)
    {
        // Only the manifest says that the log is neither compressed nor encrypted.
        await ManifestAsync(segment, cancellation).WithoutHostPool();
        await store.ReadExactlyAsync(KeyOf(segment, SegmentObjects.LogSuffix), position, destination, cancellation).WithoutHostPool();
    }

    public async Task<byte[]> ReadIndexAsync(RemoteSegmentKey segment, SegmentIndexKind kind, CancellationToken cancellation)
    {
        // A caller that cannot use a snapshot reads it again, and must not be misled by the same cached manifest.
        if (kind == SegmentIndexKind.ProducerSnapshot) _manifests.TryRemove(segment.SegmentId, out _);
        AivenManifest manifest = await ManifestAsync(segment, cancellation).WithoutHostPool();
        if (manifest.Indexes[(int)kind] is not var (position, size))
        {
            throw new ObjectStoreException(ObjectStoreError.NotFound, $"The {segment} has no transaction index.");
        }

        byte[] index = new byte[size];
        await store.ReadExactlyAsync(KeyOf(segment, IndexesSuffix), position, index, cancellation).WithoutHostPool();
        return index;
    }

    public async Task DeleteAsync(RemoteSegmentKey segment, CancellationToken cancellation)
    {
        _manifests.TryRemove(segment.SegmentId, out _);
        foreach (string suffix in Suffixes)
        {
            await store.DeleteUnfinishedAsync(KeyOf(segment, suffix), cancellation).WithoutHostPool();
            await store.DeleteAsync(KeyOf(segment, suffix), cancellation).WithoutHostPool();
        }
    }

    public IAsyncEnumerable<StoredSegment> ListAsync(CancellationToken cancellation) =>
        SegmentObjects.ListAsync(store, prefix, directory: "", ParseDirectory, Suffixes, cancellation);

    public IAsyncEnumerable<StoredSegment> ListAsync(string topic, TopicIdPartition partition, CancellationToken cancellation) =>
        SegmentObjects.ListAsync(
            store, prefix, DirectoryOf(topic, partition.TopicId, partition.Partition), ParseDirectory, Suffixes, cancellation);

    public async Task<bool?> HasThisPrefixAsync(StoredSegment segment, CancellationToken cancellation)
    {
        if (!segment.IsComplete) return null;
        byte[] manifest = await store.ReadAllAsync(KeyOf(segment.Key, ManifestSuffix), ManifestBytesMax, cancellation).WithoutHostPool();
        return AivenManifest.FindTopic(manifest) is { } topic ? topic == segment.Key.Topic : null;
    }

    // The manifest has no checksum, so its record counts only as far as the other objects bear it out.
    public async Task<RemoteLogSegmentMetadataRecord> DescribeAsync(StoredSegment segment, CancellationToken cancellation)
    {
        RemoteSegmentKey key = segment.Key;
        AivenManifest manifest = await ReadManifestAsync(key, cancellation).WithoutHostPool();
        if (segment.LogBytes < manifest.Segment?.SegmentSizeInBytes)
        {
            throw ObjectStoreException.TooShort(KeyOf(key, SegmentObjects.LogSuffix), segment.LogBytes);
        }

        RemoteLogSegmentMetadataRecord found = await SegmentInspection
            .DescribeAsync(this, segment, manifest.Segment?.EndOffset, cancellation).WithoutHostPool();
        if (manifest.Segment is not { } stated) return found;
        found.BrokerId = stated.BrokerId;
        found.EventTimestampMs = stated.EventTimestampMs;
        found.MaxTimestampMs = Math.Max(found.MaxTimestampMs, stated.MaxTimestampMs);

        // Compaction may have removed the last records. Then no other segment begins among their offsets.
        bool hasGapAtEnd = stated.EndOffset > found.EndOffset
            && !await ListAsync(key.Topic, new TopicIdPartition(key.TopicId, key.Partition), cancellation)
                .AnyAsync(other => other.Key.StartOffset > found.EndOffset && other.Key.StartOffset <= stated.EndOffset, cancellation)
                .WithoutHostPool();
        if (hasGapAtEnd) found.EndOffset = stated.EndOffset;
        return found;
    }

    public void Dispose() => store.Dispose();

    private static MemoryContent JoinIndexes(SegmentContents contents)
    {
        byte[] joined = new byte[contents.Indexes().Sum(static index => index.Bytes.Length)];
        Memory<byte> rest = joined;
        foreach ((_, ReadOnlyMemory<byte> bytes) in contents.Indexes())
        {
            bytes.CopyTo(rest);
            rest = rest[bytes.Length..];
        }

        return new MemoryContent(joined);
    }

    private static (string Topic, Uuid TopicId, int Partition)? ParseDirectory(string directory) =>
        directory.Split('/') is [var name, var index] && SegmentObjects.SplitId(name) is var (topic, topicId)
        && SegmentObjects.ParsePartition(index) is { } partition
            ? (topic, topicId, partition) : null;

    private static string DirectoryOf(string topic, Uuid topicId, int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{topic}-{topicId}/{partition}/");

    private string KeyOf(RemoteSegmentKey segment, string suffix) =>
        prefix + DirectoryOf(segment.Topic, segment.TopicId, segment.Partition) + SegmentObjects.StemOf(segment) + suffix;

    private async ValueTask<AivenManifest> ManifestAsync(RemoteSegmentKey segment, CancellationToken cancellation)
    {
        if (_manifests.TryGetValue(segment.SegmentId, out AivenManifest? cached)) return cached;
        AivenManifest manifest = await ReadManifestAsync(segment, cancellation).WithoutHostPool();

        // Readers move forward through segments, so starting over costs each of them one request.
        if (_manifests.Count >= CachedManifestsMax) _manifests.Clear();
        return _manifests[segment.SegmentId] = manifest with { Segment = null };
    }

    private async Task<AivenManifest> ReadManifestAsync(RemoteSegmentKey segment, CancellationToken cancellation) => AivenManifest.Read(
        segment, await store.ReadAllAsync(KeyOf(segment, ManifestSuffix), ManifestBytesMax, cancellation).WithoutHostPool());
}
