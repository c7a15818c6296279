using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Sends transaction markers to one other broker. Markers that arrive before a thread is free to send share a request, so that under load
/// many transactions need few requests. No request waits for the response to another.
/// </summary>
/// <param name="send">Sends a request; throws if there is no response.</param>
/// <param name="schedule">Runs an action soon, on another thread.</param>
internal sealed class MarkerBatches(Func<WriteTxnMarkersRequest, Task<WriteTxnMarkersResponse>> send, Action<Action> schedule)
{
    private const int MarkersAtOnceMax = 1_000;

    private readonly Lock _lock = new();
    private readonly Queue<Waiting> _waiting = new();
    private bool _isScheduled;

    /// <summary>Sends a marker; null if the response has no result for it.</summary>
    public Task<WriteTxnMarkersResponse.WritableTxnMarkerResult?> SendAsync(WriteTxnMarkersRequest.WritableTxnMarker marker)
    {
        Waiting waiting = new(marker);
        lock (_lock)
        {
            _waiting.Enqueue(waiting);
            if (_isScheduled) return waiting.Response.Task;
            _isScheduled = true;
        }

        schedule(SendNext);
        return waiting.Response.Task;
    }

    private void SendNext()
    {
        // Results are matched by producer id, so a second marker of the same producer waits for the next request.
        Dictionary<long, Waiting> batch = [];
        bool hasMore;
        lock (_lock)
        {
            while (batch.Count < MarkersAtOnceMax && _waiting.TryPeek(out Waiting? next) && batch.TryAdd(next.Marker.ProducerId, next))
            {
                _waiting.Dequeue();
            }

            _isScheduled = hasMore = _waiting.Count > 0;
        }

        SendAsync(batch).StopNodeOnFailure();
        if (hasMore) schedule(SendNext);
    }

    // A broker that has left the metadata fails the call before there is a task.
    private async Task<WriteTxnMarkersResponse> CallAsync(WriteTxnMarkersRequest request) => await send(request).WithoutHostPool();

    private async Task SendAsync(Dictionary<long, Waiting> batch)
    {
        Task<WriteTxnMarkersResponse> call = CallAsync(new() { Markers = batch.Values.ToArray(static waiting => waiting.Marker) });
        await call.SuppressThrowing();
        foreach (WriteTxnMarkersResponse.WritableTxnMarkerResult result in call.IsCompletedSuccessfully ? call.Result.Markers : [])
        {
            if (batch.Remove(result.ProducerId, out Waiting? completed)) completed.Response.SetResult(result);
        }

        foreach (Waiting missing in batch.Values)
        {
            if (call.Exception is { } failure)
            {
                missing.Response.SetException(failure.InnerExceptions);
            }
            else
            {
                missing.Response.SetResult(null);
            }
        }
    }

    private sealed record Waiting(WriteTxnMarkersRequest.WritableTxnMarker Marker)
    {
        public Completion<WriteTxnMarkersResponse.WritableTxnMarkerResult?> Response { get; } =
            new();
    }
}
