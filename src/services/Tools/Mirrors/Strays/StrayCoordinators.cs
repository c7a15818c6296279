using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>Reads what the coordinators of a lost cluster knew: the offsets of groups, and the commits that were decided.</summary>
/// <param name="lost">The whole stray logs of the topics that the cluster does not have. Those of a live topic are outdated.</param>
/// <param name="source">Reads them.</param>
/// <param name="report">Names what is missing.</param>
internal sealed class StrayCoordinators(IReadOnlyList<StrayTopic> lost, StraySource source, CopyReport report)
{
    public static readonly ILookup<TopicPartition, DecidedCommit> NoCommits =
        Array.Empty<DecidedCommit>().ToLookup(static _ => default(TopicPartition));

    private delegate void BatchReader(RecordBatchView batch);

    /// <summary>For each partition, the markers that it may still lack. With the logs of several lost clusters that is not known.</summary>
    /// <exception cref="ToolFailure">A log cannot be read.</exception>
    public ILookup<TopicPartition, DecidedCommit> ReadCommits()
    {
        if (lost.Where(static topic => topic.Name == TopicName.TransactionState).ToArray() is not [var states]) return NoCommits;
        List<(TopicPartition Partition, DecidedCommit Commit)> commits = [];
        foreach (StrayPartition log in Logs(states, NoCommits, "Commits that it had only begun to complete may be aborted."))
        {
            CommitReplay replay = new();
            Replay(log, replay.Apply, $"Fix that, or discard {TopicName.TransactionState}, which aborts what was being committed.");
            commits.AddRange(
                from state in replay.Decided
                from topic in state.TransactionPartitions ?? []
                from index in topic.PartitionIds
                select (new TopicPartition(topic.Topic, index),
                    new DecidedCommit(state.ProducerId, state.ProducerEpoch, state.TransactionLastUpdateTimestampMs)));
        }

        return commits.OrderBy(static each => each.Commit.ProducerId).ToLookup(static each => each.Partition, static each => each.Commit);
    }

    /// <summary>The groups that had committed offsets in topics. The most recent commit counts if several clusters were lost.</summary>
    /// <exception cref="ToolFailure">A log cannot be read.</exception>
    public PointGroup[] ReadGroups(IReadOnlyList<StrayTopic> topics, ILookup<TopicPartition, DecidedCommit> commits)
    {
        StrayTopic[] sources = [.. lost.Where(static topic => topic.Name == TopicName.GroupMetadata)];
        if (sources.Length == 0) report.Say($"No offsets of groups are restored: no lost {TopicName.GroupMetadata} has stray logs.");
        List<(StrayTopic Topic, ReplayedOffset Offset)> found = [];
        foreach (StrayPartition log in sources.SelectMany(offsets => Logs(offsets, commits, "Its groups get no offsets.")))
        {
            OffsetReplay replay = new();
            Replay(log, replay.Apply, "--skip-groups restores without the offsets of groups.");
            found.AddRange(from topic in topics from offset in replay.OfTopic(topic.Name) select (topic, offset));
        }

        return found.Where(each => IsOf(each.Topic, each.Offset)).OrderByDescending(static each => each.Offset.CommitTimestampMs)
            .GroupBy(
                static each => each.Offset.GroupId,
                static each => new GroupOffset(each.Topic.Name, each.Offset.Partition, each.Offset.Offset, each.Offset.Metadata))
            .ToArray(static group => new PointGroup(group.Key, IsShareGroup: false, [.. group.DistinctBy(static each => each.Key())]));
    }

    // The offset of another topic of the same name could make a group skip records.
    private bool IsOf(StrayTopic topic, ReplayedOffset offset)
    {
        if (offset.TopicId != Uuid.Zero && topic.TopicId != Uuid.Zero) return offset.TopicId == topic.TopicId;
        if (!lost.Any(other => other.Name == topic.Name && other.TopicId != topic.TopicId)) return true;
        report.Problem($"{topic.Name}: the group {offset.GroupId} gets no offsets, because they may be of another topic of that name.");
        return false;
    }

    private IEnumerable<StrayPartition> Logs(StrayTopic topic, ILookup<TopicPartition, DecidedCommit> commits, string loss)
    {
        foreach ((int index, StrayPartition? log) in topic.Partitions(commits).Index())
        {
            if (log is not null) yield return log;
            else report.Problem($"No broker that runs has a readable stray log of {topic.Name}-{index}. {loss}");
        }
    }

    private void Replay(StrayPartition log, BatchReader apply, string wayOut)
    {
        try
        {
            for (long offset = log.Range.Start; source.Read(log, offset, StrayCalls.FetchBytes) is { IsEmpty: false } batches;)
            {
                report.Pause(0);
                for (ReadOnlySpan<byte> rest = batches.Span; !rest.IsEmpty;)
                {
                    if (RecordBatchView.TryRead(rest, out RecordBatchView batch) != RecordBatchStatus.Ok || batch.NextOffset <= offset)
                    {
                        throw new IOException($"The broker has sent no batch for offset {offset}.");
                    }

                    apply(batch);
                    offset = batch.NextOffset;
                    rest = rest[batch.SizeInBytes..];
                }
            }
        }
        catch (Exception cause) when (cause is CopyException || ToolFailure.Covers(cause))
        {
            throw new ToolFailure($"Nothing was restored, because {log.Newest.Name} cannot be read. {cause.Message} {wayOut}");
        }
    }
}
