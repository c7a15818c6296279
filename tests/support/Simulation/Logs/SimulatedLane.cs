using KafkaCompatBroker.Storage.Disks;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The background work of a log directory, done when the history says so.</summary>
internal sealed class SimulatedLane : IStorageLane, IDisposable
{
    private readonly Queue<Action> _work = new();

    public bool IsIdle => _work.Count == 0;

    public void Start(Action work) => work();

    public void Post(Action work) => _work.Enqueue(work);

    public void Run(int count = int.MaxValue)
    {
        for (; count > 0 && _work.TryDequeue(out Action? work); count--) work();
    }

    public void Dispose() => Run();
}
