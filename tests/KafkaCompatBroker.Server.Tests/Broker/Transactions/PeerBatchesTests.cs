using System.Collections.Concurrent;
using Letters = KafkaCompatBroker.Broker.Coordinators.Transactions.PeerBatches<char, string, string>;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

/// <summary>The first letter of an item is its key.</summary>
public sealed class PeerBatchesTests
{
    private readonly ConcurrentQueue<Action> _scheduled = new();
    private readonly List<(string[] Items, TaskCompletionSource<ILookup<char, string>> Answer)> _sent = [];
    private readonly Letters _batches;

    public PeerBatchesTests() => _batches = new(
        items =>
        {
            _sent.Add((items, new()));
            return _sent[^1].Answer.Task;
        },
        _scheduled.Enqueue);

    [Fact]
    public async Task Items_for_a_broker_that_has_left_the_metadata_fail_and_do_not_wait()
    {
        Letters batches = new(static _ => throw new IOException("The broker is not known."), static send => send());
        await Assert.ThrowsAsync<IOException>(() => batches.SendAsync('a', "a").WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Concurrent_items_share_a_request_and_wait_only_for_an_earlier_one_of_their_key()
    {
        Task<string?>[] first = [Send("a"), Send("b1"), Send("b2"), Send("c")];
        RunScheduled();
        Task<string?> later = Send("d");
        RunScheduled();
        Assert.Equal([["a", "b1", "c"], ["d"]], _sent.Select(static request => request.Items));

        _sent[0].Answer.SetException(new IOException("gone"));
        await Assert.ThrowsAsync<IOException>(() => first[0]);
        await Assert.ThrowsAsync<IOException>(() => first[1]);
        RunScheduled();
        Respond(2);

        Assert.Equal("b2", await first[2]);
        Assert.False(later.IsCompleted);
    }

    [Fact]
    public async Task Items_beyond_the_requests_in_flight_share_the_next_one()
    {
        List<Task<string?>> results = [];
        for (int count = 0; count < Letters.RequestsInFlightMax + 3; count++)
        {
            results.Add(Send($"{(char)('a' + count)}"));
            RunScheduled();
        }

        Assert.Equal(Letters.RequestsInFlightMax, _sent.Count);
        Respond(0);
        Assert.Equal("a", await results[0]);
        RunScheduled();

        Assert.Equal(3, _sent[Letters.RequestsInFlightMax].Items.Length);
    }

    private Task<string?> Send(string item) => _batches.SendAsync(item[0], item);

    private void RunScheduled()
    {
        while (_scheduled.TryDequeue(out Action? run)) run();
    }

    private void Respond(int request) => _sent[request].Answer.SetResult(_sent[request].Items.ToLookup(static item => item[0]));
}
