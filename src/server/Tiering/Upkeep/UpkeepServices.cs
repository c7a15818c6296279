using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>What the background work of all partitions shares.</summary>
internal sealed record UpkeepServices(TieringContext Context, RemoteMetadata Metadata, StoreMarker Marker, LogRestore Restore)
{
    public SegmentUploader Uploader { get; } = new(Context, Marker);

    public SegmentDeleter Deleter { get; } = new(Context, Marker);

    public RemoteExpiry Expiry { get; } = new(Context, new CatalogCheck(Context, Marker));

    public ReplicaSync Sync { get; } = new(Context, new CatalogCheck(Context, Marker));
}
