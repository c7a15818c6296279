using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering;

/// <summary>The dependencies that all parts of tiered storage share.</summary>
public sealed record TieringContext(ITieringHost Host, IRemoteSegmentStore Store, TieringOptions Options, TimeProvider Time, ILogger Logger)
{
    public TieringCounts Counts { get; } = new();

    /// <summary>For simulations: see <see cref="RepeatedWork.Run"/>.</summary>
    public Func<Func<Task>, Task>? Run { get; init; }

    internal FailureReports Failures { get; } = new(Logger);

    internal long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    internal long MonotonicMs => Time.MonotonicMs();

    /// <summary>Whether the store has a segment's log to its last byte. The result is noted in the segment.</summary>
    internal async Task<bool> IsStoredAsync(RemoteSegmentKey key, RemoteSegment segment, CancellationToken cancellation)
    {
        try
        {
            int length = Math.Min(1, segment.SizeBytes);
            await Store.ReadAsync(key, segment.SizeBytes - length, new byte[length], cancellation).WithoutHostPool();
            segment.Presence = Presence.Found;
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            segment.Presence = Presence.Missing;
        }

        return segment.Presence == Presence.Found;
    }

    // Unlike Task.Delay, it continues on the thread that cancels.
    internal async Task DelayAsync(long delayMs, CancellationToken cancellation)
    {
        if (delayMs <= 0) return;
        TaskCompletionSource elapsed = new();
        using ITimer timer = Time.CreateTimer(_ => elapsed.SetResult(), null, TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        await elapsed.Task.WaitAsync(cancellation).WithoutHostPool();
    }
}
