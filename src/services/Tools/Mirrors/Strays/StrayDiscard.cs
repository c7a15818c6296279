using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>Compares a restored topic with its stray logs, and discards those that it replaces on the disks of all its replicas.</summary>
internal sealed class StrayDiscard(ClusterAccess cluster, CopyReport report, StrayCalls calls)
{
    private const int PauseMs = 100;

    /// <summary>It keeps no state, so a repeated command goes on with the stray logs that are left.</summary>
    public void DiscardRestored(StrayPlan plan, MirrorData note) => report.Try($"{plan.Topic.Name}: stray logs are not discarded.", () =>
    {
        StrayReplica[] restored = Compare(plan.Topic.Strays, note, static stray => stray.Range.Start);
        if (restored.Length == 0) return;
        AwaitFlush(note.Name, note.TopicId);
        string size = CopyReport.Size(restored.Sum(static stray => stray.Bytes));
        report.Change(
            $"{CopyReport.Count(restored.Length, "stray log")} of {plan.Topic.Name} with {size}, now compared and fsynced.", "discard",
            () => calls.Discard(restored));
    });

    /// <summary>Makes a topic that a restore has written durable. False if that has failed, which is reported.</summary>
    public bool TrySync(string name, Uuid topicId) =>
        report.IsDryRun || report.Try($"{name} is not on the disks of all its replicas yet.", () => AwaitFlush(name, topicId));

    /// <summary>The same for the offsets of groups, if the cluster has any.</summary>
    public bool TrySyncOffsets() => Array.Find(cluster.ListTopics(), static topic => topic.Name == TopicName.GroupMetadata) is not { } live
        || TrySync(TopicName.GroupMetadata, live.TopicId);

    /// <summary>An earlier restore may have done without a broker that is back now, so the last batches are compared.</summary>
    public void CheckEnds(StrayPlan plan, MirrorData note) => report.Try($"{note.Name} was not compared with its stray logs.", () =>
        Compare(plan.Partitions.OfType<StrayPartition>().Select(static log => log.Newest), note, static stray => stray.Range.End - 1));

    /// <summary>Returns the copies of which the topic has everything from an offset on, and names the others.</summary>
    private StrayReplica[] Compare(IEnumerable<StrayReplica> strays, MirrorData note, Func<StrayReplica, long> from)
    {
        List<StrayReplica> restored = [];
        foreach (StrayReplica stray in strays.Where(static stray => stray.Failure is null))
        {
            LedPartition? leader = null;
            StrayComparison comparison = new(offset => stray.Name.Partition >= note.PartitionCount ? default
                : cluster.Admin.Retry("fetch", () => ReadRestored(ref leader, note, stray.Name.Partition, offset)));
            if (comparison.FindMissing(stray, from(stray), (log, offset) => calls.Fetch(log, offset, StrayCalls.FetchBytes)) is { } missing)
            {
                report.Problem(
                    $"{stray.Location} stays, because {note.Name} lacks what it has at offset {missing}. {StrayRestore.WayOut(stray)}");
            }
            else
            {
                restored.Add(stray);
            }
        }

        return [.. restored];
    }

    private ReadOnlyMemory<byte> ReadRestored(ref LedPartition? known, MirrorData note, int index, long offset)
    {
        report.Pause(0);
        LedPartition? leader = known ?? cluster.FindLeaders([note.Name]).GetValueOrDefault(new(note.Name, index));
        known = null;
        if (leader?.TopicId != note.TopicId) throw new IOException($"{note.Name}-{index} has no leader, or no longer exists.");
        FetchResponse.PartitionData data =
            cluster.Partitions.FetchAsync(new(leader, offset, StrayCalls.FetchBytes)).GetAwaiter().GetResult();
        if (data.ErrorCode is not (ErrorCode.None or ErrorCode.OffsetOutOfRange))
        {
            string problem = cluster.Explain(data.ErrorCode, null, $"READ on the topic {note.Name}");
            throw data.ErrorCode.IsRetriable() ? new IOException(problem) : new ToolFailure(problem);
        }

        known = leader;
        return data.Records.GetValueOrDefault();
    }

    /// <summary>An acknowledged record is only in the memory of the ISR, so every replica has to sync, also one that is behind.</summary>
    private void AwaitFlush(string name, Uuid topicId)
    {
        MetadataResponse.MetadataResponseTopic topic = cluster.Admin.Metadata("metadata", [name]).Topics[0];
        if (topic.TopicId != topicId) throw new ToolFailure($"{name} no longer exists.");
        HashSet<(int Broker, int Partition)> waiting =
            [.. from partition in topic.Partitions from broker in partition.ReplicaNodes select (broker, partition.PartitionIndex)];
        for (long deadlineMs = report.NowMs + cluster.Admin.Settings.ApiTimeoutMs; ; report.Pause(PauseMs))
        {
            Dictionary<TopicPartition, LedPartition> leaders = cluster.Admin.Retry("metadata", () => cluster.FindLeaders([name]));
            Dictionary<TopicPartition, ListedOffset> ends = cluster.ListOffsets(leaders.Values, OffsetListing.Latest);
            foreach (int broker in waiting.Select(static each => each.Broker).Distinct().ToArray())
            {
                var response = cluster.Needing(
                    "ALTER on the cluster",
                    () => cluster.Admin.CallBroker(
                        "flushReplicas", broker, new FlushReplicasRequest { TopicId = topicId },
                        static each => (each.ErrorCode, each.ErrorMessage)));
                waiting.ExceptWith(
                    from flushed in response.Partitions
                    where ends.GetValueOrDefault(new(name, flushed.PartitionIndex)) is { Offset: >= 0 } end
                        && flushed.FlushedEndOffset >= end.Offset
                    select (broker, flushed.PartitionIndex));
            }

            if (waiting.Count == 0) return;
            if (report.NowMs < deadlineMs) continue;
            (int behind, int index) = waiting.Min();
            throw new ToolFailure($"Broker {behind} does not have all of {name}-{index} on its disk. Repeat this when it is in sync.");
        }
    }
}
