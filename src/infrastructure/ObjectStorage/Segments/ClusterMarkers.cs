using System.Text;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// One small object for each cluster that uses a store under a prefix. Only its name counts. Apache Kafka and Aiven's plugin ignore it.
/// </summary>
public sealed class ClusterMarkers(IObjectStore store, string prefix)
{
    private const string Suffix = ".cluster";

    private readonly string _directory = prefix + ".kafka-clusters/";

    public string KeyOf(string clusterId) => _directory + Uri.EscapeDataString(clusterId) + Suffix;

    public async Task<bool> ExistsAsync(string clusterId, CancellationToken cancellation)
    {
        try
        {
            await store.ReadAsync(KeyOf(clusterId), 0, new byte[1], cancellation).WithoutHostPool();
            return true;
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Refused)
        {
            // S3 refuses the read of a missing object to a client that may not list. Any other refusal comes again with the next call.
            return false;
        }
    }

    public async Task WriteAsync(string clusterId, CancellationToken cancellation)
    {
        byte[] text = Encoding.UTF8.GetBytes($"The Kafka cluster {clusterId} keeps remote segments here.\n");
        try
        {
            await store.PutAsync(KeyOf(clusterId), new MemoryContent(text), cancellation).WithoutHostPool();
        }
        catch (ObjectStoreException)
        {
            // Another broker may have written it at the same time.
            if (!await ExistsAsync(clusterId, cancellation).WithoutHostPool()) throw;
        }
    }

    /// <summary>The key of the marker of any other cluster; null if there is none.</summary>
    public async Task<string?> FindOtherAsync(string clusterId, CancellationToken cancellation) =>
        await store.ListAsync(_directory, cancellation).Select(static stored => stored.Key)
            .FirstOrDefaultAsync(key => key.EndsWith(Suffix, StringComparison.Ordinal) && key != KeyOf(clusterId), cancellation)
            .WithoutHostPool();
}
