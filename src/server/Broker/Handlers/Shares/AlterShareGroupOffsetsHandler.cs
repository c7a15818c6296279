using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.AlterShareGroupOffsetsRequest;
using static KafkaCompatBroker.Protocol.Messages.AlterShareGroupOffsetsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// AlterShareGroupOffsets (91), v0 (KIP-932): sets the start offsets of an empty share group, and creates the group if it does not exist.
/// NON_EMPTY_GROUP, GROUP_ID_NOT_FOUND for a group of another type, UNKNOWN_TOPIC_OR_PARTITION per partition.
/// </summary>
public sealed class AlterShareGroupOffsetsHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster, ShareStates states)
    : IRequestHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;

    public AuthorizationResult<AlterShareGroupOffsetsResponse> Authorize(RequestContext context, AlterShareGroupOffsetsRequest request)
    {
        if (!context.MayGroup(AclOperation.Read, request.GroupId))
        {
            return new AlterShareGroupOffsetsResponse { ErrorCode = GroupRefused, ErrorMessage = GroupRefused.Text() };
        }

        (request.Topics, AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.TopicName));
        if (refused.Length == 0) return default;
        return new Action<AlterShareGroupOffsetsResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.ToArray(topic => new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic
            {
                // No id, which would tell that the topic exists.
                TopicName = topic.TopicName,
                Partitions = topic.Partitions.ToArray(static partition =>
                    new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition
                    {
                        PartitionIndex = partition.PartitionIndex,
                        ErrorCode = ErrorCode.TopicAuthorizationFailed,
                        ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                    }),
            }),
        ]);
    }

    public async ValueTask<AlterShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, AlterShareGroupOffsetsRequest request, CancellationToken token)
    {
        if (ShareGroupProtocol.Check(cluster, request.GroupId) is var invalid && invalid != ErrorCode.None)
        {
            return new() { ErrorCode = invalid, ErrorMessage = invalid.Text() };
        }

        MetadataImage image = cluster.Image;
        Dictionary<(Uuid Topic, int Partition), long> startOffsets = [];
        foreach (AlterShareGroupOffsetsRequestTopic topic in request.Topics)
        {
            foreach (AlterShareGroupOffsetsRequestPartition partition in topic.Partitions)
            {
                if (image.Topic(topic.TopicName) is { } known && known.Partition(partition.PartitionIndex) is not null)
                {
                    startOffsets[(known.Id, partition.PartitionIndex)] = partition.StartOffset;
                }
            }
        }

        ShardResult<SharePartitions> response = await groups.ExecuteAsync<SharePartitions>(
            request.GroupId,
            (shard, step, reply) => shard.BeginShareAlteration(step, context.Client(), request.GroupId, [.. startOffsets.Keys], reply))
                .WithoutHostPool();
        if (response.Response is not { Error: ErrorCode.None } begun)
        {
            return new() { ErrorCode = response.RefusedWith(), ErrorMessage = response.Message() };
        }

        Dictionary<(Uuid Topic, int Partition), ErrorCode> altered = await AlterAsync(request.GroupId, begun.StateEpoch, startOffsets)
            .WithoutHostPool();
        return new()
        {
            Responses = request.Topics.ToArray(topic => new AlterShareGroupOffsetsResponseTopic
            {
                TopicName = topic.TopicName,
                TopicId = image.Topic(topic.TopicName)?.Id ?? Uuid.Zero,
                Partitions = topic.Partitions.ToArray(partition => Of(partition.PartitionIndex, altered.GetValueOrDefault(
                    (image.Topic(topic.TopicName)?.Id ?? Uuid.Zero, partition.PartitionIndex), ErrorCode.UnknownTopicOrPartition))),
            }),
        };
    }

    private static AlterShareGroupOffsetsResponsePartition Of(int partition, ErrorCode error) => new()
    {
        PartitionIndex = partition,
        ErrorCode = error,
        ErrorMessage = error == ErrorCode.None ? null : error.Text(),
    };

    private async Task<Dictionary<(Uuid Topic, int Partition), ErrorCode>> AlterAsync(
        string groupId, int stateEpoch, Dictionary<(Uuid Topic, int Partition), long> startOffsets)
    {
        KeyValuePair<(Uuid Topic, int Partition), ErrorCode>[] results = await Task.WhenAll(
            startOffsets.ToArray(async item => KeyValuePair.Create(
            item.Key,
            await states.InitializeAsync(new(groupId, item.Key.Topic, item.Key.Partition), stateEpoch, item.Value).WithoutHostPool())))
                .WithoutHostPool();
        (Uuid Topic, int Partition)[] done =
            results.Where(static item => item.Value == ErrorCode.None).ToArray(static item => item.Key);
        await groups.ExecuteAsync<InitializeShareState>(groupId, (shard, step, reply) =>
            shard.ShareStateInitialized(step, new InitializeShareState(groupId, stateEpoch, done), done, reply)).WithoutHostPool();
        return new(results);
    }
}
