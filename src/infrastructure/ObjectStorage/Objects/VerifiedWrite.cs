using System.Buffers;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Stores an object and proves that the store has its bytes: by a checksum that it confirms, or by reading it back.</summary>
public static class VerifiedWrite
{
    // A larger object is not read back if the store has confirmed it, because that would double the traffic.
    private const int AlwaysReadBytes = 4 * 1024 * 1024;
    private const int ReadBytes = 4 * 1024 * 1024;

    /// <exception cref="ObjectStoreException"><see cref="ObjectStoreError.Corrupt"/> if the store has other bytes.</exception>
    public static Task PutVerifiedAsync(this IObjectStore store, string key, IObjectContent content, CancellationToken cancellation) =>
        store.PutVerifiedAsync(key, content, AlwaysReadBytes, cancellation);

    /// <param name="alwaysReadBytes">Up to this size an object is read back even if the store has confirmed it.</param>
    public static async Task PutVerifiedAsync(
        this IObjectStore store, string key, IObjectContent content, int alwaysReadBytes, CancellationToken cancellation)
    {
        ChecksummedContent written = new(content);
        bool isConfirmed = await store.PutAsync(key, written, cancellation).WithoutHostPool();
        if (isConfirmed && content.Length > alwaysReadBytes) return;

        // One more byte is requested, to notice an object that is too long. After a failure the store may still write to the buffer.
        int bufferBytes = (int)Math.Min(ReadBytes, content.Length + 1);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(bufferBytes);
        uint checksum = 0;
        long length = 0;
        for (int count = bufferBytes; count == bufferBytes && length <= content.Length; length += count)
        {
            count = await store.ReadOnceAsync(key, length, buffer.AsMemory(0, bufferBytes), cancellation).WithoutHostPool();
            BulkWork.InPieces(count, (start, bytes) => checksum = Crc32C.Append(checksum, buffer.AsSpan(start, bytes)));
        }

        ArrayPool<byte>.Shared.Return(buffer);
        if (length != content.Length || checksum != written.Checksum)
        {
            throw new ObjectStoreException(ObjectStoreError.Corrupt, $"{store.Location} does not return the bytes written to {key}.");
        }
    }

    /// <summary>A store reads from the start to the end, and goes back only to retry.</summary>
    private sealed class ChecksummedContent(IObjectContent content) : IObjectContent
    {
        private long _checkedBytes;

        public long Length => content.Length;

        public uint Checksum { get; private set; }

        public async ValueTask ReadAsync(long position, Memory<byte> destination, CancellationToken cancellation)
        {
            await content.ReadAsync(position, destination, cancellation).WithoutHostPool();
            if (position > _checkedBytes || position + destination.Length <= _checkedBytes) return;
            Checksum = Crc32C.Append(Checksum, destination.Span[(int)(_checkedBytes - position)..]);
            _checkedBytes = position + destination.Length;
        }
    }
}
