namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>A partition cannot be copied further. The message is for the operator.</summary>
public sealed class CopyException(string message) : Exception(message)
{
    /// <summary>Whether the source no longer continues the copy, so that only a new copy can follow it.</summary>
    public bool NeedsNewCopy { get; init; }

    /// <summary>Whether the copy can go on once <see cref="KeyComparison"/> has shown that it has no erased key.</summary>
    public bool NeedsKeyCheck { get; init; }
}
