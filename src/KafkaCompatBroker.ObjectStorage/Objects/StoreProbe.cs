using System.Text;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Tries every kind of call that a broker needs, with one small object that it deletes again.</summary>
public static class StoreProbe
{
    /// <exception cref="ObjectStoreException">A call failed, or the store did not return what was written.</exception>
    public static async Task RunAsync(IObjectStore store, string prefix, CancellationToken cancellation)
    {
        string key = $"{prefix}kafka-broker-check-{Guid.NewGuid():N}";
        byte[] written = Encoding.UTF8.GetBytes(key);
        await store.PutAsync(key, new MemoryContent(written), cancellation).ConfigureAwait(false);
        try
        {
            byte[] read = new byte[written.Length - 1];
            await store.ReadAsync(key, position: 1, read, cancellation).ConfigureAwait(false);
            if (!read.AsSpan().SequenceEqual(written.AsSpan(1))) throw Wrong(store, "returned other bytes than were written");
            bool isListed = await store.ListAsync(key, cancellation).AnyAsync(cancellation).ConfigureAwait(false);
            if (!isListed) throw Wrong(store, "does not list an object that was just written");
        }
        finally
        {
            await store.DeleteAsync(key, cancellation).ConfigureAwait(false);
        }
    }

    private static ObjectStoreException Wrong(IObjectStore store, string what) =>
        new(ObjectStoreError.Corrupt, $"{store.Location} {what}.");
}
