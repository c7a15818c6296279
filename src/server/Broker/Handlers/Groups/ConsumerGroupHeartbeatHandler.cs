using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// ConsumerGroupHeartbeat (68), v0-v1 (KIP-848): a member of a consumer group joins, renews its session, changes its subscription,
/// acknowledges an assignment or leaves. The response may carry its assignment. v1 adds regular expressions and client-generated member ids
/// (KIP-1082). UNSUPPORTED_VERSION while the protocol is disabled.
/// </summary>
public sealed class ConsumerGroupHeartbeatHandler(
    CoordinatorRuntime<GroupShard> groups, ClusterView cluster, TimeProvider time, ILogger logger)
    : IRequestHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>
{
    private readonly RepeatedFailures _refusals = new(time);

    /// <summary>Requires READ on the group and DESCRIBE on every topic subscribed by name; one denied topic fails the request.</summary>
    public AuthorizationResult<ConsumerGroupHeartbeatResponse> Authorize(RequestContext context, ConsumerGroupHeartbeatRequest request)
    {
        if (!ConsumerGroupProtocol.IsOn(cluster)) return default;
        ErrorCode code = GroupAuthorization.MemberError(context, request.GroupId, request.SubscribedTopicNames ?? []);
        return code == ErrorCode.None ? default : new ConsumerGroupHeartbeatResponse { ErrorCode = code };
    }

    public async ValueTask<ConsumerGroupHeartbeatResponse> HandleAsync(
        RequestContext context, ConsumerGroupHeartbeatRequest request, CancellationToken token)
    {
        if (!ConsumerGroupProtocol.IsOn(cluster)) return new() { ErrorCode = ErrorCode.UnsupportedVersion };

        GroupClient client = context.Client();
        ShardResult<ConsumerGroupHeartbeatResponse> response = await groups.ExecuteAsync<ConsumerGroupHeartbeatResponse>(
            request.GroupId, (shard, step, reply) => shard.ConsumerGroupHeartbeat(step, client, request, reply)).WithoutHostPool();

        // librdkafka retries this error without telling its application.
        if (request.MemberEpoch == 0 && response.Response is { ErrorCode: ErrorCode.GroupIdNotFound, ErrorMessage: { } reason }
            && _refusals.ShouldLog(request.GroupId, reason: ""))
        {
            BrokerLog.JoinRefused(logger, reason);
        }

        return response.Response ?? new() { ErrorCode = response.Error };
    }
}
