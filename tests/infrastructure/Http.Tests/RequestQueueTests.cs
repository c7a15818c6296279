using System.Diagnostics;
using System.Net;

namespace KafkaCompatBroker.Http.Tests;

public sealed class RequestQueueTests
{
    private readonly TestClock _clock = new();
    private readonly TaskCompletionSource<HttpResponse?> _first = new();
    private readonly List<string> _order = [];

    [Fact]
    public async Task Addresses_take_turns_and_one_cannot_fill_the_queue_for_another()
    {
        RequestQueue queue = new(1, null, _clock);
        List<Task<HttpResponse?>> accepted = [queue.RunAsync(From("192.0.2.1"), (_, _) => _first.Task, default)];
        accepted.AddRange(Enumerable.Range(0, RequestQueue.WaitingPerAddressMax).Select(_ => RunAsync(queue, "192.0.2.1")));
        Assert.Equal(503, (await RunAsync(queue, "192.0.2.1"))?.Status);
        accepted.Add(RunAsync(queue, "192.0.2.2"));
        Assert.Empty(_order);
        _first.SetResult(null);
        Assert.All(await Task.WhenAll(accepted), Assert.Null);
        Assert.Equal(1, _order.IndexOf("192.0.2.2"));
    }

    [Fact]
    public async Task A_request_whose_client_has_left_is_never_run()
    {
        RequestQueue queue = new(1, null, _clock);
        using CancellationTokenSource left = new();
        _ = queue.RunAsync(From("192.0.2.1"), (_, _) => _first.Task, default);
        Task abandoned = RunAsync(queue, "192.0.2.2", token: left.Token), wanted = RunAsync(queue, "192.0.2.3");
        await left.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        _first.SetResult(null);
        await wanted;
        Assert.Equal(["192.0.2.3"], _order);
    }

    [Fact]
    public async Task Work_beyond_the_share_of_the_processor_is_waited_for()
    {
        RequestQueue queue = new(1, 0.25, _clock);
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(TimeSpan.Zero, queue.Charge(RequestQueue.Burst));

        // The clock stands still, so the first request uses more than there is.
        await RunAsync(queue, "192.0.2.1", work: TimeSpan.FromMilliseconds(5));
        Task delayed = RunAsync(queue, "192.0.2.2");
        await UntilAsync(() => _clock.PendingTimers == 1 || delayed.IsCompleted);
        Assert.Equal(["192.0.2.1"], _order);
        _clock.Advance(RequestQueue.Burst / 0.25);
        await delayed;
    }

    [Fact]
    public async Task Processor_time_follows_a_request_over_awaits_and_leaves_out_its_waiting()
    {
        ProcessorTime used = new();
        TaskCompletionSource resume = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task measured = used.MeasureAsync(async () =>
        {
            await resume.Task.ConfigureAwait(false);
            Spin(TimeSpan.FromMilliseconds(20));
            return 0;
        });
        TimeSpan beforeWait = used.Elapsed;
        Spin(TimeSpan.FromMilliseconds(5));
        Assert.Equal(beforeWait, used.Elapsed);
        resume.SetResult();
        await measured;
        Assert.True(used.Elapsed - beforeWait >= TimeSpan.FromMilliseconds(20));
    }

    private static void Spin(TimeSpan work)
    {
        for (long started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < work;) Thread.SpinWait(100);
    }

    private static HttpRequest From(string address) => new("GET", "/", new Dictionary<string, string>(), IPAddress.Parse(address));

    private Task<HttpResponse?> RunAsync(RequestQueue queue, string address, TimeSpan work = default, CancellationToken token = default) =>
        queue.RunAsync(
            From(address),
            (_, _) =>
            {
                Spin(work);
                _order.Add(address);
                return Task.FromResult<HttpResponse?>(null);
            },
            token);
}
