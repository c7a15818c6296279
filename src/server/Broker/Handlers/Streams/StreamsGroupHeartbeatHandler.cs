using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>
/// StreamsGroupHeartbeat (88), v0-v1 (KIP-1071): a member of a streams group joins with its topology, renews its session, reports its tasks
/// or leaves. The response may carry its assigned tasks. The application's internal topics are created automatically. v1 reports how far
/// tasks must be restored (KIP-1331). UNSUPPORTED_VERSION while the protocol is disabled.
/// </summary>
public sealed class StreamsGroupHeartbeatHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster, TopicCreation creation)
    : IRequestHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>
{
    private const int ReportedErrorsMax = 3;

    /// <summary>Requires READ on the group and DESCRIBE on every topic of the topology; one denied topic fails the request.</summary>
    public AuthorizationResult<StreamsGroupHeartbeatResponse> Authorize(RequestContext context, StreamsGroupHeartbeatRequest request)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return default;
        string[] topics = StreamsGroupProtocol.Topics(request);
        // Prohibited topics get STREAMS_INVALID_TOPOLOGY regardless of the topic ACLs.
        ErrorCode code = GroupAuthorization.MemberError(
            context, request.GroupId, StreamsGroupProtocol.Refuse(topics) is null ? topics : []);
        return code == ErrorCode.None ? default : new StreamsGroupHeartbeatResponse { ErrorCode = code };
    }

    public async ValueTask<StreamsGroupHeartbeatResponse> HandleAsync(
        RequestContext context, StreamsGroupHeartbeatRequest request, CancellationToken token)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return new() { ErrorCode = ErrorCode.UnsupportedVersion };
        if (StreamsGroupProtocol.Refuse(StreamsGroupProtocol.Topics(request)) is { } refused) return refused;

        GroupClient client = context.Client();
        ShardResult<StreamsHeartbeatResult> response = await groups.ExecuteAsync<StreamsHeartbeatResult>(
            request.GroupId, (shard, step, reply) => shard.StreamsGroupHeartbeat(step, client, request, reply)).WithoutHostPool();
        if (response.Response is not { } given) return new() { ErrorCode = response.Error };
        if (given.MissingTopics.Count > 0) Create(context, given);
        return given.Response;
    }

    /// <summary>
    /// Starts creating the missing internal topics if the member is authorized. A later response shows that they exist, or why not.
    /// </summary>
    private void Create(RequestContext context, StreamsHeartbeatResult response)
    {
        string[] names = response.MissingTopics.ToArray(static topic => topic.Name);
        string[] forbidden = context.MayQuietly(AclOperation.Create, AclResourceType.Cluster) ? []
            : [.. names.Where(name => !context.MayTopic(AclOperation.Create, name))];
        string? problem;
        if (forbidden.Length > 0)
        {
            problem = $"Unauthorized to CREATE on topics {string.Join(", ", forbidden)}";
        }
        else
        {
            creation.Begin(response.MissingTopics, context);
            problem = Refusals(names);
        }

        if (problem is null) return;
        StreamsGroupHeartbeatResponse.StatusData status = response.Response.Status!
            .First(static status => status.StatusCode == (sbyte)StreamsStatus.MissingInternalTopics);
        status.StatusDetail += $"; {problem}.";
    }

    private string? Refusals(string[] names)
    {
        string[] refusals = names.Select(name => (Name: name, Refusal: creation.LastErrorOf(name)))
            .Where(static topic => topic.Refusal is not null).ToArray(static topic => $"{topic.Name} ({topic.Refusal})");
        string more = refusals.Length > ReportedErrorsMax ? $" and {refusals.Length - ReportedErrorsMax} more" : "";
        return refusals.Length == 0 ? null : $"Creation failed: {string.Join(", ", refusals.Take(ReportedErrorsMax))}{more}";
    }
}
