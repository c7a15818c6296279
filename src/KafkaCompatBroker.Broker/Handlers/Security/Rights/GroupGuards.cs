using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Handlers.Shares;
using KafkaCompatBroker.Broker.Handlers.Streams;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to groups and their members. Topics of members are checked where the request names them.</summary>
internal sealed class GroupGuards(ClusterView cluster)
{
    private const short FirstVersionWithNullProtocol = 7;
    private const short FirstVersionWithProtocol = 5;
    private const short FirstVersionWithManyKeys = 4;
    private const short FirstVersionWithShareKeys = 6;
    private const sbyte GroupKey = 0;
    private const sbyte TransactionKey = 1;
    private const sbyte ShareKey = 2;

    public static Passage<FindCoordinatorResponse> FindCoordinator(RequestContext context, FindCoordinatorRequest request)
    {
        bool isOne = context.ApiVersion < FirstVersionWithManyKeys;
        string[] keys = isOne ? [request.Key] : request.CoordinatorKeys;
        if (request.KeyType == ShareKey && context.ApiVersion >= FirstVersionWithShareKeys)
        {
            return context.MayCluster(AclOperation.ClusterAction) ? default : Answer(
                [.. keys.Select(static key => Refuse(key, ErrorCode.ClusterAuthorizationFailed, RefusalText))], isOne);
        }

        if (request.KeyType is not (GroupKey or TransactionKey)) return default;
        bool isGroup = request.KeyType == GroupKey;
        (string[] allowed, string[] refused) = Part(keys, key =>
            isGroup ? context.MayGroup(AclOperation.Describe, key) : context.MayTransact(AclOperation.Describe, key));
        if (refused.Length == 0) return default;
        ErrorCode code = isGroup ? ErrorCode.GroupAuthorizationFailed : ErrorCode.TransactionalIdAuthorizationFailed;
        FindCoordinatorResponse.Coordinator[] refusals = [.. refused.Select(key => Refuse(key, code, isOne ? code.Text() : ""))];
        if (allowed.Length == 0) return Answer(refusals, isOne);
        request.CoordinatorKeys = allowed;
        return new Action<FindCoordinatorResponse>(response => response.Coordinators = [.. response.Coordinators, .. refusals]);
    }

    public static Passage<JoinGroupResponse> JoinGroup(RequestContext context, JoinGroupRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId) ? default : new JoinGroupResponse
        {
            ErrorCode = ErrorCode.GroupAuthorizationFailed,
            ProtocolName = context.ApiVersion < FirstVersionWithNullProtocol ? "" : null,
        };

    public static Passage<SyncGroupResponse> SyncGroup(RequestContext context, SyncGroupRequest request)
    {
        // Such a request is refused before anybody asks for rights.
        bool isIncomplete = context.ApiVersion >= FirstVersionWithProtocol
            && (request.ProtocolType is null || request.ProtocolName is null);
        return isIncomplete || context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new SyncGroupResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };
    }

    public static Passage<HeartbeatResponse> Heartbeat(RequestContext context, HeartbeatRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new HeartbeatResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    public static Passage<LeaveGroupResponse> LeaveGroup(RequestContext context, LeaveGroupRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new LeaveGroupResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    /// <summary>DESCRIBE on the cluster shows every group, else only those with DESCRIBE are shown.</summary>
    public static Passage<ListGroupsResponse> ListGroups(RequestContext context, ListGroupsRequest request) =>
        context.MayQuietly(AclOperation.Describe, AclResourceType.Cluster) ? default : new Action<ListGroupsResponse>(
            response => response.Groups =
                [.. response.Groups.Where(group => context.MayQuietly(AclOperation.Describe, AclResourceType.Group, group.GroupId))]);

    public static Passage<DeleteGroupsResponse> DeleteGroups(RequestContext context, DeleteGroupsRequest request)
    {
        (request.GroupsNames, string[] refused) = Part(request.GroupsNames, group => context.MayGroup(AclOperation.Delete, group));
        if (refused.Length == 0) return default;
        return new Action<DeleteGroupsResponse>(response => response.Results =
        [
            .. response.Results,
            .. refused.Distinct(StringComparer.Ordinal).Select(static group => new DeleteGroupsResponse.DeletableGroupResult
            {
                GroupId = group, ErrorCode = ErrorCode.GroupAuthorizationFailed,
            }),
        ]);
    }

    /// <summary>READ on the group and DESCRIBE on every topic that is subscribed by name; one refused topic refuses all.</summary>
    public Passage<ConsumerGroupHeartbeatResponse> ConsumerGroupHeartbeat(RequestContext context, ConsumerGroupHeartbeatRequest request)
    {
        if (!ConsumerGroupProtocol.IsOn(cluster)) return default;
        ErrorCode code = MemberError(context, request.GroupId, request.SubscribedTopicNames ?? []);
        return code == ErrorCode.None ? default : new ConsumerGroupHeartbeatResponse { ErrorCode = code };
    }

    public Passage<ShareGroupHeartbeatResponse> ShareGroupHeartbeat(RequestContext context, ShareGroupHeartbeatRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        ErrorCode code = MemberError(context, request.GroupId, request.SubscribedTopicNames ?? []);
        if (code == ErrorCode.TopicAuthorizationFailed && request.MemberId.Length == 0) code = ErrorCode.InvalidRequest;
        return code == ErrorCode.None ? default : new ShareGroupHeartbeatResponse { ErrorCode = code };
    }

    /// <summary>READ on the group and DESCRIBE on every topic of the topology; one refused topic refuses all.</summary>
    public Passage<StreamsGroupHeartbeatResponse> StreamsGroupHeartbeat(RequestContext context, StreamsGroupHeartbeatRequest request)
    {
        if (!StreamsGroupProtocol.IsOn(cluster)) return default;
        string[] topics = StreamsGroupProtocol.Topics(request);
        // Topics that no application may have are refused for that, whoever asks.
        ErrorCode code = MemberError(context, request.GroupId, StreamsGroupProtocol.Refuse(topics) is null ? topics : []);
        return code == ErrorCode.None ? default : new StreamsGroupHeartbeatResponse { ErrorCode = code };
    }

    public static Passage<StreamsGroupTopologyDescriptionUpdateResponse> StreamsGroupTopologyDescriptionUpdate(
        RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new StreamsGroupTopologyDescriptionUpdateResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    private static ErrorCode MemberError(RequestContext context, string group, IEnumerable<string> topics) =>
        !context.MayGroup(AclOperation.Read, group) ? ErrorCode.GroupAuthorizationFailed
        : !context.MayDescribeAll(topics) ? ErrorCode.TopicAuthorizationFailed
        : ErrorCode.None;

    private static FindCoordinatorResponse.Coordinator Refuse(string key, ErrorCode code, string text) =>
        new() { Key = key, NodeId = -1, Host = "", Port = -1, ErrorCode = code, ErrorMessage = text };

    private static FindCoordinatorResponse Answer(FindCoordinatorResponse.Coordinator[] refusals, bool isOne) => isOne
        ? new FindCoordinatorResponse
        {
            ErrorCode = refusals[0].ErrorCode,
            ErrorMessage = refusals[0].ErrorMessage,
            NodeId = -1,
            Host = "",
            Port = -1,
        }
        : new FindCoordinatorResponse { Coordinators = refusals };
}
