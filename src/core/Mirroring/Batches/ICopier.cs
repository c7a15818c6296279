namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Copies partitions beside the command. Once it is disposed, nothing is in flight and no partition changes.</summary>
public interface ICopier : IDisposable
{
    /// <summary>What the command has copied so far, also with earlier copiers.</summary>
    long Bytes { get; }

    /// <summary>Whether it is waiting because of --bytes-per-second, or of the source's quota.</summary>
    bool IsThrottled { get; }

    /// <summary>Waits until --bytes-per-second allows bytes that were read beside the copy.</summary>
    void Throttle(long bytes);

    void Add(IEnumerable<PartitionCopy> copies);
}
