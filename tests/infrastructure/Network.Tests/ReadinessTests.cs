using System.Net.Sockets;
using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Network.Tests;

public sealed class ReadinessTests
{
    [Fact]
    public async Task A_thread_reports_how_long_a_handler_has_blocked_it()
    {
        using var held = new ManualResetEventSlim();
        using var released = new ManualResetEventSlim();
        await using var server = new TestServer((connection, frame) =>
        {
            // The first frames may be read by the thread that accepted the connection.
            if (Thread.CurrentThread.Name?.StartsWith("network", StringComparison.Ordinal) != true)
            {
                return TestServer.Echo(connection, frame);
            }

            held.Set();
            return released.Wait(TimeSpan.FromMinutes(1)) && TestServer.Echo(connection, frame);
        });
        using RawClient client = server.Connect();
        await UntilAsync(() =>
        {
            client.SendFrame(2);
            return held.IsSet;
        });

        await UntilAsync(() => server.Network.Threads.Any(static thread => thread.Working.TotalMilliseconds > 20));
        released.Set();
        await UntilAsync(() => server.Network.Threads.All(static thread => thread == default));
    }

    [Fact]
    public async Task Slots_of_closed_connections_are_reused()
    {
        await using var server = new TestServer(TestServer.Echo, new NetworkOptions { ListenBacklog = 200 });
        for (int round = 0; round < 5; round++)
        {
            RawClient[] clients = [.. Enumerable.Range(0, 100).Select(_ => server.Connect())];
            foreach (RawClient client in clients) client.SendFrame(7);
            foreach (RawClient client in clients) Assert.Equal([7], client.ReadFrame());
            foreach (RawClient client in clients.Where((_, index) => (index + round) % 3 != 0)) client.Dispose();
            foreach (RawClient client in clients.Where((_, index) => (index + round) % 3 == 0))
            {
                Exchange(client, 8);
                client.Dispose();
            }
        }

        await UntilAsync(() => server.Network.ConnectionCount == 0, "all are closed");
    }

    [Fact]
    public async Task A_close_wakes_pending_reads_and_writes()
    {
        using var answered = new SemaphoreSlim(0);
        await using var server = new TestServer((connection, _) =>
        {
            connection.OpenSlot().Complete(new ResponseFrame(new byte[16 * 1024 * 1024]));
            answered.Release();
            return true;
        });
        using RawClient stalled = server.Connect(receiveBufferBytes: 4_096);
        stalled.SendFrame(1);
        stalled.Send([0, 0, 0, 100, 1]);
        Assert.True(await answered.WaitAsync(TimeSpan.FromSeconds(60)));
        Assert.True(server.Handler.Opened.TryPeek(out Connection? connection));
        connection.Close(CloseReason.ClosedByHandler);
        Assert.Equal(CloseReason.ClosedByHandler, server.Handler.NextClose());
        await UntilAsync(() => server.Network.ReceiveMemoryUsedBytes == 0, "the half-read frame is given back");
    }

    [Fact]
    public async Task A_close_right_after_a_frame_is_noticed()
    {
        using var mayServe = new ManualResetEventSlim();
        await using var server = new TestServer((connection, frame) =>
        {
            mayServe.Wait();
            return TestServer.Echo(connection, frame);
        });
        RawClient[] clients = [.. Enumerable.Range(0, 40).Select(_ => server.Connect())];
        await UntilAsync(() => server.Network.ConnectionCount == clients.Length, "all are connected");
        // Most of these wait for the threads that serve the first: frame and end are one event then.
        foreach (RawClient client in clients)
        {
            client.SendFrame(3);
            client.Socket.Shutdown(SocketShutdown.Send);
        }

        mayServe.Set();
        foreach (RawClient client in clients)
        {
            Assert.Equal([3], client.ReadFrame());
            Assert.True(client.IsClosedByServer());
            client.Dispose();
        }

        await UntilAsync(() => server.Network.ConnectionCount == 0, "all are closed");
    }

    [Fact]
    public async Task A_connection_that_is_closed_while_it_opens_is_not_counted()
    {
        await using var server = new TestServer(TestServer.Echo);
        server.Handler.Opening = connection => connection.Close(CloseReason.ClosedByHandler);
        using RawClient client = server.Connect();
        Assert.True(client.IsClosedByServer());
        Assert.Equal(CloseReason.ClosedByHandler, server.Handler.NextClose());
        await UntilAsync(() => server.Network.ConnectionCount == 0, "it is gone");
        await server.Network.StopAsync(TimeSpan.Zero);
    }

    private static void Exchange(RawClient client, byte kind)
    {
        client.SendFrame(kind);
        Assert.Equal([kind], client.ReadFrame());
    }
}
