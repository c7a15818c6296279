using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DescribeShareGroupOffsetsRequest;
using static KafkaCompatBroker.Protocol.Messages.DescribeShareGroupOffsetsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// DescribeShareGroupOffsets (90), v0-v1 (KIP-932): the start offsets of share groups, read from their share coordinators. Null topics mean
/// all partitions that have state. An unknown group or topic has no offsets and is not an error. v1 adds the lag (KIP-1226).
/// </summary>
public sealed class DescribeShareGroupOffsetsHandler(
    CoordinatorRuntime<GroupShard> groups, ClusterView cluster, ShareStates states, EndOffsets endOffsets)
    : IRequestHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;
    private const int Unknown = -1;
    private const short FirstVersionWithLag = 1;

    public AuthorizationResult<DescribeShareGroupOffsetsResponse> Authorize(
        RequestContext context, DescribeShareGroupOffsetsRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        (request.Groups, DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup[] refused) = Split(
            request.Groups, group => context.MayGroup(AclOperation.Describe, group.GroupId));
        DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup[] requested = request.Groups;
        var hidden = new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic[requested.Length][];
        for (int at = 0; at < requested.Length; at++)
        {
            hidden[at] = [];
            if (requested[at].Topics is { } topics)
            {
                (requested[at].Topics, hidden[at]) = Split(topics, topic => context.MayTopic(AclOperation.Describe, topic.TopicName));
            }
        }

        return new Action<DescribeShareGroupOffsetsResponse>(response =>
        {
            for (int at = 0; at < response.Groups.Length; at++)
            {
                DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group = response.Groups[at];
                if (group.ErrorCode != ErrorCode.None) continue;
                group.Topics = requested[at].Topics is null
                    ? [.. group.Topics.Where(topic => context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, topic.TopicName))]
                    : [.. group.Topics, .. hidden[at].ToArray(Refuse)];
            }

            response.Groups =
            [
                .. response.Groups,
                .. refused.ToArray(static group => new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup
                {
                    GroupId = group.GroupId,
                    ErrorCode = GroupRefused,
                }),
            ];
        });
    }

    public async ValueTask<DescribeShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, DescribeShareGroupOffsetsRequest request, CancellationToken token) =>
        new()
        {
            Groups = await context.CollectAsync(
                request.Groups, group => DescribeAsync(group, context.ApiVersion >= FirstVersionWithLag),
                static (group, version) => group.SizeOf(version)).WithoutHostPool(),
        };

    private async Task<DescribeShareGroupOffsetsResponseGroup> DescribeAsync(
        DescribeShareGroupOffsetsRequestGroup requested, bool includesLag)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return Refuse(requested.GroupId, ErrorCode.UnsupportedVersion);

        ShardResult<SharePartitions> response = await groups.ExecuteAsync<SharePartitions>(
            requested.GroupId, (shard, step, reply) => shard.SharePartitions(step, requested.GroupId, reply)).WithoutHostPool();
        if (response.Response is not { } initialized) return Refuse(requested.GroupId, response.Error);

        MetadataImage image = cluster.Image;
        IEnumerable<(string Name, Uuid Id, IEnumerable<int> Partitions)> topics = requested.Topics is { } named
            ? named.Select(topic => (topic.TopicName, image.Topic(topic.TopicName)?.Id ?? Uuid.Zero, (IEnumerable<int>)topic.Partitions))
            : initialized.Partitions.GroupBy(static partition => partition.Topic)
                .Where(topic => image.Topic(topic.Key) is not null)
                .Select(topic => (image.Topic(topic.Key)!.Name, topic.Key, topic.Select(static partition => partition.Partition)));
        return new()
        {
            GroupId = requested.GroupId,
            Topics = await Task.WhenAll(topics.ToArray(async topic => new DescribeShareGroupOffsetsResponseTopic
            {
                TopicName = topic.Name,
                TopicId = topic.Id,
                Partitions = await Task.WhenAll(topic.Partitions.ToArray(partition =>
                    DescribeAsync(
                        new SharePartitionKey(requested.GroupId, topic.Id, partition), new TopicPartition(topic.Name, partition),
                        includesLag)))
                            .WithoutHostPool(),
            })).WithoutHostPool(),
        };
    }

    private async Task<DescribeShareGroupOffsetsResponsePartition> DescribeAsync(
        SharePartitionKey key, TopicPartition name, bool includesLag)
    {
        ShareStateResult response = key.TopicId == Uuid.Zero
            ? new ShareStateResult(ErrorCode.None, ShareState.None)
            : await states.ReadAsync(key).WithoutHostPool();
        DescribeShareGroupOffsetsResponsePartition described = new()
        {
            PartitionIndex = key.Partition,
            StartOffset = response.Error == ErrorCode.None ? response.State.StartOffset : Unknown,
            LeaderEpoch = response.State.LeaderEpoch,
            Lag = Unknown,
            ErrorCode = response.Error,
            ErrorMessage = response.Error == ErrorCode.None ? null : response.Error.Text(),
        };
        if (includesLag && described.StartOffset >= 0 && response.State.DeliveryCompleteCount >= 0
            && await endOffsets.FindAsync(name).WithoutHostPool() is { } endOffset)
        {
            described.Lag = Math.Max(0, endOffset - described.StartOffset - response.State.DeliveryCompleteCount);
        }

        return described;
    }

    private static DescribeShareGroupOffsetsResponseGroup Refuse(string groupId, ErrorCode error) =>
        new() { GroupId = groupId, ErrorCode = error, ErrorMessage = error.Text() };

    private static DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic Refuse(
        DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic topic) => new()
        {
            TopicName = topic.TopicName,
            Partitions = topic.Partitions.ToArray(static index =>
                new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition
                {
                    PartitionIndex = index,
                    StartOffset = -1,
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                }),
        };
}
