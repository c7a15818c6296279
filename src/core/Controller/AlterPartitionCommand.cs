using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides AlterPartition: a leader's request to change the ISR (KIP-497, KIP-704, KIP-841, KIP-903).</summary>
internal static class AlterPartitionCommand
{
    public static Decision<AlterPartitionResponse> Decide(ControllerContext context, AlterPartitionRequest request)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? leader) || leader.Epoch != request.BrokerEpoch)
        {
            return Decision<AlterPartitionResponse>.WithoutRecords(new AlterPartitionResponse { ErrorCode = ErrorCode.StaleBrokerEpoch });
        }

        var records = new List<IMessage>();
        AlterPartitionResponse.TopicData[] topics = request.Topics.ToArray(topic => new AlterPartitionResponse.TopicData
        {
            TopicId = topic.TopicId,
            Partitions =
                topic.Partitions.ToArray(partition =>
                    DecideOne(context, request.BrokerId, context.Image.Topic(topic.TopicId), partition, records)),
        });
        return new Decision<AlterPartitionResponse>(records, new AlterPartitionResponse { Topics = topics }) { IsAtomic = false };
    }

    private static AlterPartitionResponse.PartitionData DecideOne(
        ControllerContext context, int brokerId, TopicImage? topic, AlterPartitionRequest.PartitionData proposal, List<IMessage> records)
    {
        if (topic is null) return Refuse(proposal, ErrorCode.UnknownTopicId);
        if (topic.Partition(proposal.PartitionIndex) is not { } partition) return Refuse(proposal, ErrorCode.UnknownTopicOrPartition);
        (int Id, long Epoch)[] members = proposal.NewIsrWithEpochs.Length > 0
            ? [.. proposal.NewIsrWithEpochs.Select(static broker => (broker.BrokerId, broker.BrokerEpoch))]
            : [.. proposal.NewIsr.Select(static id => (id, -1L))];
        if (Check(context.Image, brokerId, partition, proposal, members) is { } code)
        {
            // The leader stops waiting for a refused replica. An earlier attempt of the request may still arrive after that broker is
            // unfenced, so a new partition epoch makes the refusal final. Other leaders may expect their epoch to stay, as in Kafka.
            if (code == ErrorCode.IneligibleReplica && context.Image.Brokers[brokerId].IsOwn()
                && members.Any(member => context.Image.Brokers.GetValueOrDefault(member.Id) is { IsFenced: true }))
            {
                records.Add(new PartitionChangeRecord { TopicId = topic.Id, PartitionId = proposal.PartitionIndex });
            }

            return Refuse(proposal, code);
        }

        PartitionChangeRecord? record = new PartitionTransition(context, topic, proposal.PartitionIndex)
        {
            TargetIsr = members.ToArray(static member => member.Id),
            TargetRecoveryState = proposal.LeaderRecoveryState,
            Election = context.ElectionOf(topic.Name),
        }.Build();
        PartitionImage after = partition;
        if (record is not null)
        {
            records.Add(record);
            after = PartitionChanges.Apply(partition, record);

            // Completing a reassignment may remove the leader: the change is made, but this broker no longer leads the partition.
            if (after.Leader != brokerId) return Refuse(proposal, ErrorCode.NewLeaderElected);
        }

        return new AlterPartitionResponse.PartitionData
        {
            PartitionIndex = proposal.PartitionIndex,
            LeaderId = after.Leader,
            LeaderEpoch = after.LeaderEpoch,
            Isr = after.Isr,
            LeaderRecoveryState = after.LeaderRecoveryState,
            PartitionEpoch = after.PartitionEpoch,
        };
    }

    private static ErrorCode? Check(
        MetadataImage image, int brokerId, PartitionImage partition, AlterPartitionRequest.PartitionData proposal,
        (int Id, long Epoch)[] members)
    {
        if (proposal.LeaderEpoch > partition.LeaderEpoch || proposal.PartitionEpoch > partition.PartitionEpoch)
        {
            return ErrorCode.NotController;
        }

        if (proposal.LeaderEpoch < partition.LeaderEpoch) return ErrorCode.FencedLeaderEpoch;
        if (brokerId != partition.Leader) return ErrorCode.InvalidRequest;
        if (proposal.PartitionEpoch < partition.PartitionEpoch) return ErrorCode.InvalidUpdateVersion;
        if (members.Select(static member => member.Id).Distinct().Count() != members.Length ||
            members.Any(member => !partition.Replicas.Contains(member.Id)) || members.All(member => member.Id != brokerId))
        {
            return ErrorCode.InvalidRequest;
        }

        if (proposal.LeaderRecoveryState == 1 && (members.Length > 1 || partition.LeaderRecoveryState == 0))
        {
            return ErrorCode.InvalidRequest;
        }

        foreach ((int id, long epoch) in members)
        {
            if (!image.IsActive(id) || (epoch != -1 && image.Brokers[id].Epoch != epoch)) return ErrorCode.IneligibleReplica;
            if (!partition.Isr.Contains(id) && IsInFailedDirectory(image, partition, id)) return ErrorCode.IneligibleReplica;
        }

        return null;
    }

    // A fetch that was sent before the failure still looks caught up, and producers would wait for this replica until it lags.
    private static bool IsInFailedDirectory(MetadataImage image, PartitionImage partition, int id) =>
        partition.Directories.ElementAtOrDefault(Array.IndexOf(partition.Replicas, id)) is { IsReserved: false } directory
        && !image.HasDirectory(id, directory);

    private static AlterPartitionResponse.PartitionData Refuse(AlterPartitionRequest.PartitionData proposal, ErrorCode code) =>
        new() { PartitionIndex = proposal.PartitionIndex, ErrorCode = code };
}
