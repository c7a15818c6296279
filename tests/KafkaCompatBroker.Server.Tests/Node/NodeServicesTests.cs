using KafkaCompatBroker.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Node.Tests;

public sealed class NodeServicesTests
{
    private readonly NodeServices _services = new(static (_, _) => { }, TimeProvider.System);
    private readonly List<string> _events = [];

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_part_of_a_failed_node_that_blocks_does_not_keep_the_logs_open()
    {
        ManualResetEventSlim released = new();
        bool? isClosedCleanly = null;
        _services.Stops.Add("logs", isClean => isClosedCleanly = isClean);
        _services.Stops.Add("blocked", _ => released.Wait());
        _services.Fail(new InjectedFailure("test"));
        await Task.Run(() => _services.Stops.StopAsync(isClean: true, NullLogger.Instance)).WaitAsync(TimeSpan.FromMinutes(1));
        released.Set();
        Assert.False(isClosedCleanly);
    }

    [Fact]
    public async Task Services_start_by_phase_and_those_that_started_stop_in_reverse()
    {
        _services.Add(StartPhase.Serving, Service("never"));
        _services.Add(StartPhase.LogsOpen, Service("b"), Service("c"));
        _services.Add(StartPhase.Bound, Service("a"));

        _services.Start(StartPhase.Bound);
        _services.Start(StartPhase.LogsOpen);
        await _services.Stops.StopAsync(isClean: true, NullLogger.Instance);

        Assert.Equal(["start a", "start b", "start c", "stop c", "stop b", "stop a"], _events);
    }

    [Fact]
    public async Task A_service_whose_start_fails_is_stopped()
    {
        _services.Add(StartPhase.Bound, Service("a") with { Start = static () => throw new IOException() }, Service("b"));

        Assert.Throws<IOException>(() => _services.Start(StartPhase.Bound));
        await _services.Stops.StopAsync(isClean: false, NullLogger.Instance);

        Assert.Equal(["stop a"], _events);
    }

    [Fact]
    public async Task A_part_is_not_stopped_on_the_thread_that_ended_the_previous_one()
    {
        TaskCompletionSource stopCalled = new(TaskCreationOptions.RunContinuationsAsynchronously), ended = new();
        Thread owned = new(ended.SetResult);
        Thread? stoppedOn = null;
        _services.Stops.Add("owner of the thread", _ => { stoppedOn = Thread.CurrentThread; });
        _services.Stops.Add("user of the thread", _ =>
        {
            stopCalled.SetResult();
            return ended.Task;
        });

        Task stopping = _services.Stops.StopAsync(isClean: true, NullLogger.Instance);
        await stopCalled.Task;
        owned.Start();
        await stopping;

        Assert.NotSame(owned, stoppedOn);
    }

    [Fact]
    public void Routes_exist_before_their_service_has_started()
    {
        HttpRoute route = new("GET", "/late", static _ => HttpResponse.Of(200, ""));
        _services.Add(StartPhase.Serving, Service("late") with { CreateRoutes = () => [route] });

        Assert.Same(route, Assert.Single(_services.CreateRoutes()));
    }

    private NodeService Service(string name) => NodeService.Of(name, () => _events.Add($"start {name}"), () => _events.Add($"stop {name}"));
}
