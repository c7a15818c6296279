namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The first entries of an index: their number, and the checksum of their form in memory, which needs no copy.</summary>
internal readonly record struct IndexPrefix(int Count, uint Checksum);
