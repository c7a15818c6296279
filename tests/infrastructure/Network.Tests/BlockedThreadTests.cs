using System.Collections.Concurrent;
using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Network.Tests;

/// <summary>Handlers that block their thread, as an append does on a disk that hangs.</summary>
public sealed class BlockedThreadTests
{
    private const byte Blocks = 1;

    [Fact]
    public async Task Other_connections_are_served_by_new_threads_and_the_blocked_ones_finish_later()
    {
        using ManualResetEventSlim diskIsBack = new();
        using SemaphoreSlim blocked = new(0);
        await using TestServer server = new((connection, frame) =>
        {
            if (frame.Span[0] == Blocks)
            {
                blocked.Release();
                diskIsBack.Wait();
            }

            return TestServer.Echo(connection, frame);
        });

        // Connections get the threads in turn, so each thread has two.
        RawClient[] clients = [.. Enumerable.Range(0, 2 * Environment.ProcessorCount).Select(_ => Served(server.Connect()))];
        RawClient[] writers = clients[..Environment.ProcessorCount];
        try
        {
            foreach (RawClient writer in writers)
            {
                writer.SendFrame(Blocks);
                await blocked.WaitAsync();
            }

            server.Network.ReplaceBlockedThreads(TimeSpan.Zero);
            Array.ForEach(clients[Environment.ProcessorCount..], static other => Served(other));
        }
        finally
        {
            diskIsBack.Set();
        }

        Assert.All(writers, static writer => Assert.Equal([Blocks], writer.ReadFrame()));
        Array.ForEach(clients, static client => Served(client).Dispose());
    }

    [Fact]
    public async Task Only_connections_whose_requests_do_not_complete_in_time_are_closed()
    {
        await using TestServer server = TestServer.WithOpenSlots(out BlockingCollection<ResponseSlot> opened);
        using RawClient stuck = server.Connect(), later = server.Connect();
        stuck.SendFrame(1);
        opened.Take();

        // Responses leave in order, so one that is complete behind the first does not help.
        stuck.SendFrame(2);
        opened.Take().Complete(new ResponseFrame(new byte[] { 2 }));
        Task closing = server.Network.CloseBlockedAsync(TimeSpan.FromMilliseconds(100));
        later.SendFrame(3);
        ResponseSlot open = opened.Take();
        await closing;

        Assert.Equal(CloseReason.RequestBlocked, server.Handler.NextClose());
        Assert.True(stuck.IsClosedByServer());
        open.Complete(new ResponseFrame(new byte[] { 3 }));
        Assert.Equal([3], later.ReadFrame());
    }

    private static RawClient Served(RawClient client)
    {
        client.SendFrame(0);
        Assert.Equal([0], client.ReadFrame());
        return client;
    }
}
