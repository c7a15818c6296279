using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>Compares the replicas of a healed cluster with the bucket and with __remote_log_metadata.</summary>
internal sealed class TieredChecks(ClusterHistory history)
{
    public static TopicPartition MetadataPartition { get; } = new(RemoteLogRecords.Topic, 0);

    private IEnumerable<TopicPartition> Tiered => history.Partitions.Where(static name => name.Topic == ClusterHistory.Topic);

    /// <summary>Null when every record is remote, and the objects and the metadata agree; otherwise what is missing.</summary>
    public string? FindUnsettled()
    {
        foreach ((BrokerProcess broker, PartitionLog log) in Replicas())
        {
            if (log.Tier.LocalStartOffset < log.LogEndOffset) return $"{log.TopicPartition} keeps local records on {broker.Id}";
        }

        RemoteSegment[] segments = [.. ReadCatalog().Partitions.Values.SelectMany(static partition => partition.All)];
        bool IsOf(string key, RemoteSegment segment) => key.Contains($"-{segment.Id}.", StringComparison.Ordinal);
        IEnumerable<string> own = history.Objects.Keys.Except(SecondCluster.Objects).Where(static key => !key.StartsWith('.'));
        return segments.Any(static segment => segment.State == RemoteSegmentState.DeleteStarted) ? "a deletion does not end"
            : segments.Any(segment => segment.IsCopied && !history.Objects.Keys.Any(key => IsOf(key, segment))) ? "a segment has no objects"
            : own.FirstOrDefault(key => !segments.Any(segment => IsOf(key, segment))) is { } orphan
            ? $"{orphan} has no owner"
            : null;
    }

    /// <summary>Whether a replica has deleted a local segment, so that the metadata lists a copy.</summary>
    public static bool HasFinishedCopy(ClusterHistory history) => history.Machines.Any(machine => history.Partitions.Any(name =>
        name.Topic == ClusterHistory.Topic && machine.LastLog(name) is { } log && log.Tier.LocalStartOffset > log.LogStartOffset));

    /// <summary>A segment whose copy was finished is gone only if the log start offset has passed it, or others have its records.</summary>
    public void CheckDeletions()
    {
        List<(TopicIdPartition Id, RemoteSegment Segment)> finished = [];
        RemoteCatalog catalog = ReadCatalog(finished);
        foreach ((_, PartitionLog log) in Replicas())
        {
            if (log.LogStartOffset > 0 && !history.Swarm.DeletesRecords)
            {
                throw new InvariantViolation("DeletedForReason", $"{log.TopicPartition} starts at {log.LogStartOffset}");
            }

            TopicIdPartition own = new(log.TopicId, log.TopicPartition.Partition);
            foreach ((_, RemoteSegment gone) in finished.Where(entry => entry.Id == own && !entry.Segment.IsCopied))
            {
                for (long offset = Math.Max(gone.StartOffset, log.LogStartOffset); offset < gone.NextOffset; offset = NextOf(log, offset))
                {
                    if (catalog.Partitions[own].Covering(offset).Any(other => other.EpochOf(offset) == gone.EpochOf(offset))) continue;
                    throw new InvariantViolation("DeletedForReason", $"offset {offset} of {log.TopicPartition} in {gone.Id}");
                }
            }
        }
    }

    /// <summary>Every replica reads its whole log from the bucket, and knows the producers that wrote it.</summary>
    public async Task CheckReplicasAsync()
    {
        foreach ((BrokerProcess broker, PartitionLog log) in Replicas().ToArray())
        {
            long failedOffset = -1;
            for (long offset = log.LogStartOffset; offset < log.LogEndOffset; offset = Math.Max(offset, log.LogStartOffset))
            {
                using RemoteRead read =
                    await broker.Host.Tier!.Reads.ReadAsync(log, new(offset, log.LogEndOffset, 500), isCommitted: false, default);
                List<BatchFacts> batches =
                    BatchFacts.In(read.Records.Span, log.TopicPartition, history.Replicas.Committed(log.TopicPartition));
                if (offset < log.LogStartOffset) continue;

                // Wrong bytes that were read ahead before the healing fail one read, which drops them.
                if (read.Error == ErrorCode.UnknownServerError && history.Swarm.StoreFaults > 0 && failedOffset != offset)
                {
                    failedOffset = offset;
                    continue;
                }

                if (batches is not [var first, ..] || first.Offset > offset || batches.Exists(batch => IsForeign(log, batch)))
                {
                    throw new InvariantViolation("RemoteRead", $"{log.TopicPartition} on {broker.Id} at {offset}: {read.Error}");
                }

                offset = batches[^1].NextOffset;
            }

            if (history.Swarm.IsIdempotent) ReplicaChecks.CheckProducers(broker, log, history.Replicas.Committed(log.TopicPartition).All);
        }
    }

    // A gap of an old log has too many offsets to try each, and none of them has a record.
    private long NextOf(PartitionLog log, long offset) => history.Replicas.Committed(log.TopicPartition).GapStarts
        .Where(gap => gap.Value <= offset && gap.Key.BaseOffset - gap.Value > 1_000).Select(static gap => gap.Key.BaseOffset)
        .Append(offset + 1).Max();

    private bool IsForeign(PartitionLog log, BatchFacts batch) => history.Swarm.Settings.ElectsUnclean
        ? batch.Epoch != log.EpochOf(batch.NextOffset - 1)
        : batch != history.Replicas.Committed(log.TopicPartition).At(batch.Offset);

    private IEnumerable<(BrokerProcess Broker, PartitionLog Log)> Replicas() =>
        from name in Tiered
        from id in history.Metadata.Placement(name).Replicas
        let broker = history.Serving(id)
        let log = broker?.Find(name)?.Log
        where log is not null
        select (broker, log);

    private RemoteCatalog ReadCatalog(List<(TopicIdPartition Id, RemoteSegment Segment)>? finished = null)
    {
        RemoteCatalog catalog = new();
        PartitionLog? log = history.Serving(history.Metadata.Placement(MetadataPartition).Leader)?.Find(MetadataPartition)?.Log;
        while (catalog.NextOffset < log?.LogEndOffset)
        {
            LogSlice slice = log.Read(catalog.NextOffset, 1, log.LogEndOffset, atLeastOneBatch: true);
            RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView batch);
            using RecordReader records = new(batch);
            while (records.MoveNext()) catalog.Apply(RemoteLogRecords.Read(records.Current.Value.ToArray()));
            foreach ((TopicIdPartition id, RemoteSegments segments) in catalog.Partitions)
            {
                finished?.AddRange([.. segments.All.Where(static next => next.IsCopied).Select(next => (id, next)).Except(finished)]);
            }

            catalog.NextOffset = batch.NextOffset;
            slice.Lease.Dispose();
        }

        return catalog;
    }
}
