using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// An empty file which says that the offsets of a log have gaps for a reason: it was compacted, or copied from a log that was. The
/// cleaner's checkpoint cannot say that: it is written later, and only where the cleaner ran. Apache Kafka ignores the file. Any thread.
/// </summary>
internal sealed class GapMark(IFileStore store, bool isSet)
{
    public const string FileName = "has-offset-gaps";

    private volatile bool _isSet = isSet;

    public bool IsSet => _isSet;

    /// <summary>Sets the mark durably. Call it before the first gap is written.</summary>
    /// <exception cref="DiskFullException">There is no room for the name.</exception>
    public void Set(string directory)
    {
        if (_isSet) return;

        store.Write(Path.Combine(directory, FileName), [], durable: true);
        store.SyncDirectory(directory);
        _isSet = true;
    }
}
