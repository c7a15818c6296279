using System.Globalization;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// The layout of Apache Kafka's LocalTieredStorage: every local file of a segment is one object in
/// kafka-tiered-storage/TOPIC-PARTITION-TOPICID.
/// </summary>
public sealed class LocalTieredLayout(IObjectStore store) : IRemoteSegmentStore
{
    private const string Prefix = DirectoryStore.KafkasDirectory + "/";

    // In the order of SegmentIndexKind. Only the last may be missing.
    private static readonly string[] IndexSuffixes = [".index", ".timeindex", ".snapshot", ".leader_epoch_checkpoint", ".txnindex"];
    private static readonly string[] RequiredSuffixes = [SegmentObjects.LogSuffix, .. IndexSuffixes[..^1]];

    public string Location => store.Location;

    public ClusterMarkers Markers { get; } = new(store, prefix: "");

    public async Task CopyAsync(RemoteLogSegmentMetadataRecord segment, SegmentContents contents, CancellationToken cancellation)
    {
        var key = RemoteSegmentKey.Of(segment);

        // The log comes last: a segment then looks complete only if its transaction index is there too.
        foreach ((SegmentIndexKind kind, ReadOnlyMemory<byte> bytes) in contents.Indexes())
        {
            await store.PutVerifiedAsync(KeyOf(key, IndexSuffixes[(int)kind]), new MemoryContent(bytes), cancellation).WithoutHostPool();
        }

        await store.PutVerifiedAsync(KeyOf(key, SegmentObjects.LogSuffix), contents.Log, cancellation).WithoutHostPool();
    }

    public Task ReadAsync(RemoteSegmentKey segment, int position, Memory<byte> destination, CancellationToken cancellation) =>
        store.ReadExactlyAsync(KeyOf(segment, SegmentObjects.LogSuffix), position, destination, cancellation);

    public Task<byte[]> ReadIndexAsync(RemoteSegmentKey segment, SegmentIndexKind kind, CancellationToken cancellation) =>
        store.ReadAllAsync(KeyOf(segment, IndexSuffixes[(int)kind]), SegmentObjects.IndexBytesMax, cancellation);

    public async Task DeleteAsync(RemoteSegmentKey segment, CancellationToken cancellation)
    {
        foreach (string suffix in IndexSuffixes.Prepend(SegmentObjects.LogSuffix))
        {
            await store.DeleteUnfinishedAsync(KeyOf(segment, suffix), cancellation).WithoutHostPool();
            await store.DeleteAsync(KeyOf(segment, suffix), cancellation).WithoutHostPool();
        }
    }

    public IAsyncEnumerable<StoredSegment> ListAsync(CancellationToken cancellation) =>
        SegmentObjects.ListAsync(store, Prefix, directory: "", ParseDirectory, RequiredSuffixes, cancellation);

    public IAsyncEnumerable<StoredSegment> ListAsync(string topic, TopicIdPartition partition, CancellationToken cancellation) =>
        SegmentObjects.ListAsync(
            store, Prefix, DirectoryOf(topic, partition.TopicId, partition.Partition), ParseDirectory, RequiredSuffixes, cancellation);

    // This layout has no prefix.
    public Task<bool?> HasThisPrefixAsync(StoredSegment segment, CancellationToken cancellation) => Task.FromResult<bool?>(true);

    public Task<RemoteLogSegmentMetadataRecord> DescribeAsync(StoredSegment segment, CancellationToken cancellation) =>
        SegmentInspection.DescribeAsync(this, segment, statedEndOffset: null, cancellation);

    public void Dispose() => store.Dispose();

    private static string DirectoryOf(string topic, Uuid topicId, int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{topic}-{partition}-{topicId}/");

    private static string KeyOf(RemoteSegmentKey segment, string suffix) =>
        Prefix + DirectoryOf(segment.Topic, segment.TopicId, segment.Partition) + SegmentObjects.StemOf(segment) + suffix;

    private static (string Topic, Uuid TopicId, int Partition)? ParseDirectory(string directory) =>
        SegmentObjects.SplitId(directory) is var (name, topicId) && name.LastIndexOf('-') is > 0 and var dash
        && SegmentObjects.ParsePartition(name[(dash + 1)..]) is { } partition
            ? (name[..dash], topicId, partition) : null;
}
