using System.Net.Sockets;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests;

/// <summary>Dynamic broker properties, which take effect while the broker runs (KIP-226).</summary>
public sealed class DynamicBrokerConfigTests
{
    private const string Node = "1";

    [Fact]
    public async Task The_connection_limit_per_ip_takes_effect_at_once()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        await AlterAsync(admin, "max.connections.per.ip", "1");
        await UntilAsync(() => Task.FromResult(!IsServed(broker.Port)));
        await AlterAsync(admin, "max.connections.per.ip", "2147483647");
        await UntilAsync(() => Task.FromResult(IsServed(broker.Port)));
    }

    [Fact]
    public async Task Placement_agrees_with_the_cordon_that_DescribeLogDirs_shows()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        foreach (bool isCordoned in (bool[])[true, false, true, false])
        {
            await AlterAsync(admin, "cordoned.log.dirs", isCordoned ? "*" : "");
            await UntilAsync(async () => (await admin.CallAsync(new DescribeLogDirsRequest(), 5)).Results[0].IsCordoned == isCordoned);
            Assert.Equal(isCordoned ? ErrorCode.InvalidReplicationFactor : ErrorCode.None, await CreateAsync(admin));
        }
    }

    [Fact]
    public async Task Listeners_open_and_close_while_the_broker_runs()
    {
        const string Map = "listener.security.protocol.map";
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        const string Own = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
        Assert.Equal(
            (ErrorCode.InvalidRequest, true),
            await TryAlterAsync(admin, "No security protocol defined for listener X", ("listeners", Own + ",X://127.0.0.1:0")));

        const string Protocols = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,X:PLAINTEXT";
        using (TcpListener other = new(System.Net.IPAddress.Loopback, 0))
        {
            other.Start();
            string taken = $"X://{other.LocalEndpoint}";
            Assert.Equal(
                (ErrorCode.InvalidRequest, true),
                await TryAlterAsync(admin, "listeners: X cannot be bound", ("listeners", $"{Own},{taken}"), (Map, Protocols)));
        }

        Assert.Equal(
            (ErrorCode.None, true),
            await TryAlterAsync(
                admin, "", ("listeners", Own + " , X://127.0.0.1:0"), (Map, Protocols)));
        await UntilAsync(() => Task.FromResult(broker.Server.Endpoints.ContainsKey("X")));
        int port = broker.Server.Endpoints["X"].Port;
        Assert.True(IsServed(port));

        await AlterAsync(admin, "listeners", Own);
        await UntilAsync(() => Task.FromResult(!IsServed(port)));
        Assert.True(IsServed(broker.Port));
    }

    [Theory]
    [InlineData("listeners", "abc", "Unable to parse a listener name from abc")]
    [InlineData("listeners", "", "Configuration 'listeners' must not be empty")]
    [InlineData("listeners", "CONTROLLER://127.0.0.1:0", "There must be at least one broker advertised listener")]
    [InlineData("listener.security.protocol.map", "abc", "Error parsing configuration property 'listener.security.protocol.map'")]
    [InlineData("min.insync.replicas", "abc", "Invalid value abc for configuration min.insync.replicas: Not a number of type INT")]
    [InlineData("principal.builder.class", "my.Builder", "principal.builder.class")]
    [InlineData("config.providers", "env", "config.providers")]
    [InlineData("max.connections.per.ip", "0", "max.connections.per.ip can be set to zero only if")]
    [InlineData("log.cleanup.policy", "delete , delete", "Configuration 'log.cleanup.policy' values must not be duplicated.")]
    public async Task Invalid_dynamic_values_are_refused(string name, string value, string message)
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        Assert.Equal((ErrorCode.InvalidRequest, true), await TryAlterAsync(admin, message, (name, value)));
    }

    private static bool IsServed(int port)
    {
        using TcpClient socket = new();
        try
        {
            socket.Connect("127.0.0.1", port);
            // ApiVersions v0 with correlation id 1 and no client id.
            socket.GetStream().Write([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 255, 255]);
            return socket.GetStream().ReadByte() >= 0;
        }
        catch (IOException)
        {
            return false;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<ErrorCode> CreateAsync(TestClient admin)
    {
        CreateTopicsResponse response = await admin.CallAsync(
            new CreateTopicsRequest
            {
                Topics = [new CreateTopicsRequest.CreatableTopic
            {
                Name = "t", NumPartitions = 1, ReplicationFactor = 1,
            }],
                TimeoutMs = 5000,
                ValidateOnly = true
            }, 7);
        return response.Topics[0].ErrorCode;
    }

    private static async Task AlterAsync(TestClient admin, string name, string value) =>
        Assert.Equal((ErrorCode.None, true), await TryAlterAsync(admin, "", (name, value)));

    /// <summary>Returns the error code, and whether the error message contains the expected text.</summary>
    private static async Task<(ErrorCode Error, bool HasText)> TryAlterAsync(
        TestClient admin, string text, params (string Name, string Value)[] configs)
    {
        IncrementalAlterConfigsResponse response = await admin.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Broker, Node, [.. configs]), 1);
        return (response.Responses[0].ErrorCode, (response.Responses[0].ErrorMessage ?? "").Contains(text, StringComparison.Ordinal));
    }
}
