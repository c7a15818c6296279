using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using static KafkaCompatBroker.Protocol.Messages.AssignReplicasToDirsRequest;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides AssignReplicasToDirs: a broker reports which log directory holds each of its replicas (KIP-858).</summary>
internal static class AssignReplicasCommand
{
    public static Decision<AssignReplicasToDirsResponse> Decide(ControllerContext context, AssignReplicasToDirsRequest request)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? broker) || broker.Epoch != request.BrokerEpoch)
        {
            return Decision<AssignReplicasToDirsResponse>.WithoutRecords(
                new AssignReplicasToDirsResponse { ErrorCode = ErrorCode.StaleBrokerEpoch });
        }

        if (!RecordVersions.KeepsDirectories(context.Image.MetadataVersion))
        {
            return Decision<AssignReplicasToDirsResponse>.WithoutRecords(
                new AssignReplicasToDirsResponse { ErrorCode = ErrorCode.UnsupportedVersion });
        }

        var records = new List<IMessage>();
        AssignReplicasToDirsResponse.DirectoryData[] directories =
            request.Directories.ToArray(directory => new AssignReplicasToDirsResponse.DirectoryData
            {
                Id = directory.Id,
                Topics = directory.Topics.ToArray(topic => AssignTopic(context, broker, directory.Id, topic, records)),
            });
        return new Decision<AssignReplicasToDirsResponse>(
            records, new AssignReplicasToDirsResponse { Directories = directories })
        { IsAtomic = false };
    }

    private static AssignReplicasToDirsResponse.TopicData AssignTopic(
        ControllerContext context, BrokerImage broker, Uuid directory, TopicData request, List<IMessage> records) => new()
        {
            TopicId = request.TopicId,
            Partitions = request.Partitions.ToArray(partition => new AssignReplicasToDirsResponse.PartitionData
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = Assign(context, broker, directory, context.Image.Topic(request.TopicId), partition.PartitionIndex, records),
            }),
        };

    private static ErrorCode Assign(
        ControllerContext context, BrokerImage broker, Uuid directory, TopicImage? topic, int index, List<IMessage> records)
    {
        if (topic is null) return ErrorCode.UnknownTopicId;
        if (topic.Partition(index) is not { } partition) return ErrorCode.UnknownTopicOrPartition;
        int at = Array.IndexOf(partition.Replicas, broker.Id);
        if (at < 0) return ErrorCode.NotLeaderOrFollower;

        if (directory == Uuid.LostDirectory && !MayWithdraw(context, topic, partition, broker))
        {
            return ErrorCode.EligibleLeadersNotAvailable;
        }

        if (partition.Directories[at] != directory)
        {
            Uuid[] directories = [.. partition.Directories];
            directories[at] = directory;

            // A replica that had lost its directory can become leader again in its new directory, but it may have begun empty there.
            bool isReplaced = !partition.Directories[at].IsReserved && !context.Image.HasDirectory(broker.Id, partition.Directories[at]);
            PartitionChangeRecord record = new PartitionTransition(context, topic, index, partition with { Directories = directories })
            {
                UncleanShutdownBroker = isReplaced ? broker.Id : -1,
            }.Build() ?? new PartitionChangeRecord { PartitionId = index, TopicId = topic.Id };
            record.Directories = directories;
            records.Add(record);
        }

        // The replica moved into a directory that has failed in the meantime.
        if (!context.Image.HasDirectory(broker.Id, directory) && LeadershipChanges.Leave(context, topic, index, broker.Id) is { } leave)
        {
            records.Add(leave);
        }

        return ErrorCode.None;
    }

    // Our brokers send LOST for a replica that still has its records, and several of them may do so at once.
    private static bool MayWithdraw(ControllerContext context, TopicImage topic, PartitionImage partition, BrokerImage broker)
    {
        if (!broker.IsOwn()) return partition.Isr is not [var last] || last != broker.Id;

        // A broker whose storage has stalled too may not know it yet. But it then cannot have stored and read the note on this one.
        long? notedAt = context.Image.DiskNoteOf(broker.Id)?.Offset;
        int others = EarlyLeave.WritingOthers(context.Image, partition, broker.Id)
            .Count(other => notedAt is not { } offset || context.Sessions.HasRead(other, offset));
        return others >= EarlyLeave.OthersRequired(context.MinInSyncReplicas(topic.Name, partition.Replicas.Length));
    }
}
