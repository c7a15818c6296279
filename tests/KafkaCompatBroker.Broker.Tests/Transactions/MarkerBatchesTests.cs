using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.WriteTxnMarkersResponse;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

public sealed class MarkerBatchesTests
{
    private readonly Queue<Action> _scheduled = new();
    private readonly List<(long[] Producers, TaskCompletionSource<WriteTxnMarkersResponse> Answer)> _sent = [];
    private readonly MarkerBatches _batches;

    public MarkerBatchesTests() => _batches = new MarkerBatches(
        request =>
        {
            TaskCompletionSource<WriteTxnMarkersResponse> response = new();
            _sent.Add(([.. request.Markers.Select(static marker => marker.ProducerId)], response));
            return response.Task;
        },
        _scheduled.Enqueue);

    [Fact]
    public async Task Markers_for_a_broker_that_has_left_the_metadata_fail_and_do_not_wait()
    {
        MarkerBatches batches = new(static _ => throw new IOException("The broker is not known."), static send => send());
        await Assert.ThrowsAsync<IOException>(() => batches.SendAsync(new()).WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Concurrent_markers_share_a_request_and_none_waits_for_an_earlier_response()
    {
        Task<WritableTxnMarkerResult?>[] first = [.. new long[] { 1, 2, 2, 3 }.Select(Send)];
        RunScheduled();
        Task<WritableTxnMarkerResult?> later = Send(4);
        RunScheduled();
        Assert.Equal([[1, 2], [2, 3], [4]], _sent.Select(static request => request.Producers));

        Respond(1);
        _sent[0].Answer.SetException(new IOException("gone"));

        Assert.Equal([2L, 3L], (await Task.WhenAll(first[2..])).Select(static result => result!.ProducerId));
        await Assert.ThrowsAsync<IOException>(() => first[0]);
        await Assert.ThrowsAsync<IOException>(() => first[1]);
        Assert.False(later.IsCompleted);
    }

    private Task<WritableTxnMarkerResult?> Send(long producerId) => _batches.SendAsync(new() { ProducerId = producerId });

    private void RunScheduled()
    {
        while (_scheduled.TryDequeue(out Action? run)) run();
    }

    private void Respond(int request) => _sent[request].Answer.SetResult(new()
    {
        Markers = [.. _sent[request].Producers.Select(static id => new WritableTxnMarkerResult { ProducerId = id })],
    });
}
