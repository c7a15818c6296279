using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>How much a ShareFetch wants.</summary>
/// <param name="BytesMin">Answer once this many bytes are there.</param>
/// <param name="BytesMax">Most bytes; the first batch may exceed it.</param>
/// <param name="Demand">How many records.</param>
public readonly record struct ShareFetchLimits(int BytesMin, int BytesMax, RecordDemand Demand);
