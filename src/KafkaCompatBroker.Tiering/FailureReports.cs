using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tiering.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering;

/// <summary>Logs an outage once, however many partitions and retries it affects, and logs its end. Thread-safe.</summary>
internal sealed class FailureReports(ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Work, Type Type, ObjectStoreError? Error), HashSet<TopicPartition>> _failing = [];

    /// <summary>Whether a store, a disk or another broker caused the exception, rather than a bug.</summary>
    public static bool IsExpected(Exception cause) =>
        RequestFailures.IsNoResponse(cause) || cause is UnauthorizedAccessException or RecordFormatException;

    public void Failed(string work, TopicPartition partition, Exception cause)
    {
        if (cause is OperationCanceledException or MetadataUnavailableException { IsBrief: true }) return;
        lock (_lock)
        {
            var kind = (work, cause.GetType(), (cause as ObjectStoreException)?.Error);
            if (!_failing.TryGetValue(kind, out HashSet<TopicPartition>? partitions)) _failing[kind] = partitions = [];
            if (!partitions.Add(partition) || partitions.Count > 1) return;
        }

        if (IsExpected(cause)) TieringLog.Failed(logger, work, partition, cause.Message);
        else TieringLog.Unexpected(logger, cause, work, partition);
    }

    public void Succeeded(string work, TopicPartition partition)
    {
        lock (_lock)
        {
            if (_failing.Count == 0 || !Remove(partition, work) || _failing.Keys.Any(kind => kind.Work == work)) return;
        }

        TieringLog.Recovered(logger, work);
    }

    /// <summary>The partition is not retried any more, so it must not keep an outage open.</summary>
    public void Forget(TopicPartition partition)
    {
        lock (_lock) Remove(partition, work: null);
    }

    private bool Remove(TopicPartition partition, string? work)
    {
        bool wasFailing = false;
        foreach ((var kind, HashSet<TopicPartition> partitions) in _failing)
        {
            if (kind.Work == (work ?? kind.Work)) wasFailing |= partitions.Remove(partition);
            if (partitions.Count == 0) _failing.Remove(kind);
        }

        return wasFailing;
    }
}
