using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>What the background work of all partitions shares.</summary>
internal sealed record UpkeepServices(TieringContext Context, RemoteMetadata Metadata, LogRestore Restore)
{
    public SegmentCopier Copier { get; } = new(Context);

    public SegmentDeleter Deleter { get; } = new(Context);

    public RemoteExpiry Expiry { get; } = new(Context);
}
