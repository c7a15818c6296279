using System.IO.Hashing;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Buckets;

/// <summary>A range of an object's content as the body of a request. The SDK seeks back to retry.</summary>
/// <param name="checksum">Takes the place of MD5.</param>
public sealed class ContentStream(
    IObjectContent content, long start, long length, BucketCall call, NonCryptographicHashAlgorithm? checksum = null) : Stream
{
    private readonly IncrementalHash? _md5 = checksum is null ? Md5Hash.TryCreate() : null;
    private long _hashedBytes;

    /// <summary>What the content threw. The SDK wraps it as if the store had failed.</summary>
    public ExceptionDispatchInfo? Failure { get; private set; }

    /// <summary>The hash of what was read last from the start to the end; null if that is not known.</summary>
    public byte[]? Hash => _hashedBytes == length ? checksum?.GetCurrentHash() ?? _md5?.GetCurrentHash() : null;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position { get; set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = (int)Math.Clamp(length - Position, 0, Math.Min(buffer.Length, IObjectContent.PieceBytes));
        if (count == 0) return 0;
        Failure?.Throw();
        call.PauseTimeouts();
        try
        {
            await content.ReadAsync(start + Position, buffer[..count], call.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (!call.Token.IsCancellationRequested)
        {
            Failure = ExceptionDispatchInfo.Capture(failure);
            throw;
        }
        finally
        {
            call.ExpectProgress();
        }

        if (Position == 0)
        {
            _md5?.GetHashAndReset();
            checksum?.Reset();
            _hashedBytes = 0;
        }

        _md5?.AppendData(buffer.Span[..count]);
        checksum?.Append(buffer.Span[..count]);
        _hashedBytes = _hashedBytes == Position ? Position + count : -1;
        Position += count;
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    // The SDK computes some checksums with blocking reads, on a thread of the pool.
    public override int Read(byte[] buffer, int offset, int count) => ReadAsync(buffer, offset, count, call.Token).GetAwaiter().GetResult();

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + origin switch { SeekOrigin.Begin => 0, SeekOrigin.Current => Position, _ => length };

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _md5?.Dispose();
        base.Dispose(disposing);
    }
}
