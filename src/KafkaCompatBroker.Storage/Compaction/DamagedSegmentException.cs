namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>A closed segment has bytes that are not a valid batch.</summary>
internal sealed class DamagedSegmentException(string path, int position) : Exception($"{path} is damaged at position {position}");
