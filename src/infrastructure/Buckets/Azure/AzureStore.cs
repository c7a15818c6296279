using System.Collections;
using System.Runtime.CompilerServices;
using Azure;
using Azure.Storage.Blobs.Models;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Azure;

/// <summary>A container of Azure Blob Storage.</summary>
/// <param name="environment">The variables that may name a secret or an identity.</param>
/// <param name="time">Expires the tokens of an identity.</param>
public sealed class AzureStore(AzureSettings settings, IDictionary environment, TimeProvider time) : IObjectStore
{
    // The SDK holds a page as an XML tree, and the store would send 5,000 blobs.
    private const int PageBlobsMax = 1000;

    private readonly BlobCalls _calls = new(settings, environment, time);

    public string Location => _calls.Location;

    public async Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        BlobUpload upload = new(_calls, key, content);
        try
        {
            return await upload.RunAsync(settings.PartBytes, cancellation).ConfigureAwait(false);
        }
        catch (ObjectStoreException) when (upload.MetImmutableBlob)
        {
            // An earlier attempt may have succeeded and lost only its response.
            if (await HasBytesAsync(key, content, cancellation).ConfigureAwait(false)) return true;
            throw;
        }
    }

    public Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        async call =>
        {
            if (destination.IsEmpty) return 0;
            try
            {
                using Download download = await DownloadAsync(call, key, new(position, destination.Length)).ConfigureAwait(false);
                ContentRanges.Check(download.Result.Details.ContentRange, position, destination.Length, Location, key);
                int length = (int)Math.Min(download.Length ?? destination.Length, destination.Length);
                await call.FillAsync(download.Result.Content, destination[..length]).ConfigureAwait(false);
                return length;
            }
            catch (RequestFailedException beyondEnd) when (beyondEnd.Status == 416)
            {
                return 0;
            }
        },
        cancellation);

    /// <summary>Backups read this way. To them it matters whether a missing blob can be recovered, which costs further requests.</summary>
    public async Task<int> ReadOnceAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        try
        {
            return await ReadAsync(key, position, destination, cancellation).ConfigureAwait(false);
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            bool isKept = await IsListedAsync(key, BlobStates.Deleted, cancellation).ConfigureAwait(false)
                || await IsListedAsync(key, BlobStates.Deleted | BlobStates.Version, cancellation).ConfigureAwait(false);
            throw new ObjectStoreException(missing.Error, missing.Message) { IsSoftDeleted = isKept };
        }
    }

    public Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        async call =>
        {
            using Download download = await DownloadAsync(call, key, range: default).ConfigureAwait(false);
            long length = download.Length ?? throw new IOException("The response has no Content-Length.");
            if (length > bytesMax) throw ObjectStoreException.TooLarge(key, length, bytesMax);
            byte[] bytes = new byte[length];
            await call.FillAsync(download.Result.Content, bytes).ConfigureAwait(false);
            return bytes;
        },
        cancellation);

    // The SDK's DeleteIfExists would take a missing container for success. Snapshots are somebody's data, so they are not included.
    public async Task DeleteAsync(string key, CancellationToken cancellation)
    {
        try
        {
            await _calls.RunAsync($"delete {key}", call => _calls.Blob(key).DeleteAsync(cancellationToken: call.Token), cancellation)
                .ConfigureAwait(false);
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            // It counts as deleted.
        }
    }

    // Azure discards uncommitted blocks after a week.
    public Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation) => Task.FromResult(true);

    public IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken cancellation) =>
        from blob in ListAsync(prefix, BlobStates.None, cancellation)
        where !IsDirectory(blob)
        // An object without a time counts as new, so that nothing deletes it for its age.
        let modified = blob.Properties.LastModified ?? DateTimeOffset.MaxValue
        select new StoredObject(
            blob.Name, blob.Properties.ContentLength ?? 0, modified.ToUnixTimeMilliseconds(),
            IsArchived: blob.Properties.AccessTier == AccessTier.Archive);

    public void Dispose() => _calls.Dispose();

    // An account with a hierarchical namespace lists its directories as empty blobs.
    private static bool IsDirectory(BlobItem blob) => blob.Metadata?.Any(static pair =>
        pair.Key.Equals("hdi_isfolder", StringComparison.OrdinalIgnoreCase) && bool.TryParse(pair.Value, out bool isSet) && isSet) == true;

    // Only a missing marker ends a listing: the store sends short and empty pages where it passes deleted blobs or a partition's end.
    private async IAsyncEnumerable<BlobItem> ListAsync(
        string prefix, BlobStates states, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? marker = null;
        do
        {
            Page<BlobItem> page = await _calls.RunAsync(
                "list objects",
                call => _calls.Container.GetBlobsAsync(BlobTraits.Metadata, states, prefix == "" ? null : prefix, call.Token)
                    .AsPages(marker, PageBlobsMax).FirstAsync(call.Token).AsTask(),
                cancellation).ConfigureAwait(false);
            if (marker is not null && page.ContinuationToken == marker)
            {
                throw new ObjectStoreException(ObjectStoreError.Corrupt, $"{Location} does not continue its listing of objects.");
            }

            foreach (BlobItem blob in page.Values) yield return blob;
            marker = page.ContinuationToken;
        }
        while (!string.IsNullOrEmpty(marker));
    }

    private async Task<bool> IsListedAsync(string key, BlobStates states, CancellationToken cancellation)
    {
        try
        {
            return await ListAsync(key, states, cancellation).AnyAsync(blob => blob.Name == key, cancellation).ConfigureAwait(false);
        }
        catch (ObjectStoreException refusal) when (refusal.Error == ObjectStoreError.Refused)
        {
            // An account with a hierarchical namespace has no versions.
            return false;
        }
    }

    private async Task<bool> HasBytesAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        byte[] stored = new byte[IObjectContent.PieceBytes], wanted = new byte[IObjectContent.PieceBytes];
        for (long position = 0; position <= content.Length; position += wanted.Length)
        {
            Memory<byte> piece = wanted.AsMemory(0, (int)Math.Min(wanted.Length, content.Length - position));
            if (!piece.IsEmpty) await content.ReadAsync(position, piece, cancellation).ConfigureAwait(false);
            int count = await ReadAsync(key, position, stored, cancellation).ConfigureAwait(false);
            if (!piece.Span.SequenceEqual(stored.AsSpan(0, count))) return false;
        }

        return true;
    }

    private async Task<Download> DownloadAsync(BucketCall call, string key, HttpRange range)
    {
        call.ReadsBody = true;
        Response<BlobDownloadStreamingResult> response =
            await _calls.Blob(key).DownloadStreamingAsync(new BlobDownloadOptions { Range = range }, call.Token).ConfigureAwait(false);
        return new(response.Value, response.GetRawResponse().Headers.ContentLengthLong);
    }

    // The SDK's own length is 0 if the header is missing.
    private sealed record Download(BlobDownloadStreamingResult Result, long? Length) : IDisposable
    {
        public void Dispose() => Result.Dispose();
    }
}
