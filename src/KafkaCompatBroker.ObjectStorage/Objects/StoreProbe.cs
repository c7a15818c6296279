using System.Text;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Tries every kind of call that a broker needs, with objects that it deletes again.</summary>
public static class StoreProbe
{
    /// <param name="prefix">What every key begins with.</param>
    /// <param name="partBytes">The size above which the store uploads in parts; null if that need not be tried.</param>
    /// <returns>A warning, or null.</returns>
    /// <exception cref="ObjectStoreException">A call failed, or the store did not return what was written.</exception>
    public static async Task<string?> RunAsync(IObjectStore store, string prefix, int? partBytes, CancellationToken cancellation)
    {
        string name = $"kafka-broker-check-{Guid.NewGuid():N}";
        string directory = $"{prefix}{name}/";
        string key = directory + name;
        byte[] written = Encoding.UTF8.GetBytes(key);
        await store.PutAsync(key, new MemoryContent(written), cancellation).WithoutHostPool();
        try
        {
            byte[] read = new byte[written.Length - 1];
            await store.ReadAsync(key, position: 1, read, cancellation).WithoutHostPool();
            if (!read.AsSpan().SequenceEqual(written.AsSpan(1))) throw Wrong(store, "returned other bytes than were written");
            bool isListed = await store.ListAsync(directory, cancellation).AnyAsync(cancellation).WithoutHostPool();
            if (!isListed) throw Wrong(store, "does not list an object that was just written");
            await ExplainAsync(
                store.ListAsync(prefix, cancellation).AnyAsync(cancellation).AsTask(),
                "The broker lists all objects behind key.prefix; S3's directory buckets need one that ends with /.").WithoutHostPool();
            if (partBytes is { } bytes)
            {
                await ExplainAsync(
                    store.PutVerifiedAsync(key, new MemoryContent(new byte[bytes + 1]), cancellation),
                    "This was a multipart upload. If the store has none, set storage.s3.multipart.upload.part.size=2147483647.")
                    .WithoutHostPool();
            }

            return await store.DeleteUnfinishedAsync(key, cancellation).WithoutHostPool() || partBytes is null ? null
                : $"{store.Location} does not list unfinished uploads, so those that a crash leaves behind stay and cost money. "
                    + "Allow s3:ListBucketMultipartUploads, or give the bucket a lifecycle rule that aborts them";
        }
        finally
        {
            await store.DeleteAsync(key, cancellation).WithoutHostPool();
        }
    }

    private static async Task ExplainAsync(Task call, string advice)
    {
        try
        {
            await call.WithoutHostPool();
        }
        catch (ObjectStoreException failure)
        {
            throw new ObjectStoreException(failure.Error, $"{failure.Message} {advice}");
        }
    }

    private static ObjectStoreException Wrong(IObjectStore store, string what) =>
        new(ObjectStoreError.Corrupt, $"{store.Location} {what}.");
}
