namespace KafkaCompatBroker.Storage.Segments;

/// <summary>A local segment. <see cref="NextOffset"/> is where the next one begins, or the end of the log.</summary>
public readonly record struct LocalSegment(long BaseOffset, long NextOffset, int SizeBytes, bool IsActive);
