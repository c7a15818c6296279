using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Sends the markers or the verifications of many transactions to one other broker. All that wait share a request, and a few requests
/// are in flight at once, so that a transaction seldom waits for the response to another. Items of one key go one after the other: the
/// results are matched by key, and the receiver may handle overlapping requests in any order.
/// </summary>
/// <param name="send">Sends a request, and returns the results by key. Throws if there is no response.</param>
/// <param name="schedule">Runs an action soon, on another thread.</param>
internal sealed class PeerBatches<TKey, TItem, TResult>(Func<TItem[], Task<ILookup<TKey, TResult>>> send, Action<Action> schedule)
    where TKey : notnull
    where TResult : class
{
    /// <summary>Apache Kafka and earlier releases handle one request of a connection at a time, so more would only queue there.</summary>
    public const int RequestsInFlightMax = 5;

    private const int ItemsInRequestMax = 1_000;

    private readonly Lock _lock = new();
    private readonly List<Waiting> _waiting = [];
    private readonly HashSet<TKey> _keysInFlight = [];
    private int _requestsInFlight;
    private bool _isScheduled;

    /// <summary>Sends an item; null if the response has no result for it.</summary>
    public Task<TResult?> SendAsync(TKey key, TItem item)
    {
        Waiting waiting = new(key, item);
        lock (_lock) _waiting.Add(waiting);
        Schedule();
        return waiting.Response.Task;
    }

    private void Schedule()
    {
        lock (_lock)
        {
            if (_isScheduled || _waiting.Count == 0 || _requestsInFlight == RequestsInFlightMax) return;
            _isScheduled = true;
        }

        schedule(SendNext);
    }

    private void SendNext()
    {
        List<Waiting> batch = [];
        lock (_lock)
        {
            _isScheduled = false;
            _waiting.RemoveAll(next =>
            {
                bool isTaken = batch.Count < ItemsInRequestMax && _keysInFlight.Add(next.Key);
                if (isTaken) batch.Add(next);
                return isTaken;
            });
            if (batch.Count == 0) return;
            _requestsInFlight++;
        }

        SendAsync(batch).StopNodeOnFailure();
        if (batch.Count == ItemsInRequestMax) Schedule();
    }

    // A broker that has left the metadata fails the call before there is a task.
    private async Task<ILookup<TKey, TResult>> CallAsync(TItem[] items) => await send(items).WithoutHostPool();

    private async Task SendAsync(List<Waiting> batch)
    {
        Task<ILookup<TKey, TResult>> call = CallAsync([.. batch.Select(static waiting => waiting.Item)]);
        await call.SuppressThrowing();
        lock (_lock)
        {
            _requestsInFlight--;
            foreach (Waiting waiting in batch) _keysInFlight.Remove(waiting.Key);
        }

        Schedule();
        foreach (Waiting waiting in batch)
        {
            if (call.Exception is { } failure) waiting.Response.SetException(failure.InnerExceptions);
            else waiting.Response.SetResult(call.IsCompletedSuccessfully ? call.Result[waiting.Key].FirstOrDefault() : null);
        }
    }

    private sealed record Waiting(TKey Key, TItem Item)
    {
        public Completion<TResult?> Response { get; } = new();
    }
}
