namespace KafkaCompatBroker.Registry;

/// <summary>The state as this broker has last read it, and what it has done since its start.</summary>
/// <param name="Subjects">Including soft deleted ones.</param>
/// <param name="Versions">Including soft deleted ones.</param>
/// <param name="UsedShare">Of the characters that the registry may hold.</param>
/// <param name="Changes">Committed by this broker.</param>
/// <param name="BadRecords">Records of the topic that are malformed or redefine an id.</param>
public sealed record RegistryStatistics(int Subjects, int Versions, double UsedShare, long Changes, int BadRecords);
