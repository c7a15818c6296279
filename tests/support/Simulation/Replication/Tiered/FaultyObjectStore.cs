using System.Runtime.CompilerServices;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>
/// One process's connection to the cluster's bucket. Every call takes time, so the process may end between any two. While the history is
/// faulty, calls fail before or after their effect, hang, and return short or flipped bytes, and objects are acknowledged but cut short or
/// changed. Listings are in no order.
/// </summary>
internal sealed class FaultyObjectStore(Actor process, SortedDictionary<string, byte[]> bucket) : IObjectStore
{
    private const int HangMs = 1_500;
    private const int TimeoutMs = 1_000;

    // What a process finds whose volume is not mounted. A cluster's first copy cannot tell that from a new store.
    private readonly SortedDictionary<string, byte[]>? _mountPoint =
        process.History.IsFaulty && process.History.Swarm.StoreFaults > 0 && !process.History.Swarm.DeletesRecords
        && TieredChecks.HasFinishedCopy(process.History) && process.Random.Chance(200) ? new(StringComparer.Ordinal) : null;

    public string Location => "the simulated bucket";

    private SortedDictionary<string, byte[]> Objects =>
        process.History.Outage == StoreOutage.Empty ? [] : process.History.IsFaulty ? _mountPoint ?? bucket : bucket;

    public async Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        byte[] bytes = new byte[content.Length];
        await TravelAsync(cancellation);
        await content.ReadAsync(0, bytes, cancellation);
        cancellation.ThrowIfCancellationRequested();
        if (Objects != bucket) throw new InvariantViolation("OwnStore", $"{key} is written to an empty mount point");
        if (bytes.Length > 0 && IsFault()) Flip(bytes);
        bucket[key] = bytes.Length > 0 && IsFault() ? bytes[..process.Random.Next(bytes.Length)] : bytes;
        await TravelAsync(cancellation);
        return false;
    }

    public async Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        int length = await ReadOnceAsync(key, position, destination, cancellation);
        if (length == 0) return 0;
        if (IsFault()) Flip(destination.Span[..length]);
        return IsFault() ? process.Random.Next(length) : length;
    }

    // No faults here, because a second flip of the same bit would confirm a changed object.
    public async Task<int> ReadOnceAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        byte[] bytes = Find(key);
        int length = (int)Math.Clamp(bytes.Length - position, 0, destination.Length);
        if (length > 0) bytes.AsMemory((int)position, length).CopyTo(destination);
        return length;
    }

    public async Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        byte[] bytes = [.. Find(key)];
        if (bytes.Length > 0 && IsFault()) Flip(bytes);
        return bytes;
    }

    public async Task DeleteAsync(string key, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        if (SecondCluster.Objects.Contains(key)) throw new InvariantViolation("DeletedForReason", $"{key} is of another cluster");
        Objects.Remove(key);
    }

    public Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation) => Task.FromResult(true);

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        foreach ((string key, byte[] bytes) in Objects.OrderBy(_ => process.Random.Next()).ToArray())
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal)) yield return new StoredObject(key, bytes.Length, 0);
        }
    }

    public void Dispose()
    {
    }

    private byte[] Find(string key) => Objects.GetValueOrDefault(key) ?? throw new ObjectStoreException(ObjectStoreError.NotFound, key);

    private void Flip(Span<byte> bytes) => bytes[process.Random.Next(bytes.Length)] ^= (byte)(1 << process.Random.Next(8));

    private bool IsFault() => process.History.IsFaulty && process.Random.Chance(process.History.Swarm.StoreFaults);

    private async Task TravelAsync(CancellationToken cancellation)
    {
        StoreOutage outage = process.History.Outage;
        int delayMs = outage == StoreOutage.Hangs ? HangMs : 1 + (IsFault() ? process.Random.Next(HangMs) : process.Random.Next(4));
        await process.SleepAsync(Math.Min(delayMs, TimeoutMs)).WaitAsync(cancellation);
        if (delayMs > TimeoutMs) throw new ObjectStoreException(ObjectStoreError.Retriable, "The bucket is silent.") { IsTimeout = true };
        if (outage == StoreOutage.Refuses || IsFault()) throw new ObjectStoreException(ObjectStoreError.Retriable, "The bucket is down.");
    }
}
