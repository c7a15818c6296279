namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Compresses what is written to it. Not thread-safe; an instance writes one stream.</summary>
public abstract class Compressor : IDisposable
{
    /// <summary>Takes more bytes to compress.</summary>
    public abstract void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Writes all that is pending and the end of the stream. Nothing may be written afterwards.</summary>
    public abstract void Finish();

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
