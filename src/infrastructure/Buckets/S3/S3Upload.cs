using Amazon.S3;
using Amazon.S3.Model;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3;

/// <summary>The upload of one object: in one request, or part after part. No part is held in memory.</summary>
internal sealed class S3Upload(S3Calls calls, OpenUploads uploads, S3Settings settings, string key, IObjectContent content)
{
    // Some stores copy all parts into one file before they send a byte.
    private static readonly TimeSpan CompletionSilence = TimeSpan.FromMinutes(10);

    private readonly string _operation = $"write {key}";

    private S3StorageClass? StorageClass => settings.StorageClass is { } name ? S3StorageClass.FindValue(name) : null;

    /// <returns>Whether the store has confirmed a checksum of the bytes.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellation)
    {
        if (content.Length > settings.PartBytes) return await PutPartsAsync(cancellation).ConfigureAwait(false);
        (PutObjectResponse response, byte[]? md5) = await SendAsync(0, content.Length, PutWholeAsync, cancellation).ConfigureAwait(false);
        return EntityTags.Confirms(response.ETag, md5) || (settings.UsesChecksums && response.ChecksumCRC32 is not null);
    }

    // A signature over the payload costs more CPU than the rest of the upload, and the bytes are verified afterwards. The SDK demands one
    // without TLS. Only the client knows the endpoint, which may come from AWS_ENDPOINT_URL or a profile.
    private static bool SkipsPayloadSignature(AmazonS3Client client) =>
        client.Config.ServiceURL?.StartsWith("http://", StringComparison.OrdinalIgnoreCase) != true;

    /// <summary>Reads to the end and goes back, for the header Content-MD5.</summary>
    private static async Task<string> ReadMd5Async(ContentStream body, BucketCall call)
    {
        await body.CopyToAsync(Stream.Null, IObjectContent.PieceBytes, call.Token).ConfigureAwait(false);
        body.Position = 0;
        return Convert.ToBase64String(body.Hash ?? throw new ObjectStoreException(
            ObjectStoreError.Refused,
            "The store has refused an upload, and this system forbids MD5. For Object Lock, set storage.aws.checksum.check.enabled=true."));
    }

    private Task<PutObjectResponse> PutWholeAsync(AmazonS3Client client, Stream body, string? md5, CancellationToken cancellation) =>
        client.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = settings.Bucket,
                Key = key,
                InputStream = body,
                MD5Digest = md5,
                AutoCloseStream = false,
                StorageClass = StorageClass,
                ContentType = "application/octet-stream",
                DisablePayloadSigning = SkipsPayloadSignature(client),
            },
            cancellation);

    private async Task<bool> PutPartsAsync(CancellationToken cancellation)
    {
        InitiateMultipartUploadRequest start = new()
        {
            BucketName = settings.Bucket,
            Key = key,
            StorageClass = StorageClass,
            ContentType = "application/octet-stream",
            ChecksumAlgorithm = settings.UsesChecksums ? ChecksumAlgorithm.CRC32 : null,
        };
        InitiateMultipartUploadResponse started = await calls
            .RunAsync(_operation, (client, call) => client.InitiateMultipartUploadAsync(start, call.Token), cancellation)
            .ConfigureAwait(false);
        bool isConfirmed;
        try
        {
            isConfirmed = await PutPartsAsync(started.UploadId, cancellation).ConfigureAwait(false);
        }
        catch
        {
            uploads.GiveUp(key, started.UploadId);
            throw;
        }

        // An attempt whose first response was lost has left an upload whose id is unknown. If this fails, the object's deletion repeats it.
        await ((Task)uploads.AbortAllAsync(key, cancellation)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isConfirmed;
    }

    private async Task<bool> PutPartsAsync(string uploadId, CancellationToken cancellation)
    {
        CompleteMultipartUploadRequest end = new() { BucketName = settings.Bucket, Key = key, UploadId = uploadId, PartETags = [] };
        List<byte[]?> digests = [];
        for (long position = 0; position < content.Length; position += settings.PartBytes)
        {
            int number = end.PartETags.Count + 1;
            (UploadPartResponse part, byte[]? md5) = await SendAsync(
                position, Math.Min(settings.PartBytes, content.Length - position),
                (client, body, digest, token) => client.UploadPartAsync(PartRequest(client, body, digest, uploadId, number), token),
                cancellation).ConfigureAwait(false);
            end.PartETags.Add(new PartETag(part, copyChecksums: settings.UsesChecksums));
            digests.Add(md5);
        }

        CompleteMultipartUploadResponse completed = await calls.RunAsync(
            _operation,
            (client, call) =>
            {
                call.AllowSilence(CompletionSilence);
                return client.CompleteMultipartUploadAsync(end, call.Token);
            },
            cancellation).ConfigureAwait(false);

        // The tags of the parts do not show that the store has joined them in order.
        return EntityTags.ConfirmsParts(completed.ETag, digests) || (settings.UsesChecksums && completed.ChecksumCRC32 is not null);
    }

    private UploadPartRequest PartRequest(AmazonS3Client client, Stream body, string? md5, string uploadId, int number) => new()
    {
        BucketName = settings.Bucket,
        Key = key,
        UploadId = uploadId,
        PartNumber = number,
        InputStream = body,
        MD5Digest = md5,
        PartSize = body.Length,
        DisablePayloadSigning = SkipsPayloadSignature(client),
        ChecksumAlgorithm = settings.UsesChecksums ? ChecksumAlgorithm.CRC32 : null,
    };

    private async Task<(T Response, byte[]? Md5)> SendAsync<T>(
        long start, long length, Func<AmazonS3Client, Stream, string?, CancellationToken, Task<T>> send, CancellationToken cancellation)
    {
        ContentStream? body = null;
        try
        {
            return await calls.RunAsync(
                _operation,
                async (client, call) =>
                {
                    bool sendsMd5 = calls.NeedsContentMd5;
                    try
                    {
                        return await SendOnceAsync(client, call, sendsMd5).ConfigureAwait(false);
                    }
                    catch (AmazonS3Exception refusal) when (!sendsMd5 && refusal.ErrorCode is "InvalidRequest" or "MissingContentMD5")
                    {
                        // Object Lock demands the header. It is not always sent: it costs a second read, and directory buckets lack it.
                        (T, byte[]?) sent = await SendOnceAsync(client, call, sendsMd5: true).ConfigureAwait(false);
                        calls.NeedsContentMd5 = true;
                        return sent;
                    }
                },
                cancellation).ConfigureAwait(false);
        }
        catch (ObjectStoreException) when (body?.Failure is { } failure)
        {
            // The store is not to blame.
            failure.Throw();
            throw;
        }

        async Task<(T, byte[]?)> SendOnceAsync(AmazonS3Client client, BucketCall call, bool sendsMd5)
        {
            using ContentStream stream = body = new ContentStream(content, start, length, call);
            string? md5 = sendsMd5 ? await ReadMd5Async(stream, call).ConfigureAwait(false) : null;
            return (await send(client, stream, md5, call.Token).ConfigureAwait(false), stream.Hash);
        }
    }
}
