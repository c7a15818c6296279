namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>
/// A bucket or a directory. Keys are paths with '/' between their parts. Thread-safe. Every call fails with
/// <see cref="ObjectStoreException"/>, also when the store is silent for too long, and returns promptly when it is cancelled.
/// </summary>
public interface IObjectStore : IDisposable
{
    /// <summary>The bucket or directory, for messages. It holds no secret.</summary>
    string Location { get; }

    /// <summary>Stores an object. It becomes visible whole or not at all, and is durable when the call returns.</summary>
    /// <remarks>An exception of <paramref name="content"/> reaches the caller unchanged.</remarks>
    /// <returns>Whether the store has confirmed a checksum of the bytes.</returns>
    Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation);

    /// <summary>Reads a range and returns its length, which is less than the destination's only at the end of the object.</summary>
    /// <remarks>After a cancellation a blocked read may still write to the destination, so the caller must not reuse that memory.</remarks>
    Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation);

    /// <summary>The same for bytes that nobody will read again soon, so that they take no room in a cache.</summary>
    Task<int> ReadOnceAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) =>
        ReadAsync(key, position, destination, cancellation);

    /// <summary>Reads a whole object. One above <paramref name="bytesMax"/> is <see cref="ObjectStoreError.Corrupt"/>.</summary>
    Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation);

    /// <summary>Deletes an object. One that does not exist counts as deleted.</summary>
    Task DeleteAsync(string key, CancellationToken cancellation);

    /// <summary>Frees what an interrupted <see cref="PutAsync"/> of this key has left behind.</summary>
    /// <returns>False if the store does not let this client look for that.</returns>
    Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation);

    /// <summary>Lists the objects whose keys begin with the prefix. Some stores list in no order.</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken cancellation);
}
