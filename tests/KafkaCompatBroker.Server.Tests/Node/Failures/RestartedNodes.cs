using System.Net.Sockets;
using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>
/// Two brokers, of which the first is the controller, and a client that retries. As under a service manager, a node is started again only
/// after it has stopped by itself. So a node that stays up and makes no progress fails the test.
/// </summary>
internal sealed class RestartedNodes : IAsyncDisposable
{
    private readonly Func<Action<string>> _newInjector;
    private int _turn;

    public RestartedNodes(Func<Action<string>> newInjector)
    {
        _newInjector = newInjector;
        string clusterId = RandomId.Next().ToString(), controller = $"127.0.0.1:{Ports.Next()}";
        Dictionary<string, string> properties = new()
        {
            ["listeners"] = $"PLAINTEXT://127.0.0.1:{Ports.Next()},CONTROLLER://{controller}",
            ["controller.quorum.bootstrap.servers"] = controller,
            ["group.initial.rebalance.delay.ms"] = "0",
            ["log.cleaner.backoff.ms"] = "20",
            ["replica.fetch.backoff.ms"] = "20",
            ["broker.heartbeat.interval.ms"] = "100",
            ["controlled.shutdown.enable"] = "false",
        };
        foreach (string topic in (string[])["offsets.topic", "transaction.state.log"])
        {
            (properties[$"{topic}.num.partitions"], properties[$"{topic}.replication.factor"]) = ("1", "2");
        }

        TestBroker first = TestBroker.Prepare(properties, clusterId: clusterId);
        (properties["process.roles"], properties["node.id"]) = ("broker", "2");
        properties["listeners"] = $"PLAINTEXT://127.0.0.1:{Ports.Next()}";
        All = [first, TestBroker.Prepare(properties, clusterId: clusterId)];
    }

    public TestBroker[] All { get; }

    public int RestartCount { get; private set; }

    public async Task StartAsync()
    {
        foreach (TestBroker node in All) await StartAsync(node);
    }

    /// <summary>Sends a request to the nodes in turn, or to one, until the response is the wanted one.</summary>
    public async Task<TResponse> CallAsync<TResponse>(
        IRequestFor<TResponse> request, short version, Func<TResponse, bool> isWanted, TestBroker? only = null)
        where TResponse : class, IMessage<TResponse> =>
        (await UntilAsync(
            () => TryCallAsync(only ?? All[_turn++ % All.Length], request, version),
            response => response is not null && isWanted(response), _ => $"no progress with {request.ApiKey}"))!;

    public async Task RestartFailedAsync()
    {
        foreach (TestBroker node in All.Where(static node => node.Server.Failure.IsCompleted))
        {
            if (node.Server.Supervisor.Failure?.GetBaseException() is not InjectedFailure) Assert.Fail($"{await node.Server.Failure}");
            await UntilAsync(() => node.Server.IsStopped);
            await node.Server.StopAsync().WaitAsync(TimeSpan.FromMinutes(1));
            Assert.False(File.Exists(Path.Combine(node.Directory, "data", ".kafka_cleanshutdown")));
            await StartAsync(node);
            RestartCount++;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestBroker node in All) await node.DisposeAsync();
    }

    private async Task StartAsync(TestBroker node)
    {
        await node.RunAsync();
        node.Server.Supervisor.Injector = _newInjector();
    }

    private async Task<TResponse?> TryCallAsync<TResponse>(TestBroker node, IRequestFor<TResponse> request, short version)
        where TResponse : class, IMessage<TResponse>
    {
        await RestartFailedAsync();
        try
        {
            using TestClient client = await node.ConnectAsync();
            Task<TResponse> call = client.CallAsync(request, version);
            while (await Task.WhenAny([call, .. All.Select(static each => (Task)each.Server.Failure)]) != call) await RestartFailedAsync();
            return await call;
        }
        catch (Exception cause) when (cause is IOException or SocketException)
        {
            return null;
        }
    }
}
