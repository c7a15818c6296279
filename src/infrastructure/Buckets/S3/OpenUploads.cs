using System.Collections.Concurrent;
using Amazon.S3.Model;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.S3;

/// <summary>Aborts multipart uploads that will not be completed. Their parts are invisible, but are billed. Thread-safe.</summary>
internal sealed class OpenUploads(S3Calls calls, string bucket)
{
    private const int RememberedMax = 10_000;

    private readonly ConcurrentQueue<(string Key, string UploadId)> _failed = [];

    /// <summary>Aborts an upload in the background, because the store may hang. If that fails, it is tried with later uploads.</summary>
    public void GiveUp(string key, string uploadId)
    {
        if (_failed.Count < RememberedMax) _failed.Enqueue((key, uploadId));
        RetryAborts();
    }

    public void RetryAborts()
    {
        if (!_failed.IsEmpty) AbortFailedAsync().LogFailure("abort of uploads");
    }

    /// <summary>Aborts the uploads of a key that the store lists. False if it does not list them.</summary>
    public async Task<bool> AbortAllAsync(string key, CancellationToken cancellation)
    {
        // Directory buckets only take a prefix that ends with a slash, and MinIO only a whole key.
        string directory = key[..(key.LastIndexOf('/') + 1)];
        return await TryAbortAllAsync(key, prefix: key, cancellation).ConfigureAwait(false)
            || await TryAbortAllAsync(key, prefix: directory, cancellation).ConfigureAwait(false);
    }

    private async Task<bool> TryAbortAllAsync(string key, string prefix, CancellationToken cancellation)
    {
        try
        {
            ListMultipartUploadsRequest request = new() { BucketName = bucket, Prefix = prefix };
            ListMultipartUploadsResponse response = await calls.RunAsync(
                $"list the uploads of {key}", (client, call) => client.ListMultipartUploadsAsync(request, call.Token), cancellation)
                .ConfigureAwait(false);
            foreach (MultipartUpload upload in (response.MultipartUploads ?? []).Where(upload => upload.Key == key))
            {
                await AbortAsync(key, upload.UploadId, cancellation).ConfigureAwait(false);
            }

            return true;
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.Refused or ObjectStoreError.NotFound)
        {
            // A store or a policy without these calls must not stop expiry. Some stores have no list where there is no upload.
            return failure.Error == ObjectStoreError.NotFound;
        }
    }

    private async Task AbortFailedAsync()
    {
        while (_failed.TryDequeue(out (string Key, string UploadId) upload))
        {
            try
            {
                await AbortAsync(upload.Key, upload.UploadId, CancellationToken.None).ConfigureAwait(false);
            }
            catch (ObjectStoreException failure)
            {
                if (failure.Error == ObjectStoreError.NotFound) continue;
                _failed.Enqueue(upload);
                return;
            }
        }
    }

    private Task<AbortMultipartUploadResponse> AbortAsync(string key, string uploadId, CancellationToken cancellation) => calls.RunAsync(
        $"abort the upload of {key}", (client, call) => client.AbortMultipartUploadAsync(bucket, key, uploadId, call.Token), cancellation);
}
