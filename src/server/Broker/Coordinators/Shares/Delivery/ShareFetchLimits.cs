using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The size limits of a ShareFetch request.</summary>
/// <param name="BytesMin">Respond once this many bytes are available.</param>
/// <param name="BytesMax">The maximum number of bytes; the first batch may exceed it.</param>
/// <param name="Demand">How many records.</param>
public readonly record struct ShareFetchLimits(int BytesMin, int BytesMax, RecordDemand Demand);
