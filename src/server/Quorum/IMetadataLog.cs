using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Quorum;

/// <summary>The quorum's replicated log, to which the active controller writes.</summary>
public interface IMetadataLog
{
    /// <summary>Appends records and completes when they are committed, which means durable.</summary>
    /// <param name="records">Records in order, each with the version to write it in.</param>
    /// <param name="atomic">True when a reader must see all of them or none.</param>
    /// <param name="epoch">The leader epoch in which this node generated the records; they are rejected in any other.</param>
    /// <returns>Offset of the last record.</returns>
    Task<long> AppendAsync(IReadOnlyList<(IMessage Record, short Version)> records, bool atomic, int epoch);
}
