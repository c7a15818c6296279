using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>A consumer waits in three partitions of one directory.</summary>
public sealed class HeldWakeupsTests
{
    private const int Follower = 2;

    private static readonly byte[] Batch = Batches.Of("a");
    private static readonly int Size = Batch.Length;

    [Fact]
    public async Task A_fetch_gets_all_partitions_of_a_produce_without_reading_a_file()
    {
        using FetchFixture broker = new(partitionCount: 6, followers: []);
        (int[] partitions, Task<int[]> fetch) = Wait(broker);
        broker.Files(0).FailsRead = true;

        byte[] batch = Batches.Of(new string('x', 20_000));
        await broker.ProduceAsync(batch, partitions);

        Assert.Equal([batch.Length, batch.Length, batch.Length], await WithinAsync(fetch));

        // The logs have stopped sharing their batches, which are too large to stay for later fetches.
        int[] later = await WithinAsync(broker.FetchAsync(Request(1, partitions)));
        Assert.Equal([-1, -1, -1], later);
    }

    [Fact]
    public async Task A_produce_that_fails_wakes_the_fetch()
    {
        using FetchFixture broker = new(partitionCount: 6, followers: []);
        (int[] partitions, Task<int[]> fetch) = Wait(broker);

        await Assert.ThrowsAsync<CloseConnectionException>(() => broker.ProduceAsync(Batch, [partitions[0], 99, partitions[1]], acks: 0));

        Assert.Equal([Size, Size, 0], await WithinAsync(fetch));
    }

    [Theory]
    [InlineData("another directory")]
    [InlineData("slow disk")]
    [InlineData("large batch")]
    public async Task A_fetch_does_not_wait_for_an_append_that_may_take_long(string reason)
    {
        using FetchFixture broker = new(partitionCount: 6, followers: []);
        (int[] partitions, Task<int[]> fetch) = Wait(broker);
        int second = reason == "another directory" ? Enumerable.Range(0, 6).Except(partitions).First() : partitions[1];
        byte[] batch = reason == "large batch" ? Batches.Of(new string('x', 200_000)) : Batch;
        broker.Partition(0).Log.Disk.IsSlow = reason == "slow disk";
        bool wasCompleteAtLastWrite = false;
        broker.Files(second).BeforeWrite = _ => wasCompleteAtLastWrite = fetch.IsCompleted;

        await broker.ProduceAsync(batch, [partitions[0], second]);

        Assert.True(wasCompleteAtLastWrite);
        Assert.Equal([batch.Length, 0, 0], await WithinAsync(fetch));
    }

    [Fact]
    public async Task A_fetch_does_not_wait_for_the_lock_of_a_later_partition()
    {
        using FetchFixture broker = new(partitionCount: 6, followers: []);
        (int[] partitions, Task<int[]> fetch) = Wait(broker);
        Task produce = Task.CompletedTask;
        bool isCompleteUnderLock = false;

        broker.Partition(partitions[1]).TryReplaceLog(_ =>
        {
            produce = Task.Run(() => broker.ProduceAsync(Batch, partitions));
            isCompleteUnderLock = SpinWait.SpinUntil(() => fetch.IsCompleted, TimeSpan.FromMinutes(1));
            return null;
        });
        await produce;

        Assert.True(isCompleteUnderLock);
        Assert.Equal([Size, 0, 0], await fetch);
    }

    [Fact]
    public async Task A_fetch_gets_all_partitions_that_one_fetch_of_a_follower_commits()
    {
        using FetchFixture broker = new(partitionCount: 6, followers: [Follower]);
        (int[] partitions, Task<int[]> fetch) = Wait(broker);
        await broker.ProduceAsync(Batch, partitions);
        FetchRequest caughtUp = Request(1, partitions);
        (caughtUp.ReplicaId, caughtUp.MaxWaitMs) = (Follower, 0);
        foreach (FetchRequest.FetchPartition partition in caughtUp.Topics[0].Partitions) partition.FetchOffset = 1;

        await WithinAsync(broker.SendAsync(caughtUp, connectionId: 3));

        Assert.Equal([Size, Size, Size], await WithinAsync(fetch));
    }

    private static (int[] Partitions, Task<int[]> Fetch) Wait(FetchFixture broker)
    {
        int[] partitions = [.. Enumerable.Range(0, 6).Where(index => broker.Files(index) == broker.Files(0))];
        return (partitions, broker.FetchAsync(Request(1, partitions)));
    }
}
