using System.Runtime.CompilerServices;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>
/// One process's connection to the cluster's bucket. Every call takes time, so the process may end between any two. While the history is
/// faulty, calls fail before or after their effect, hang, return short or flipped bytes, and objects are acknowledged but cut short.
/// </summary>
internal sealed class FaultyObjectStore(Actor process, SortedDictionary<string, byte[]> objects) : IObjectStore
{
    private const int HangMs = 1_500;

    public string Location => "the simulated bucket";

    public async Task PutAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        byte[] bytes = new byte[content.Length];
        await TravelAsync(cancellation);
        await content.ReadAsync(0, bytes, cancellation);
        cancellation.ThrowIfCancellationRequested();
        objects[key] = IsLog(key) && IsFault() ? bytes[..process.Random.Next(bytes.Length)] : bytes;
        await TravelAsync(cancellation);
    }

    public async Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        byte[] bytes = await ReadAllAsync(key, int.MaxValue, cancellation);
        int length = (int)Math.Clamp(bytes.Length - position, 0, destination.Length);
        if (length == 0) return 0;
        bytes.AsMemory((int)position, length).CopyTo(destination);
        if (IsFault()) destination.Span[process.Random.Next(length)] ^= (byte)(1 << process.Random.Next(8));
        return IsFault() ? process.Random.Next(length) : length;
    }

    public async Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        byte[] bytes = [.. objects.GetValueOrDefault(key) ?? throw new ObjectStoreException(ObjectStoreError.NotFound, key)];

        // Kafka's formats give the transaction index and the epochs no checksum.
        if (Path.GetExtension(key) is ".index" or ".snapshot" && bytes.Length > 0 && IsFault())
        {
            bytes[process.Random.Next(bytes.Length)] ^= 4;
        }

        return bytes;
    }

    public async Task DeleteAsync(string key, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        objects.Remove(key);
    }

    public Task DeleteUnfinishedAsync(string key, CancellationToken cancellation) => Task.CompletedTask;

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        foreach ((string key, byte[] bytes) in objects.ToArray())
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal)) yield return new StoredObject(key, bytes.Length, 0);
        }
    }

    public void Dispose()
    {
    }

    private static bool IsLog(string key) => key.EndsWith(".log", StringComparison.Ordinal);

    private bool IsFault() => process.History.IsFaulty && process.Random.Chance(process.History.Swarm.StoreFaults);

    private async Task TravelAsync(CancellationToken cancellation)
    {
        await process.SleepAsync(1 + (IsFault() ? process.Random.Next(HangMs) : process.Random.Next(4))).WaitAsync(cancellation);
        if (IsFault()) throw new ObjectStoreException(ObjectStoreError.Retriable, "The bucket is down.");
    }
}
