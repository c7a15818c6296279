namespace KafkaCompatBroker.Storage.Segments;

/// <summary>A segment has bytes that are not a valid batch, or its aborted transactions are unknown. The directory still works.</summary>
internal sealed class DamagedSegmentException(string message) : IOException(message)
{
    public DamagedSegmentException(string path, int position)
        : this($"{path} is damaged at position {position}")
    {
    }
}
