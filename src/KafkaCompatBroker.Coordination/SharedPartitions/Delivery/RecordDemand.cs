namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What a member wants of a partition.</summary>
/// <param name="Member">The member.</param>
/// <param name="RecordsMax">Records after which to stop: at once if <paramref name="IsStrict"/>, else at the end of a lot.</param>
/// <param name="LotRecords">New records are put into lots of whole batches with at least so many.</param>
/// <param name="IsStrict">Whether not a record more may be given (KIP-1206).</param>
public readonly record struct RecordDemand(string Member, int RecordsMax, int LotRecords, bool IsStrict);
