using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Sockets;

namespace KafkaCompatBroker.Network;

/// <summary>What all connections of one broker share.</summary>
internal sealed record ConnectionServices(
    NetworkOptions Options, ConnectionMemory Memory, NetworkLoops Loops, NetworkMetrics Metrics, ConnectionEvents Events, Func<long> NowMs);

/// <summary>The budgets for received requests, and the buffers for responses. Clients cannot use up the budget of the quorum.</summary>
internal sealed record ConnectionMemory(MemoryBudget Requests, MemoryBudget ControllerRequests, OutgoingBatchPool SendBuffers)
{
    public MemoryBudget Of(ListenerOptions listener) => listener.IsOfController ? ControllerRequests : Requests;
}

/// <summary>The threads that wait for sockets. The controller's listeners have their own, so clients cannot delay the quorum.</summary>
internal sealed record NetworkLoops(ReadinessLoops Clients, ReadinessLoops Controller);
