using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>The disk of partition 0 does not respond to reads; that of partition 1 does. Neither has anything in the page cache.</summary>
public sealed class StalledReadTests : IDisposable
{
    private const int ReadThreads = 8;
    private static readonly int Size = Batches.Of("a").Length;

    private readonly FetchFixture _broker = new();
    private readonly TaskCompletionSource _thawed = new();
    private int _blockedReads;

    public StalledReadTests()
    {
        _broker.Append(0, Batches.Of("a"));
        _broker.Append(1, Batches.Of("a"));
        _broker.Files(1).DuringDeviceRead = static () => { };
        _broker.Files(0).DuringDeviceRead = () =>
        {
            Assert.Equal("disk-reads", Thread.CurrentThread.Name);
            Interlocked.Increment(ref _blockedReads);
            _thawed.Task.Wait();
        };
    }

    public void Dispose()
    {
        _thawed.TrySetResult();
        _broker.Dispose();
    }

    [Fact]
    public async Task A_stalled_directory_holds_up_only_its_own_reads()
    {
        Task<int[]>[] fetches = [.. Enumerable.Range(0, 3 * ReadThreads).Select(_ => _broker.FetchAsync(Request(1, 0)))];
        Task<(ErrorCode, long)> search = _broker.SearchAsync(0, Batches.TimestampMs);
        await UntilAsync(() => Volatile.Read(ref _blockedReads) == ReadThreads);
        _broker.Advance(120_000);

        Assert.Equal([Size], await WithinAsync(_broker.FetchAsync(Request(1, 1))));
        Assert.Equal([0, Size], await WithinAsync(_broker.FetchAsync(Request(1, 0, 1))));
        Assert.Equal((ErrorCode.None, 0), await WithinAsync(_broker.SearchAsync(1, Batches.TimestampMs)));
        Assert.Equal((ErrorCode.KafkaStorageError, -1), await WithinAsync(_broker.SearchAsync(0, Batches.TimestampMs)));

        _thawed.SetResult();
        Assert.All(await WithinAsync(Task.WhenAll(fetches)), static sizes => Assert.Equal([Size], sizes));
        Assert.Equal((ErrorCode.None, 0), await WithinAsync(search));
    }

    [Fact]
    public async Task A_fetch_of_two_directories_gives_up_on_the_one_that_does_not_respond()
    {
        _broker.Files(1).DuringDeviceRead = null;
        Task<int[]> fetch = _broker.FetchAsync(Request(1, 0, 1));
        Assert.False(fetch.IsCompleted);

        _broker.Advance(1_000);

        Assert.Equal([0, Size], await WithinAsync(fetch));
    }

    [Fact]
    public async Task Records_of_two_disks_together_keep_the_limit_of_the_response()
    {
        _thawed.SetResult();
        FetchRequest request = Request(1, 0, 1);
        Assert.Equal([Size, Size], await WithinAsync(_broker.FetchAsync(request)));

        request.MaxBytes = Size + 1;
        Assert.Equal([Size, 0], await WithinAsync(_broker.FetchAsync(request)));
    }
}
