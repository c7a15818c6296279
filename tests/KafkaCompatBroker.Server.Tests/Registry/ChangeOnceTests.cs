using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class ChangeOnceTests
{
    // Longer than an append waits for the replicas.
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(700);

    [Fact]
    [Trait("Group", "Slow")]
    public async Task While_a_follower_stalls_every_command_writes_and_responds_as_it_does_otherwise()
    {
        (string Request, object? Body)[] commands =
        [
            ("POST /subjects/s/versions", new { schema = AvroRecord("R", "a?", "b?", "c?") }),
            ("DELETE /subjects/s/versions/latest", null), ("DELETE /subjects/s", null),
            ("DELETE /subjects/s/versions/latest?permanent=true", null), ("DELETE /subjects/s?permanent=true", null),
            ("PUT /config/s", new { compatibility = "FULL" }), ("DELETE /config/s", null),
            ("PUT /mode/s", new { mode = "IMPORT" }), ("DELETE /mode/s", null),
        ];
        (int port, int controllerPort, string clusterId) = (Ports.Next(), Ports.Next(), $"{RandomId.Next()}");
        using PausableRelay relay = new(port);
        await using TestBroker reference = await TestBroker.StartAsync(Properties());
        await using TestBroker leader = await TestBroker.StartAsync(
            Properties(
                ("listeners", $"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controllerPort}"),
                ("advertised.listeners", $"PLAINTEXT://127.0.0.1:{relay.Port}")),
            clusterId: clusterId);
        await using TestBroker follower = await TestBroker.StartAsync(
            Properties(
                ("process.roles", "broker"), ("node.id", "2"), ("listeners", "PLAINTEXT://127.0.0.1:0"),
                ("controller.quorum.bootstrap.servers", $"127.0.0.1:{controllerPort}")),
            clusterId: clusterId);
        using TestClient admin = await leader.ConnectAsync();
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = "_schemas", NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [1, 2] }] };
        await admin.CallAsync(new CreateTopicsRequest { Topics = [topic] }, 7);
        using RegistryCaller stalled = new(leader), healthy = new(reference);
        foreach (RegistryCaller registry in (RegistryCaller[])[stalled, healthy])
        {
            await registry.RegisterAsync("s", AvroRecord("R", "a?"));
            await registry.RegisterAsync("s", AvroRecord("R", "a?", "b?"));
        }

        foreach ((string request, object? body) in commands)
        {
            Task<string> response;
            using (relay.Pause())
            {
                response = stalled.CallAsync(request, body);
                await Task.Delay(Stall);
            }

            Assert.Equal(await healthy.CallAsync(request, body), await response);
        }

        Assert.Equal(await healthy.FetchAsync(), await stalled.FetchAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_creates_the_topic_first_does_not_disable_the_registry(bool isByFirstUse)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties(("num.partitions", "3"), ("policy.all.name", "a+")));
        using RegistryCaller registry = new(broker);
        using TestClient client = await broker.ConnectAsync();
        if (isByFirstUse) await client.CallAsync(new MetadataRequest { Topics = [new() { Name = "_schemas" }] }, 12);
        else await broker.CreateTopicAsync("_schemas", partitions: 3);
        await Eventually.UntilAsync(() => broker.Server.Metadata.Image.Topic("_schemas") is not null);

        await registry.ExpectAsync("[]", "GET /subjects");
        Assert.Equal(1, await registry.RegisterAsync("s", "\"int\""));
        Assert.Equal("compact", broker.Server.Metadata.Image.ConfigsOf(ConfigResource.Topic("_schemas"))["cleanup.policy"]);
        Assert.Equal(isByFirstUse ? 1 : 3, broker.Server.Metadata.Image.Topic("_schemas")!.Partitions.Length);
    }

    /// <summary>Passes connections on to a port of this machine.</summary>
    private sealed class PausableRelay : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private volatile Task _open = Task.CompletedTask;

        public PausableRelay(int target)
        {
            _listener.Start();
            _ = AcceptAsync(target);
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public Resumption Pause()
        {
            Resumption resumption = new();
            _open = resumption.Task;
            return resumption;
        }

        public void Dispose() => _listener.Dispose();

        private async Task AcceptAsync(int target)
        {
            while (true) _ = RelayAsync(await _listener.AcceptTcpClientAsync(), target);
        }

        private async Task RelayAsync(TcpClient accepted, int target)
        {
            using TcpClient client = accepted, server = new();
            await server.ConnectAsync(IPAddress.Loopback, target);
            await Task.WhenAny(CopyAsync(client.GetStream(), server.GetStream()), CopyAsync(server.GetStream(), client.GetStream()));
        }

        private async Task CopyAsync(Stream from, Stream to)
        {
            byte[] buffer = new byte[16 * 1024];
            while (await from.ReadAsync(buffer) is > 0 and var count)
            {
                await _open;
                await to.WriteAsync(buffer.AsMemory(0, count));
            }
        }

        public sealed class Resumption : TaskCompletionSource, IDisposable
        {
            public void Dispose() => TrySetResult();
        }
    }
}
