using System.Net;
using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3;

/// <summary>A bucket of S3 or of a compatible store.</summary>
public sealed class S3Store(S3Settings settings) : IObjectStore
{
    private readonly S3Calls _calls = new(settings);

    public string Location => _calls.Location;

    public Task PutAsync(string key, IObjectContent content, CancellationToken cancellation) =>
        new S3Upload(_calls, settings, key, content).RunAsync(cancellation);

    public Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        async call =>
        {
            if (destination.IsEmpty) return 0;
            GetObjectRequest request = new()
            {
                BucketName = settings.Bucket,
                Key = key,
                ByteRange = new ByteRange(position, position + destination.Length - 1),
            };
            try
            {
                using GetObjectResponse response = await call.Client.GetObjectAsync(request, call.Token).ConfigureAwait(false);

                // A proxy that ignores the range sends the object from its start.
                if (!(response.ContentRange ?? "bytes 0-").StartsWith($"bytes {position}-", StringComparison.Ordinal))
                {
                    throw new ObjectStoreException(ObjectStoreError.Corrupt, $"{Location} sent another range of {key} than was requested.");
                }

                int length = response.ContentLength < 0 ? destination.Length : (int)Math.Min(response.ContentLength, destination.Length);
                await FillAsync(call, response.ResponseStream, destination[..length]).ConfigureAwait(false);
                return length;
            }
            catch (AmazonS3Exception beyondEnd) when (beyondEnd.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return 0;
            }
        },
        cancellation);

    public Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        async call =>
        {
            using GetObjectResponse response = await call.Client.GetObjectAsync(settings.Bucket, key, call.Token).ConfigureAwait(false);
            if (response.ContentLength < 0) throw new IOException("The response has no Content-Length.");
            if (response.ContentLength > bytesMax) throw ObjectStoreException.TooLarge(key, response.ContentLength, bytesMax);
            byte[] bytes = new byte[response.ContentLength];
            await FillAsync(call, response.ResponseStream, bytes).ConfigureAwait(false);
            return bytes;
        },
        cancellation);

    // One object a request: the request for several needs a checksum on which the stores do not agree.
    public async Task DeleteAsync(string key, CancellationToken cancellation)
    {
        try
        {
            await _calls.RunAsync($"delete {key}", call => call.Client.DeleteObjectAsync(settings.Bucket, key, call.Token), cancellation)
                .ConfigureAwait(false);
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            // S3 reports success here; some other stores do not.
        }
    }

    public async Task DeleteUnfinishedAsync(string key, CancellationToken cancellation)
    {
        try
        {
            ListMultipartUploadsRequest request = new() { BucketName = settings.Bucket, Prefix = key };
            ListMultipartUploadsResponse response = await _calls.RunAsync(
                $"list the uploads of {key}", call => call.Client.ListMultipartUploadsAsync(request, call.Token), cancellation)
                .ConfigureAwait(false);
            foreach (MultipartUpload upload in (response.MultipartUploads ?? []).Where(upload => upload.Key == key))
            {
                await S3Upload.AbortAsync(_calls, settings, key, upload.UploadId, cancellation).ConfigureAwait(false);
            }
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.Refused or ObjectStoreError.NotFound)
        {
            // A policy without s3:ListBucketMultipartUploads must not stop expiry. A lifecycle rule of the bucket can free the parts.
        }
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? continuation = null;
        do
        {
            ListObjectsV2Request request = new() { BucketName = settings.Bucket, Prefix = prefix, ContinuationToken = continuation };
            ListObjectsV2Response page = await _calls
                .RunAsync("list objects", call => call.Client.ListObjectsV2Async(request, call.Token), cancellation).ConfigureAwait(false);
            foreach (S3Object listed in page.S3Objects ?? [])
            {
                // An object without a time counts as new, so that nothing deletes it for its age.
                DateTimeOffset modified = listed.LastModified?.ToUniversalTime() ?? DateTimeOffset.MaxValue;
                yield return new StoredObject(listed.Key, listed.Size ?? 0, modified.ToUnixTimeMilliseconds());
            }

            continuation = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (continuation is not null);
    }

    public void Dispose() => _calls.Dispose();

    private static async Task FillAsync(S3Call call, Stream body, Memory<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            call.ExpectProgress();
            Memory<byte> piece = destination[..Math.Min(destination.Length, BulkWork.PieceBytes)];
            int count = await body.ReadAsync(piece, call.Token).ConfigureAwait(false);
            if (count == 0) throw new IOException("The response ended early.");
            BulkWork.Advance(count);
            destination = destination[count..];
        }
    }
}
