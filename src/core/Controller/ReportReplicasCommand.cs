using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Decides ReportReplicas, in which a broker says what only it can know: the conditions of its log directories, which of its leaders are
/// damaged, where its logs of leaderless partitions end, and which numbers they have used. The controller notes the conditions and elects
/// leaders; no replica leaves an ISR by this request.
/// </summary>
internal static class ReportReplicasCommand
{
    public static Decision<ReportReplicasResponse> Decide(ControllerContext context, ReportReplicasRequest request, long nowMs)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? broker) || broker.Epoch != request.BrokerEpoch)
        {
            return Decision<ReportReplicasResponse>.WithoutRecords(new ReportReplicasResponse { ErrorCode = ErrorCode.StaleBrokerEpoch });
        }

        context.MissedTombstones[broker.Id] =
            (broker.Epoch, [.. request.MissedTombstones.Select(static each => new TopicIdPartition(each.TopicId, each.PartitionIndex))]);
        List<IMessage> records = [.. EpochsAndProducerIds.RaisePastReported(context, request)];
        if (records.Count > 0) context = After(context, records);
        string name = DiskNotes.NameOf(broker.Id);
        string? note = NoteOf(context.Image, broker, request)?.ToString();
        if (note != OwnNotes.Of(context.Image).GetValueOrDefault(name))
        {
            records.Add(OwnNotes.Record(name, note));
            context = After(context, records[^1..]);
        }

        if (context.Image.ConditionOf(broker.Id).IsFaulty())
        {
            records.AddRange(LeadershipChanges.HandOverFromFaultyDirectories(context, broker.Id));
        }

        records.AddRange(HandOverDamaged(context, request));
        records.AddRange(ElectByLogs(context, broker, request, nowMs));
        return new Decision<ReportReplicasResponse>(records, new ReportReplicasResponse()) { IsAtomic = false };
    }

    private static DiskNote? NoteOf(MetadataImage image, BrokerImage broker, ReportReplicasRequest request)
    {
        Dictionary<Uuid, DirectoryCondition> directories = [];
        foreach (ReportReplicasRequest.DirectoryData directory in request.Directories)
        {
            var condition = (DirectoryCondition)directory.Condition;
            bool isRegistered = broker.LogDirs.IsEmpty || broker.LogDirs.Contains(directory.Id);
            if (isRegistered && condition is > DirectoryCondition.Healthy and <= DirectoryCondition.Stalled)
            {
                directories[directory.Id] = condition;
            }
        }

        if (directories.Count == 0) return null;
        DiskNote note = new(broker.Epoch, image.Offset + 1, directories);
        if (image.DiskNoteOf(broker.Id) is not { } before) return note;
        bool isRelapse = before.Worst.IsWriting() && !note.Worst.IsWriting();
        return isRelapse ? note : note with { Offset = before.Offset };
    }

    private static ControllerContext After(ControllerContext context, List<IMessage> records)
    {
        MetadataDelta delta = new(context.Image);
        records.ForEach(delta.Apply);
        return context with { Image = delta.ToImage(context.Image.Offset, context.Image.Epoch) };
    }

    private static IEnumerable<IMessage> HandOverDamaged(ControllerContext context, ReportReplicasRequest request)
    {
        var damaged = request.DamagedLeaders.Select(static each => new TopicIdPartition(each.TopicId, each.PartitionIndex)).ToHashSet();
        foreach (TopicIdPartition id in damaged.Union(context.MissedTombstones[request.BrokerId].Replicas))
        {
            if (context.Image.Topic(id.TopicId) is not { } topic || topic.Partition(id.Partition) is not { } partition
                || partition.Leader != request.BrokerId || context.Image.ConditionOf(partition.Leader, partition).IsFaulty())
            {
                continue;
            }

            PartitionTransition transition = new(context, topic, id.Partition) { IsLeaderDamaged = damaged.Contains(id) };
            if (transition.Build() is { Leader: >= 0 } record) yield return record;
        }
    }

    private static List<IMessage> ElectByLogs(ControllerContext context, BrokerImage broker, ReportReplicasRequest request, long nowMs)
    {
        List<IMessage> records = [];
        context.Logs.ForgetOutdated(context.Image);
        foreach (ReportReplicasRequest.LogData log in request.LeaderlessLogs)
        {
            if (context.Image.Topic(log.TopicId) is not { } topic
                || topic.Partition(log.PartitionIndex) is not { Leader: PartitionImage.NoLeader } partition
                || partition.LeaderEpoch != log.LeaderEpoch || !partition.Replicas.Contains(broker.Id))
            {
                continue;
            }

            context.Logs.Add(context.Image, partition, broker, log, nowMs);
            PartitionTransition transition = new(context, topic, log.PartitionIndex)
            {
                Election = context.ElectionOf(topic.Name),
                UncleanShutdownBroker = log.IsIncomplete ? broker.Id : -1,
            };
            if (transition.Build() is { } record) records.Add(record);
        }

        return records;
    }
}
