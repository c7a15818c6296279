using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

public static class StoredIndexes
{
    /// <summary>For an index that the batches can replace: it is empty if its object is missing or short.</summary>
    public static async Task<byte[]> ReadIndexOrNoneAsync(
        this IRemoteSegmentStore store, RemoteSegmentKey key, SegmentIndexKind kind, CancellationToken cancellation)
    {
        try
        {
            return await store.ReadIndexAsync(key, kind, cancellation).WithoutHostPool();
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            return [];
        }
    }
}
