using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Quorum;

/// <summary>The timeout and size limits of requests to the other quorum nodes.</summary>
/// <param name="RequestTimeoutMs">controller.quorum.request.timeout.ms</param>
/// <param name="FetchBytesMax">controller.quorum.fetch.max.bytes</param>
/// <param name="SnapshotBytesMax">controller.quorum.fetch.snapshot.max.bytes</param>
public sealed record RaftTransportOptions(int RequestTimeoutMs, int FetchBytesMax, int SnapshotBytesMax)
{
    public static RaftTransportOptions From(ConfigValues values) => new(
        values.Get(ControllerDefinitions.ControllerQuorumRequestTimeoutMs), values.Get(ControllerDefinitions.ControllerQuorumFetchMaxBytes),
        values.Get(ControllerDefinitions.ControllerQuorumFetchSnapshotMaxBytes));
}
