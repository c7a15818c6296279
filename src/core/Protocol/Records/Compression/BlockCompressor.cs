namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Gathers bytes for a codec that compresses whole blocks. The block is pooled, because most batches are far smaller.</summary>
internal abstract class BlockCompressor(int blockBytes) : Compressor
{
    private byte[]? _block = ProtocolBuffers.Pool.Rent(blockBytes);
    private int _filled;

    public sealed override void Write(ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_block is null, this);
        while (!bytes.IsEmpty)
        {
            if (_filled == blockBytes)
            {
                WriteBlock(_block.AsSpan(0, _filled), isLast: false);
                _filled = 0;
            }

            int count = Math.Min(bytes.Length, blockBytes - _filled);
            bytes[..count].CopyTo(_block.AsSpan(_filled));
            _filled += count;
            bytes = bytes[count..];
        }
    }

    public sealed override void Finish()
    {
        ObjectDisposedException.ThrowIf(_block is null, this);
        WriteBlock(_block.AsSpan(0, _filled), isLast: true);
    }

    /// <summary>Only the last block may be short, and it is empty only if it is also the first.</summary>
    protected abstract void WriteBlock(ReadOnlySpan<byte> block, bool isLast);

    protected override void Dispose(bool disposing)
    {
        if (_block is { } block) ProtocolBuffers.Pool.Return(block);
        _block = null;
    }
}
