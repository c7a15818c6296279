using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class SnapshotPoolTests
{
    private readonly SnapshotPool _pool = new(bytesMax: 1_000);
    private readonly List<long> _dropped = [];

    [Fact]
    public void The_snapshots_that_were_used_longest_ago_are_dropped_but_never_the_last()
    {
        (Holder old, Holder middle, Holder recent, Holder ended) = (new(1, _dropped), new(2, _dropped), new(3, _dropped), new(0, _dropped));
        _pool.Keep(ended, 900);
        _pool.Forget(ended);
        foreach (Holder holder in (Holder[])[recent, old, middle, old, recent]) _pool.Keep(holder, 300);
        Assert.Empty(_dropped);

        // A refresh is no use.
        _pool.Keep(old, 500);
        Assert.Equal([1], _dropped);

        _pool.Keep(recent, 5_000);
        Assert.Equal([1, 2], _dropped);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(5_000, 1)]
    [InlineData(250, 2)]
    [InlineData(10, 8)]
    public void Only_as_many_snapshots_are_taken_at_once_as_fit(int? lastBytes, int admitted)
    {
        if (lastBytes is { } bytes) _pool.Keep(new Holder(1, _dropped), bytes);

        Task<AsyncGate.Pass>[] passes = [.. Enumerable.Range(0, 8).Select(_ => _pool.EnterAsync())];

        Assert.Equal(admitted, passes.Count(static pass => pass.IsCompleted));
    }

    private sealed record Holder(long UsedAtMs, List<long> Dropped) : ISnapshotHolder
    {
        public void Drop() => Dropped.Add(UsedAtMs);
    }
}
