namespace KafkaCompatBroker.Network.Tests;

/// <summary>Connections share too little memory.</summary>
public class RequestMemoryTests
{
    private const int BudgetBytes = 2 << 20;

    [Theory]
    [InlineData(20, 1_000_000)]
    [InlineData(2, 3 * BudgetBytes)]
    public async Task Every_connection_is_served_without_a_timeout(int connections, int frameBytes)
    {
        await using var server = new TestServer(
            static (connection, frame) => TestServer.Echo(connection, frame[..1]),
            new NetworkOptions { RequestMemoryBytesMax = BudgetBytes });
        byte[] frame = RawClient.Frame(new byte[frameBytes]);
        using var halfSent = new Barrier(connections);

        await Task.WhenAll(Enumerable.Range(0, connections).Select(_ => Task.Factory.StartNew(
            Send, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        await UntilAsync(() => server.Network.ReceiveMemoryUsedBytes == 0);

        void Send()
        {
            const int FirstBytes = 70_000;
            using RawClient client = server.Connect();
            client.Socket.SendBufferSize = 2 * FirstBytes;
            client.Send(frame.AsSpan(..FirstBytes));
            halfSent.SignalAndWait();
            client.Send(frame.AsSpan(FirstBytes..));
            client.Send(frame);
            Assert.Equal([0, 0], [.. client.ReadFrame(), .. client.ReadFrame()]);
        }
    }

    [Fact]
    public async Task A_controller_listener_is_served_while_a_client_holds_the_budget()
    {
        await using var server = new TestServer(
            static (connection, frame) => TestServer.Echo(connection, frame[..1]),
            new NetworkOptions { RequestMemoryBytesMax = BudgetBytes });
        TcpListenerLoop quorum = server.Network.Bind(
            new() { Name = "CONTROLLER", Host = "127.0.0.1", Port = 0, IsOfController = true }, server.Handler);
        quorum.Start();
        using RawClient client = server.Connect(), voter = new(quorum.LocalEndPoint);
        byte[] frame = RawClient.Frame(new byte[1_000_000]);
        client.Send(frame.AsSpan(..^1));
        await UntilAsync(() => server.Network.ReceiveMemoryUsedBytes >= frame.Length);

        voter.Send(frame);

        Assert.Equal([0], voter.ReadFrame());
        client.Send(frame.AsSpan(^1..));
        Assert.Equal([0], client.ReadFrame());
    }
}
