using System.Net;
using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3;

/// <summary>A bucket of S3 or of a compatible store.</summary>
public sealed class S3Store : IObjectStore
{
    private readonly S3Settings _settings;
    private readonly S3Calls _calls;
    private readonly OpenUploads _uploads;

    public S3Store(S3Settings settings)
    {
        _settings = settings;
        _calls = new S3Calls(settings);
        _uploads = new OpenUploads(_calls, settings.Bucket);
    }

    public string Location => _calls.Location;

    public async Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        bool isConfirmed = await new S3Upload(_calls, _uploads, _settings, key, content).RunAsync(cancellation).ConfigureAwait(false);
        _uploads.RetryAborts();
        return isConfirmed;
    }

    public Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        async (client, call) =>
        {
            call.ReadsBody = true;
            if (destination.IsEmpty) return 0;
            GetObjectRequest request = new()
            {
                BucketName = _settings.Bucket,
                Key = key,
                ByteRange = new ByteRange(position, position + destination.Length - 1),
            };
            try
            {
                using GetObjectResponse response = await client.GetObjectAsync(request, call.Token).ConfigureAwait(false);
                ContentRanges.Check(response.ContentRange, position, destination.Length, Location, key);
                int length = response.ContentLength < 0 ? destination.Length : (int)Math.Min(response.ContentLength, destination.Length);
                await call.FillAsync(response.ResponseStream, destination[..length]).ConfigureAwait(false);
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
        async (client, call) =>
        {
            call.ReadsBody = true;
            using GetObjectResponse response = await client.GetObjectAsync(_settings.Bucket, key, call.Token).ConfigureAwait(false);
            if (response.ContentLength < 0) throw new IOException("The response has no Content-Length.");
            if (response.ContentLength > bytesMax) throw ObjectStoreException.TooLarge(key, response.ContentLength, bytesMax);
            byte[] bytes = new byte[response.ContentLength];
            await call.FillAsync(response.ResponseStream, bytes).ConfigureAwait(false);
            return bytes;
        },
        cancellation);

    // One object a request: the request for several needs a checksum on which the stores do not agree.
    public async Task DeleteAsync(string key, CancellationToken cancellation)
    {
        try
        {
            await _calls
                .RunAsync($"delete {key}", (client, call) => client.DeleteObjectAsync(_settings.Bucket, key, call.Token), cancellation)
                .ConfigureAwait(false);
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            // S3 reports success here; some other stores do not.
        }
    }

    public Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation) => _uploads.AbortAllAsync(key, cancellation);

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Page page = new([], IsTruncated: true, Token: null, Marker: null);
        while (page.IsTruncated)
        {
            Page previous = page;
            page = await _calls.RunAsync("list objects", (client, call) => ListAsync(client, prefix, previous, call.Token), cancellation)
                .ConfigureAwait(false);
            if (page.IsTruncated && page.Token == previous.Token && page.Marker == previous.Marker)
            {
                throw new ObjectStoreException(ObjectStoreError.Corrupt, $"{Location} does not continue its listing of objects.");
            }

            foreach (S3Object listed in page.Objects)
            {
                // An object without a time counts as new, so that nothing deletes it for its age.
                DateTimeOffset modified = listed.LastModified?.ToUniversalTime() ?? DateTimeOffset.MaxValue;
                bool isArchived = S3Settings.IsArchive(listed.StorageClass?.Value);
                yield return new StoredObject(listed.Key, listed.Size ?? 0, modified.ToUnixTimeMilliseconds(), isArchived);
            }
        }
    }

    public void Dispose() => _calls.Dispose();

    // A store without ListObjectsV2 refuses it, or takes it for the first version and sends no token. That version continues after a key.
    private async Task<Page> ListAsync(AmazonS3Client client, string prefix, Page previous, CancellationToken cancellation)
    {
        try
        {
            if (previous.Marker is null)
            {
                ListObjectsV2Request request = new() { BucketName = _settings.Bucket, Prefix = prefix, ContinuationToken = previous.Token };
                ListObjectsV2Response response = await client.ListObjectsV2Async(request, cancellation).ConfigureAwait(false);
                return Page.Of(response.S3Objects, response.IsTruncated, response.NextContinuationToken);
            }
        }
        catch (AmazonS3Exception refusal) when (refusal.StatusCode == HttpStatusCode.NotImplemented && previous.Token is null)
        {
            // The first version follows.
        }

        ListObjectsRequest older = new() { BucketName = _settings.Bucket, Prefix = prefix, Marker = previous.Marker };
        ListObjectsResponse listed = await client.ListObjectsAsync(older, cancellation).ConfigureAwait(false);
        return Page.Of(listed.S3Objects, listed.IsTruncated, token: null);
    }

    private sealed record Page(List<S3Object> Objects, bool IsTruncated, string? Token, string? Marker)
    {
        public static Page Of(List<S3Object>? objects, bool? isTruncated, string? token) => string.IsNullOrEmpty(token)
            ? new(objects ?? [], isTruncated == true, Token: null, objects?.LastOrDefault()?.Key)
            : new(objects ?? [], isTruncated == true, token, Marker: null);
    }
}
