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
    /// Checks the end of the stream, once <see cref="Read"/> has returned 0. Reading forgives a missing trailer, because a stored batch may
    /// lack one; Java's readers do not.
    /// </summary>
    /// <exception cref="RecordFormatException">The stream is cut behind its last byte of content.</exception>
    internal virtual void RequireTrailer(ReadOnlySpan<byte> source)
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
