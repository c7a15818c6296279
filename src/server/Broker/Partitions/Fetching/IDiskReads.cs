using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Runs reads that may wait for a disk, so that no thread that serves sockets does.</summary>
public interface IDiskReads
{
    /// <param name="logDirectory">The entry of log.dirs that is read. A directory that stalls delays only its own reads.</param>
    /// <param name="read">May block.</param>
    Task<T> RunAsync<T>(string logDirectory, Func<T> read);

    /// <summary>Continues on a thread that serves no sockets, for a read that needs no local disk.</summary>
    WorkerSwitch SwitchThread();

    /// <summary>Whether a read of the directory would only queue behind others that make no progress.</summary>
    bool IsStalled(string logDirectory);

    /// <summary>False if the directory has failed, or if its writes or its reads are stalled.</summary>
    sealed bool CanRead(LogDirectory directory) => !directory.IsOffline && !directory.Disk.IsStalled && !IsStalled(directory.Path);
}
