namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class StalledMoveTests
{
    [Fact]
    public async Task A_move_whose_read_hangs_delays_no_move_from_another_directory()
    {
        TimeSpan waitMax = TimeSpan.FromSeconds(30);
        using FetchFixture broker = new();
        using ManualResetEventSlim thawed = new();
        TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        broker.Append(0, Batches.Of("a"));
        broker.Append(1, Batches.Of("b"));
        broker.Files(0).DuringDeviceRead = () =>
        {
            if (hangs.TrySetResult()) thawed.Wait();
        };
        Task stalled = broker.MoveAsync(0);
        try
        {
            await hangs.Task.WaitAsync(waitMax);

            await Task.Run(() => broker.MoveAsync(1)).WaitAsync(waitMax);

            Assert.False(stalled.IsCompleted);
        }
        finally
        {
            thawed.Set();
        }

        await stalled.WaitAsync(waitMax);
        Assert.Equal((1, 1), (broker.Partition(0).Log.LogEndOffset, broker.Partition(1).Log.LogEndOffset));
    }

    [Fact]
    public async Task A_replica_that_has_just_arrived_in_a_directory_is_not_copied_there_again()
    {
        using FetchFixture broker = new();
        broker.Append(0, Batches.Of("a"));
        await broker.MoveAsync(0).WaitAsync(TimeSpan.FromSeconds(30));

        Assert.False(broker.StartsMoveToOwnDirectory(0));
    }
}
