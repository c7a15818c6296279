using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Reads on the one thread of the simulation.</summary>
internal sealed class InstantDiskReads : IDiskReads
{
    public Task<T> RunAsync<T>(string logDirectory, Func<T> read) => Task.FromResult(read());

    public WorkerSwitch SwitchThread() => new(staysOnThread: true);

    public bool IsStalled(string logDirectory) => false;
}
