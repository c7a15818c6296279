using System.Collections.Concurrent;

namespace KafkaCompatBroker.Aspire;

/// <summary>The data directories of brokers that keep no data. They outlast a restart of the resource, and end with the AppHost.</summary>
internal sealed class TemporaryDirectories : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<DirectoryInfo>> _byResource = new();

    public string Of(string resource) =>
        _byResource.GetOrAdd(resource, static _ => new(static () => Directory.CreateTempSubdirectory("aspire-kafka-"))).Value.FullName;

    public void Dispose()
    {
        foreach (Lazy<DirectoryInfo> directory in _byResource.Values)
        {
            try
            {
                directory.Value.Delete(recursive: true);
            }
            catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
            {
                // The broker is still shutting down. The system's own cleanup of temporary files removes the rest.
            }
        }
    }
}
