using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The file by which an operator says that older metadata was restored. The other files cannot show that: they look the same when a node
/// was only moved. It stays until the cluster has an active controller, so that a restart or a failed election does not lose it.
/// </summary>
public sealed class RestoreMarker
{
    private readonly IFileStore _store;
    private volatile bool _isSet;

    internal RestoreMarker(IFileStore store)
    {
        _store = store;
        FilePath = Path.Combine(store.Root, OperatorFiles.Restored);
        _isSet = store.FileExists(FilePath);
    }

    public string FilePath { get; }

    public bool IsSet => _isSet;

    /// <summary>Any thread.</summary>
    public void Clear()
    {
        if (!_isSet) return;
        _isSet = false;
        try
        {
            _store.Delete(FilePath);
            _store.SyncDirectory(_store.Root);
        }
        catch (IOException)
        {
            // The next start names the file again. At worst the logs are compared once more, which loses nothing.
        }
    }
}
