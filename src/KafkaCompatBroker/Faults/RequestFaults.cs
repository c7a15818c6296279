using KafkaCompatBroker.Node;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Faults;

/// <summary>The request faults of one node, in the order of their injection. Thread-safe.</summary>
internal sealed class RequestFaults
{
    private readonly Lock _gate = new();
    private volatile ActiveFault[] _faults = [];
    private volatile Completion _cleared = new();

    public bool IsEmpty => Array.TrueForAll(_faults, static fault => fault.IsOver);

    /// <summary>Completes at the next <see cref="Clear"/>.</summary>
    public Task Cleared => _cleared.Task;

    /// <summary>Puts the faults in front of the handlers of a starting node.</summary>
    public void AttachTo(BrokerServer server) => server.Handlers.Wrap(
        handler => Enum.IsDefined((KafkaApi)handler.Key) ? new FaultyHandler(handler, this, server.Metadata) : handler);

    public void Add(ActiveFault fault)
    {
        lock (_gate) _faults = [.. _faults.Where(static earlier => !earlier.IsOver), fault];
    }

    /// <summary>The first fault that applies to a request, which is counted against it; null if there is none.</summary>
    public ActiveFault? Take(KafkaApi api, IEnumerable<string?>? topics) => Array.Find(_faults, fault => fault.TryTake(api, topics));

    public void Clear()
    {
        lock (_gate)
        {
            Completion cleared = _cleared;
            _faults = [];
            _cleared = new();
            cleared.SetResult();
        }
    }
}
