using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class FetchFanOutTests
{
    [Theory]
    [InlineData(false, 30)]
    [InlineData(true, HomeThread.InlinePerTurn)]
    public async Task An_append_serves_only_some_fetches_itself_if_they_have_other_threads(bool hasHomes, int servedByAppender)
    {
        using FetchFixture broker = new();
        using TimerQueue timers = new(broker, static _ => { });
        WaitingFetches waiting = new(timers, new DiskReadThreads(timers));
        Task<(long Bytes, Thread Thread)>[] fetches =
        [
            .. Enumerable.Range(0, 30).Select(_ =>
            {
                using (hasHomes ? new HomeThread().BeginTurn() : default) return FetchAsync(broker, waiting);
            }),
        ];

        Thread appender = new(() => broker.Append(0, Batches.Of("a")));
        appender.Start();
        (long Bytes, Thread Thread)[] results = await FetchFixture.WithinAsync(Task.WhenAll(fetches));
        appender.Join();

        Assert.All(results, static result => Assert.Equal(Batches.Of("a").Length, result.Bytes));
        Assert.Equal(servedByAppender, results.Count(result => result.Thread == appender));
    }

    [Fact]
    public async Task Fetches_that_wait_for_a_large_batch_get_it_without_a_read_and_later_ones_read_the_file()
    {
        byte[] batch = Batches.Of(new string('x', 20_000));
        using FetchFixture broker = new();
        Task<int[]>[] fetches = [.. Enumerable.Range(0, 3).Select(_ => broker.FetchAsync(FetchFixture.Request(1, 0)))];
        broker.Files(0).FailsRead = true;

        await Task.Run(() => broker.Append(0, batch));

        Assert.All(await FetchFixture.WithinAsync(Task.WhenAll(fetches)), sizes => Assert.Equal([batch.Length], sizes));
        int[] later = await FetchFixture.WithinAsync(broker.FetchAsync(FetchFixture.Request(1, 0)));
        Assert.Equal([-1], later);
    }

    private static async Task<(long Bytes, Thread Thread)> FetchAsync(FetchFixture broker, WaitingFetches waiting)
    {
        FetchParameters parameters = new(FetchParameters.ConsumerId, ReadLimit.HighWatermark, true, BytesMin: 1, BytesMax: 1024, NowMs: 0);
        FetchRead read = new() { Requested = new(new(Uuid.Zero, "t", 0)) { BytesMax = 1024 }, Partition = broker.Partition(0) };
        FetchOperation fetch = new(waiting, parameters, [read]);
        fetch.Read();
        await fetch.WaitAsync(60_000, findChanged: null, CancellationToken.None).ConfigureAwait(false);
        fetch.MoveLeases(fetch, static (_, lease) => lease.Dispose());
        return (fetch.SizeBytes, Thread.CurrentThread);
    }
}
