namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A member's request for records of one partition.</summary>
/// <param name="RecordsMax">
/// The record limit: exact if <paramref name="IsStrict"/>, otherwise rounded up to the end of a delivery batch.
/// </param>
/// <param name="BatchSize">New records are grouped into delivery batches of whole record batches with at least this many records.</param>
/// <param name="IsStrict">Whether the record limit must not be exceeded (KIP-1206).</param>
public readonly record struct RecordDemand(string Member, int RecordsMax, int BatchSize, bool IsStrict);
