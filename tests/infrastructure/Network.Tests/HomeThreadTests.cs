using System.Collections.Concurrent;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tests;

public sealed class HomeThreadTests
{
    private const byte Waits = 1;
    private const byte Releases = 2;

    [Fact]
    public void A_batch_continues_a_few_requests_and_wakes_each_other_thread_once_at_its_end()
    {
        CountingInbox[] inboxes = [new(), new()];
        HomeThread own = new();
        List<Task> requests = [];

        using (own.BeginTurn())
        {
            using (HomeThread.BeginBatch())
            {
                for (int at = 0; at < 20; at++)
                {
                    using (HomeThread.BeginBatch()) requests.Add(ContinueAsync(new() { Inbox = inboxes[at % 2] }));
                }

                Assert.True(ContinueAsync(own).IsCompleted);
                Assert.Equal([0, 0], inboxes.Select(static inbox => inbox.WakeCount));
            }

            Assert.Equal([1, 1], inboxes.Select(static inbox => inbox.WakeCount));
        }

        Assert.Equal(HomeThread.InlinePerTurn, requests.Count(static request => request.IsCompleted));
        foreach ((HomeThread home, Action work) in inboxes.SelectMany(static inbox => inbox.Posted)) home.Run(work);
        Assert.All(requests, static request => Assert.True(request.IsCompleted));
        using (own.BeginTurn()) Assert.True(ContinueAsync(new() { Inbox = inboxes[0] }).IsCompleted);
    }

    [Fact]
    public async Task Requests_that_another_connection_releases_are_all_answered_and_few_in_its_turn()
    {
        ConcurrentQueue<TaskCompletionSource> waiting = new();
        using SemaphoreSlim arrived = new(0);
        await using TestServer server = new(OnFrame, new NetworkOptions { HandsOffCompletions = true });
        using RawClient releaser = server.Connect();
        RawClient[] clients = [.. Enumerable.Range(0, 20).Select(_ => server.Connect())];

        for (int round = 0; round < 100; round++)
        {
            foreach (RawClient client in clients) client.SendFrame(Waits);
            foreach (RawClient _ in clients) await arrived.WaitAsync();
            releaser.SendFrame(Releases);
            releaser.ReadFrame();
            Assert.Equal(HomeThread.InlinePerTurn, clients.Count(static client => client.ReadFrame() is [0]));
        }

        Array.ForEach(clients, static client => client.Dispose());

        bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame)
        {
            if (frame.Span[0] == Releases)
            {
                using (HomeThread.BeginBatch())
                {
                    while (waiting.TryDequeue(out TaskCompletionSource? request)) request.SetResult();
                }

                return TestServer.Echo(connection, frame);
            }

            TaskCompletionSource release = new();
            _ = RespondAsync(connection, connection.OpenSlot(), release.Task);
            waiting.Enqueue(release);
            arrived.Release();
            return true;
        }
    }

    private static async Task ContinueAsync(HomeThread home) => await HomeThread.ReturnIfBusy(home);

    private static async Task RespondAsync(Connection connection, ResponseSlot slot, Task released)
    {
        await released.WithoutHostPool();
        await HomeThread.ReturnIfBusy(connection.Home);
        slot.Complete(new ResponseFrame(new[] { HomeThread.Current == connection.Home ? (byte)1 : (byte)0 }));
    }

    private sealed class CountingInbox : IInbox
    {
        public List<(HomeThread Home, Action Work)> Posted { get; } = [];

        public int WakeCount { get; private set; }

        public void Post(HomeThread home, Action work) => Posted.Add((home, work));

        public void Wake() => WakeCount++;
    }
}
