using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

public sealed class TopicCreationTests
{
    [Fact]
    public async Task A_client_does_not_wait_for_an_absent_controller_and_each_topic_is_requested_once()
    {
        using var fixture = await AdministrationFixture.StartAsync();
        var controller = new SilentController();
        var creation = new TopicCreation(controller, fixture.Cluster, handlers: null, TimeProvider.System, NullLogger.Instance);

        await creation.CreateAsync(["orders"], default);
        await UntilAsync(() => !controller.RequestedTopics.IsEmpty);
        await creation.CreateAsync(["orders", "payments"], default);
        await UntilAsync(() => controller.RequestedTopics.Contains("payments"));
        Assert.Equal(["orders", "payments"], controller.RequestedTopics);

        controller.PendingResponse.SetResult(new CreateTopicsResponse());
        // The first requests may still be completing.
        do await creation.CreateAsync(["orders"], default);
        while (controller.RequestedTopics.Count == 2);
        Assert.Equal(["orders", "payments", "orders"], controller.RequestedTopics);
    }

    [Fact]
    public async Task A_topic_creation_failure_is_logged_once_while_its_reason_stays_the_same()
    {
        using var fixture = await AdministrationFixture.StartAsync();
        var log = new ListLogger();
        var creation = new TopicCreation(fixture.Controller, fixture.Cluster, handlers: null, new FakeTimeProvider(), log);

        for (int i = 0; i < 3; i++) await creation.CreateAsync(["__consumer_offsets"], default);

        string line = Assert.Single(log.Lines);
        Assert.Contains("__consumer_offsets", line, StringComparison.Ordinal);
        Assert.Contains("InvalidReplicationFactor", line, StringComparison.Ordinal);
    }

    private sealed class ListLogger : ILogger
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            lock (Lines) Lines.Add(formatter(state, exception));
        }
    }

    private sealed class SilentController : IActiveController
    {
        public TaskCompletionSource<CreateTopicsResponse> PendingResponse { get; } = new();

        public ConcurrentQueue<string> RequestedTopics { get; } = [];

        public Task<TResponse> SendAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
            where TRequest : IRequest<TRequest>
            where TResponse : IMessage<TResponse>
        {
            foreach (var topic in Assert.IsType<CreateTopicsRequest>(request).Topics) RequestedTopics.Enqueue(topic.Name);
            return Assert.IsType<Task<TResponse>>(PendingResponse.Task);
        }
    }
}
