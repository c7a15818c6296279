using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides AlterPartitionReassignments (KIP-455, KIP-860).</summary>
internal static class ReassignmentCommand
{
    public static Decision<AlterPartitionReassignmentsResponse> Decide(
        ControllerContext context, AlterPartitionReassignmentsRequest request)
    {
        // A record is a difference from the image, so two for one partition would mix. The last entry that is accepted counts.
        OrderedDictionary<TopicIdPartition, PartitionChangeRecord?> changes = [];
        AlterPartitionReassignmentsResponse.ReassignableTopicResponse[] topics =
            request.Topics.ToArray(topic => new AlterPartitionReassignmentsResponse.ReassignableTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ToArray(partition =>
                {
                    CommandError? error = DecideOne(context, topic.Name, partition, request.AllowReplicationFactorChange, changes);
                    return new AlterPartitionReassignmentsResponse.ReassignablePartitionResponse
                    {
                        PartitionIndex = partition.PartitionIndex,
                        ErrorCode = error?.Code ?? ErrorCode.None,
                        ErrorMessage = error?.Message,
                    };
                }),
            });
        AlterPartitionReassignmentsResponse response = new()
        {
            AllowReplicationFactorChange = request.AllowReplicationFactorChange,
            ErrorMessage = null,
            Responses = topics,
        };
        List<IMessage> records = [.. changes.Values.OfType<IMessage>(), .. ManualPlacement.After(context, request, response)];
        return new Decision<AlterPartitionReassignmentsResponse>(records, response);
    }

    private static CommandError? DecideOne(
        ControllerContext context,
        string topicName,
        AlterPartitionReassignmentsRequest.ReassignablePartition request,
        bool allowsReplicationFactorChange,
        OrderedDictionary<TopicIdPartition, PartitionChangeRecord?> changes)
    {
        if (context.Image.Topic(topicName) is not { } topic)
        {
            return new CommandError(ErrorCode.UnknownTopicOrPartition, $"Unable to find a topic named {topicName}.");
        }

        if (topic.Partition(request.PartitionIndex) is not { } partition)
        {
            return new CommandError(ErrorCode.UnknownTopicOrPartition, $"Unable to find partition {topicName}:{request.PartitionIndex}.");
        }

        PartitionTransition transition = new(context, topic, request.PartitionIndex);
        CommandError? error = request.Replicas is { } target
            ? Change(context, partition, target, allowsReplicationFactorChange, transition)
            : Cancel(context, $"{topicName}:{request.PartitionIndex}", topicName, partition, transition);
        int current = partition.Replicas.Except(partition.RemovingReplicas).Count();
        if (error is null && request.Replicas?.Length is { } factor && factor != current)
        {
            error = CommandError.OfRule(context.Rules.CheckReplicationFactor(topicName, context.Principal, factor));
        }

        error ??= CommandError.OfRule(context.CheckNewReplicas(topicName, partition, request.Replicas ?? []));
        if (error is null) changes[new(topic.Id, request.PartitionIndex)] = transition.Build();
        return error;
    }

    // Replicas of an ongoing reassignment are treated like any others: those in the ISR stay until the new ones have joined it.
    private static CommandError? Change(
        ControllerContext context, PartitionImage partition, int[] target, bool allowsReplicationFactorChange,
        PartitionTransition transition)
    {
        if (ReplicaPlacement.CheckManual(context.Image, target, null) is { } problem) return problem;
        int count = partition.Replicas.Except(partition.RemovingReplicas).Count();
        if (!allowsReplicationFactorChange && target.Length != count)
        {
            return new CommandError(
                ErrorCode.InvalidReplicationFactor, $"The replication factor is changed from {count} to {target.Length}");
        }

        int[] removing = [.. partition.Replicas.Except(target).Order()];
        transition.TargetReplicas = [.. target, .. removing];
        transition.TargetRemoving = removing;

        // The tool changes a throttle by submitting the same plan again, which must not pass for one that is complete.
        transition.TargetAdding = [.. target.Except(partition.Replicas.Except(partition.AddingReplicas)).Order()];
        return null;
    }

    private static CommandError? Cancel(
        ControllerContext context, string name, string topicName, PartitionImage partition, PartitionTransition transition)
    {
        if (!partition.IsReassigning) return new CommandError(ErrorCode.NoReassignmentInProgress, null);
        int[] isr = [.. partition.Isr.Except(partition.AddingReplicas)];
        if (isr.Length == 0)
        {
            // Only the replicas that the cancellation would remove are in sync.
            if (!context.AllowsUncleanElection(topicName))
            {
                return new CommandError(
                    ErrorCode.InvalidReplicaAssignment,
                    $"Unable to revert partition assignment for {name} because it would require an unclean leader election.");
            }

            transition.Election = ElectionKind.Unclean;
        }

        transition.TargetReplicas = [.. partition.Replicas.Except(partition.AddingReplicas)];
        transition.TargetIsr = isr;
        transition.TargetRemoving = transition.TargetAdding = [];
        return null;
    }
}
