using System.Runtime.CompilerServices;
using KafkaCompatBroker.Broker.Partitions.Fetching;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Reads on the one thread of the simulation.</summary>
internal sealed class InstantDiskReads : IDiskReads
{
    public Task<T> RunAsync<T>(string logDirectory, Func<T> read) => Task.FromResult(read());

    public ConfiguredTaskAwaitable SwitchThread() => Task.CompletedTask.ConfigureAwait(false);

    public bool IsStalled(string logDirectory) => false;
}
