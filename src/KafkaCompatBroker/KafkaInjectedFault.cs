using KafkaCompatBroker.Faults;
using KafkaCompatBroker.LocalClients;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker;

/// <summary>A <see cref="KafkaRequestFault"/> in effect. Disposing it ends the fault and releases the responses that it delays.</summary>
public sealed class KafkaInjectedFault : IDisposable
{
    private readonly ActiveFault _fault;

    internal KafkaInjectedFault(ActiveFault fault) => _fault = fault;

    /// <summary>The number of requests that the fault has affected so far.</summary>
    public int AffectedRequests => _fault.Affected;

    /// <summary>Waits until the fault has affected a number of requests. Their responses may still be delayed.</summary>
    /// <param name="requests">The number of requests.</param>
    /// <param name="timeout">The longest wait; null for 30 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">Fewer requests have arrived.</exception>
    public Task WaitForRequestsAsync(int requests = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Workers.CallFromHost(() => Polling.UntilAsync(
            $"waiting for {requests} request(s) with the fault",
            () => Task.FromResult(AffectedRequests is var affected && affected < requests ? $"It has affected {affected}." : null),
            timeout, cancellationToken));

    /// <summary>Ends the fault.</summary>
    public void Dispose() => _fault.End();
}
