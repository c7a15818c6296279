using System.Text;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Tries every kind of call that a broker needs, with objects that it deletes again.</summary>
public static class StoreProbe
{
    // The stores notice silence sooner. This ends a check of one that is merely very slow.
    public const int TimeoutSeconds = 120;

    /// <param name="open">Opens the bucket with the settings that it is given.</param>
    /// <param name="prefix">What every key begins with.</param>
    /// <returns>The location of the store, and a warning or null.</returns>
    /// <exception cref="ObjectStoreException">A call failed, or the store did not return what was written.</exception>
    public static async Task<(string Location, string? Warning)> RunAsync(
        BucketSettings? bucket, Func<BucketSettings?, IObjectStore> open, string prefix, CancellationToken cancellation)
    {
        using IObjectStore store = open(bucket?.WithSmallestParts());
        return (store.Location, await RunAsync(store, prefix, bucket?.ProbedParts, cancellation).WithoutHostPool());
    }

    private static async Task<string?> RunAsync(
        IObjectStore store, string prefix, (int Bytes, string Advice)? parts, CancellationToken cancellation)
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
            if (parts is var (bytes, advice))
            {
                await ExplainAsync(store.PutVerifiedAsync(key, new MemoryContent(new byte[bytes + 1]), cancellation), advice)
                    .WithoutHostPool();
            }

            return await store.DeleteUnfinishedAsync(key, cancellation).WithoutHostPool() || parts is null ? null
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
