using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// The remote segments in an <see cref="IObjectStore"/>, in one of the two layouts. It corresponds to Kafka's RemoteStorageManager.
/// Thread-safe. Failures and cancellation are those of the object store, which it owns and disposes.
/// </summary>
public interface IRemoteSegmentStore : IDisposable
{
    /// <inheritdoc cref="IObjectStore.Location"/>
    string Location { get; }

    ClusterMarkers Markers { get; }

    /// <summary>Stores all objects of a segment durably, and verifies each.</summary>
    /// <param name="segment">The record with which the copy started.</param>
    Task CopyAsync(RemoteLogSegmentMetadataRecord segment, SegmentContents contents, CancellationToken cancellation);

    /// <summary>Fills the destination with bytes of the log. A shorter object is <see cref="ObjectStoreError.Corrupt"/>.</summary>
    /// <remarks>The caller checks the batches. After a failure or a cancellation it must not reuse the destination's memory.</remarks>
    Task ReadAsync(RemoteSegmentKey segment, int position, Memory<byte> destination, CancellationToken cancellation);

    /// <summary>Reads an index in the format of its local file.</summary>
    /// <exception cref="ObjectStoreException"><see cref="ObjectStoreError.NotFound"/> for an empty transaction index too.</exception>
    Task<byte[]> ReadIndexAsync(RemoteSegmentKey segment, SegmentIndexKind kind, CancellationToken cancellation);

    /// <summary>Deletes what there is of a segment, including an unfinished upload. It can be repeated.</summary>
    Task DeleteAsync(RemoteSegmentKey segment, CancellationToken cancellation);

    /// <summary>Lists every segment of which the store has an object. Objects with other names are left out.</summary>
    IAsyncEnumerable<StoredSegment> ListAsync(CancellationToken cancellation);

    /// <summary>Lists the segments of one partition in the same way.</summary>
    IAsyncEnumerable<StoredSegment> ListAsync(string topic, TopicIdPartition partition, CancellationToken cancellation);

    /// <summary>
    /// Whether a listed segment was written with this store's prefix; null if it does not tell. Where one prefix continues another, the
    /// rest of the longer one looks like a part of the topic's name.
    /// </summary>
    Task<bool?> HasThisPrefixAsync(StoredSegment segment, CancellationToken cancellation);

    /// <summary>Reconstructs from its objects the record with which the copy of a complete segment started.</summary>
    Task<RemoteLogSegmentMetadataRecord> DescribeAsync(StoredSegment segment, CancellationToken cancellation);
}
