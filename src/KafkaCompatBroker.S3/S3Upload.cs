using Amazon.S3;
using Amazon.S3.Model;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3;

/// <summary>The upload of one object: in one request, or part after part. No part is held in memory.</summary>
internal sealed class S3Upload(S3Calls calls, S3Settings settings, string key, IObjectContent content)
{
    private readonly string _operation = $"write {key}";

    // A signature over the payload costs more CPU than the rest of the upload, and TLS already protects the bytes.
    private readonly bool _skipsPayloadSignature = settings.Endpoint is null or { Scheme: "https" };

    private S3StorageClass? StorageClass => settings.StorageClass is { } name ? S3StorageClass.FindValue(name) : null;

    public static Task AbortAsync(S3Calls calls, S3Settings settings, string key, string uploadId, CancellationToken cancellation) =>
        calls.RunAsync(
            $"abort the upload of {key}", call => call.Client.AbortMultipartUploadAsync(settings.Bucket, key, uploadId, call.Token),
            cancellation);

    public Task RunAsync(CancellationToken cancellation) =>
        content.Length > settings.PartBytes ? PutPartsAsync(cancellation) : SendAsync(0, content.Length, PutWholeAsync, cancellation);

    private Task<PutObjectResponse> PutWholeAsync(S3Call call, Stream body) => call.Client.PutObjectAsync(
        new PutObjectRequest
        {
            BucketName = settings.Bucket,
            Key = key,
            InputStream = body,
            AutoCloseStream = false,
            StorageClass = StorageClass,
            ContentType = "application/octet-stream",
            DisablePayloadSigning = _skipsPayloadSignature,
        },
        call.Token);

    private async Task PutPartsAsync(CancellationToken cancellation)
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
            .RunAsync(_operation, call => call.Client.InitiateMultipartUploadAsync(start, call.Token), cancellation).ConfigureAwait(false);
        string uploadId = started.UploadId;
        try
        {
            CompleteMultipartUploadRequest end = new() { BucketName = settings.Bucket, Key = key, UploadId = uploadId, PartETags = [] };
            for (long position = 0; position < content.Length; position += settings.PartBytes)
            {
                int number = end.PartETags.Count + 1;
                UploadPartResponse part = await SendAsync(
                    position, Math.Min(settings.PartBytes, content.Length - position),
                    (call, body) => PutPartAsync(call, body, uploadId, number), cancellation).ConfigureAwait(false);
                end.PartETags.Add(new PartETag(part, copyChecksums: settings.UsesChecksums));
            }

            await calls.RunAsync(_operation, call => call.Client.CompleteMultipartUploadAsync(end, call.Token), cancellation)
                .ConfigureAwait(false);
        }
        catch
        {
            // Not awaited, because the store may hang. If it fails, DeleteUnfinishedAsync frees the parts later.
            _ = AbortAsync(calls, settings, key, uploadId, CancellationToken.None);
            throw;
        }
    }

    private Task<UploadPartResponse> PutPartAsync(S3Call call, Stream body, string uploadId, int number) => call.Client.UploadPartAsync(
        new UploadPartRequest
        {
            BucketName = settings.Bucket,
            Key = key,
            UploadId = uploadId,
            PartNumber = number,
            InputStream = body,
            PartSize = body.Length,
            DisablePayloadSigning = _skipsPayloadSignature,
            ChecksumAlgorithm = settings.UsesChecksums ? ChecksumAlgorithm.CRC32 : null,
        },
        call.Token);

    private async Task<T> SendAsync<T>(long start, long length, Func<S3Call, Stream, Task<T>> send, CancellationToken cancellation)
    {
        ContentStream? body = null;
        try
        {
            return await calls
                .RunAsync(_operation, call => send(call, body = new ContentStream(content, start, length, call)), cancellation)
                .ConfigureAwait(false);
        }
        catch (ObjectStoreException) when (body?.Failure is { } failure)
        {
            // The store is not to blame.
            failure.Throw();
            throw;
        }
    }
}
