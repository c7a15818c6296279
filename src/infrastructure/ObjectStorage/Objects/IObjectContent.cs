namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>
/// The bytes of an object that is being stored. A store reads them in pieces, and reads a piece again when it retries, so that it never
/// holds a whole object in memory.
/// </summary>
public interface IObjectContent
{
    /// <summary>The most that a store reads at once.</summary>
    const int PieceBytes = 256 * 1024;

    long Length { get; }

    /// <summary>Fills the whole destination or throws. It may wait for a quota first.</summary>
    ValueTask ReadAsync(long position, Memory<byte> destination, CancellationToken cancellation);
}
