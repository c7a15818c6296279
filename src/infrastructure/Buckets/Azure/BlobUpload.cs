using System.IO.Hashing;
using Azure;
using Azure.Storage;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Azure;

/// <summary>The upload of one object: in one request, or block after block. No block is held in memory.</summary>
internal sealed class BlobUpload(BlobCalls calls, string key, IObjectContent content)
{
    // Azure's limit for one blob.
    private const int BlocksMax = 50_000;

    private readonly BlockBlobClient _blob = calls.Blob(key);
    private readonly string _operation = $"write {key}";

    /// <summary>Whether the store has refused to replace the blob because of an immutability policy.</summary>
    public bool MetImmutableBlob { get; private set; }

    /// <returns>Whether the store has confirmed a checksum of the bytes.</returns>
    public async Task<bool> RunAsync(int blockBytesLeast, CancellationToken cancellation)
    {
        if (content.Length <= blockBytesLeast)
        {
            return await SendAsync(0, content.Length, checksum: null, PutWholeAsync, cancellation).ConfigureAwait(false);
        }

        long blockBytes = Math.Max(blockBytesLeast, (content.Length / BlocksMax) + 1);
        List<string> blocks = [];
        bool isConfirmed = true;
        for (long position = 0; position < content.Length; position += blockBytes)
        {
            // The ids are random, so that two writers of one key never commit each other's blocks.
            string id = Convert.ToBase64String(Guid.NewGuid().ToByteArray());
            blocks.Add(id);
            isConfirmed &= await SendAsync(
                position, Math.Min(blockBytes, content.Length - position), StorageCrc64HashAlgorithm.Create(),
                (body, token) => PutBlockAsync(id, body, token), cancellation).ConfigureAwait(false);
        }

        await CallAsync(call => _blob.CommitBlockListAsync(blocks, new CommitBlockListOptions(), call.Token), cancellation)
            .ConfigureAwait(false);
        return isConfirmed;
    }

    // The store returns the MD5 of a whole blob, but the CRC-64 of a block.
    private async Task<byte[]?> PutWholeAsync(Stream body, CancellationToken cancellation)
    {
        // Otherwise the SDK would buffer a large body in blocks of its own.
        BlobUploadOptions inOneRequest = new() { TransferOptions = new() { InitialTransferSize = body.Length + 1 } };
        return (await _blob.UploadAsync(body, inOneRequest, cancellation).ConfigureAwait(false)).Value.ContentHash;
    }

    private async Task<byte[]?> PutBlockAsync(string id, Stream body, CancellationToken cancellation) =>
        (await _blob.StageBlockAsync(id, body, options: null, cancellation).ConfigureAwait(false)).Value.ContentCrc64;

    private async Task<bool> SendAsync(
        long start, long length, NonCryptographicHashAlgorithm? checksum, Func<Stream, CancellationToken, Task<byte[]?>> send,
        CancellationToken cancellation)
    {
        ContentStream? body = null;
        try
        {
            return await CallAsync(
                async call =>
                {
                    using ContentStream stream = body = new ContentStream(content, start, length, call, checksum);
                    byte[]? received = await send(stream, call.Token).ConfigureAwait(false);
                    return stream.Hash is { } sent && sent.AsSpan().SequenceEqual(received);
                },
                cancellation).ConfigureAwait(false);
        }
        catch (ObjectStoreException) when (body?.Failure is { } failure)
        {
            // The store is not to blame.
            failure.Throw();
            throw;
        }
    }

    private Task<T> CallAsync<T>(Func<BucketCall, Task<T>> request, CancellationToken cancellation) => calls.RunAsync(
        _operation,
        async call =>
        {
            try
            {
                return await request(call).ConfigureAwait(false);
            }
            catch (RequestFailedException refusal) when (refusal.ErrorCode is "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold")
            {
                MetImmutableBlob = true;
                throw;
            }
        },
        cancellation);
}
