namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Decompresses one stream incrementally. For one thread at a time; may be reused after disposal.</summary>
public abstract class Decompressor : IDisposable
{
    /// <summary>
    /// Writes the next decompressed bytes to <paramref name="destination"/> and returns their count; 0 at the end of the stream.
    /// </summary>
    /// <param name="source">All compressed bytes, the same ones at every call: what was consumed is remembered.</param>
    /// <param name="destination">Where to write, not empty. How much is filled is up to the format.</param>
    /// <exception cref="RecordFormatException">The input is malformed or truncated.</exception>
    public abstract int Read(ReadOnlySpan<byte> source, Span<byte> destination);

    /// <summary>
    /// Checks the stream as Java's readers do, once <see cref="Read"/> has returned 0. Reading forgives a missing part that holds no
    /// content, because a stored batch may lack one.
    /// </summary>
    /// <exception cref="RecordFormatException">A trailer or a block is missing.</exception>
    internal virtual void RequireWhole(ReadOnlySpan<byte> source)
    {
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Releases buffers and contexts.</summary>
    /// <param name="disposing">Always true: there are no finalizers.</param>
    protected abstract void Dispose(bool disposing);
}
