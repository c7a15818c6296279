using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The controllers, and the disks that outlive their processes.</summary>
internal sealed class ControllerQuorum(ClusterHistory history)
{
    private const int FirstId = 100;

    private readonly ControllerProcess?[] _running = new ControllerProcess?[history.Swarm.Controllers];

    public IEnumerable<int> Ids => Enumerable.Range(FirstId, _running.Length);

    /// <summary>The wall clock of all controllers.</summary>
    public NodeClock Clock { get; } = new(history.Timeline);

    /// <summary>Every batch that was ever proposed; the quorum's log holds its number.</summary>
    public List<IMessage[]> Batches { get; } = [];

    public ControllerProcess? this[int id] => _running[id - FirstId];

    public void StartAll()
    {
        foreach (int id in Ids.Where(id => this[id] is not { IsAlive: true }))
        {
            ControllerFiles? files = this[id]?.Files ?? (history.Swarm.RollsBack ? new(history.Timeline) : null);
            _running[id - FirstId] = new ControllerProcess(history, id, this[id]?.Disk ?? new(), files);
        }
    }

    /// <summary>Returns what restarts all controllers on today's disks, and takes how they can find that out.</summary>
    public Action<RollbackEvidence> Snapshot()
    {
        var snapshots = Ids.Select(id => (id, CopyOf(this[id]!.Disk), new DiskSnapshot(this[id]!.Files!.Disk))).ToArray();
        return evidence =>
        {
            foreach ((int id, Cluster.SimulatedDisk disk, DiskSnapshot snapshot) in snapshots)
            {
                ControllerFiles files = this[id]!.Files!;
                this[id]!.End();
                snapshot.Restore(onlyLogs: evidence == RollbackEvidence.MissingRecords);
                if (evidence == RollbackEvidence.Declared) files.Disk.Write(files.Log.Restored.FilePath, [], durable: true);
                _running[id - FirstId] = new ControllerProcess(history, id, CopyOf(disk), files);
            }
        };
    }

    /// <summary>Picks a controller that considers itself active, rightly or not.</summary>
    public ControllerProcess? Guess(SimulatedRandom random)
    {
        for (int first = random.Next(_running.Length), at = 0; at < _running.Length; at++)
        {
            if (_running[(first + at) % _running.Length] is { IsAlive: true, IsActive: true } controller) return controller;
        }

        return null;
    }

    /// <summary>Gives a command to the controller; null when its outcome is not known.</summary>
    public Task<TResponse?> CallAsync<TResponse>(Actor client, Func<MetadataController, long, Decision<TResponse>> command)
        where TResponse : class => client.CallAsync(Guess(client.Random), controller => controller.ExecuteAsync(command));

    private static Cluster.SimulatedDisk CopyOf(Cluster.SimulatedDisk disk)
    {
        Cluster.SimulatedDisk copy = new();
        if (disk.State is { } state) copy.Write(state);
        foreach (var entry in disk.Log) copy.Append(entry);
        return copy;
    }
}
