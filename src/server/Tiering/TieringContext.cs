using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering;

/// <summary>The dependencies that all parts of tiered storage share.</summary>
public sealed record TieringContext(
    ITieringHost Host, IRemoteSegmentStore Store, TieringOptions Options, TimeProvider Time, FailingWork Failing, ILogger Logger)
{
    public TieringCounts Counts { get; } = new();

    /// <summary>For simulations: see <see cref="RepeatedWork.Run"/>.</summary>
    public Func<Func<Task>, Task>? Run { get; init; }

    internal long WallClockMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    internal long MonotonicMs => Time.MonotonicMs();

    /// <summary>Whether a store, a disk or another broker caused the exception, rather than a bug.</summary>
    internal static bool IsExpected(Exception cause) =>
        RequestFailures.IsNoResponse(cause) || cause is UnauthorizedAccessException or RecordFormatException;

    internal void Failed(string work, TopicPartition partition, Exception cause, FailureTraits traits = FailureTraits.None)
    {
        if (cause is OperationCanceledException) return;
        if (cause is MetadataUnavailableException { IsBrief: true }) traits |= FailureTraits.Routine;
        if (!IsExpected(cause)) traits |= FailureTraits.Unexpected;
        if (!Failing.Note(work, SubjectOf(partition), Describe(cause), traits)) return;
        if (IsExpected(cause)) TieringLog.Failed(Logger, work, partition, cause.Message);
        else TieringLog.Unexpected(Logger, cause, work, partition);
    }

    internal void Succeeded(string work, TopicPartition partition)
    {
        if (Failing.Has(work) && Failing.Forget(work, SubjectOf(partition))) TieringLog.Recovered(Logger, work);
    }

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
        using ITimer timer =
            Supervisor.Current.StartTimer(Time, elapsed.SetResult, TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        await elapsed.Task.WaitAsync(cancellation).WithoutHostPool();
    }

    // Work for all partitions is done in the name of the metadata topic.
    private static string SubjectOf(TopicPartition partition) => partition.Topic == RemoteLogRecords.Topic ? "" : $"{partition}";

    private static string Describe(Exception cause) => cause switch
    {
        ObjectStoreException { Error: ObjectStoreError.Retriable } => "the tiered store is slow or unavailable",
        ObjectStoreException { Error: ObjectStoreError.Refused } => "the tiered store refuses the request",
        ObjectStoreException => "an object in the tiered store is missing or damaged",
        ForeignStoreException => "the tiered store is not mounted, or is not this cluster's",
        MetadataUnavailableException => $"{RemoteLogRecords.Topic} is unavailable or incomplete",
        _ => cause.GetType().Name,
    };
}
