using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>The authorization checks shared by the heartbeat and describe requests of all group types.</summary>
internal static class GroupAuthorization
{
    private const string HiddenTopic = "The group has described topic(s) that the client is not authorized to describe.";

    /// <summary>A member needs READ on its group and DESCRIBE on every topic that it names.</summary>
    public static ErrorCode MemberError(RequestContext context, string group, IEnumerable<string> topics) =>
        !context.MayGroup(AclOperation.Read, group) ? ErrorCode.GroupAuthorizationFailed
        : !context.MayDescribeAll(topics) ? ErrorCode.TopicAuthorizationFailed
        : ErrorCode.None;

    /// <summary>The groups that the client may describe, and a function that adds the errors for the others to the response.</summary>
    public static (string[] Allowed, Func<TGroup[], TGroup[]> Complete) SplitDescribable<TGroup>(
        RequestContext context, string[] groupIds, Func<string, ErrorCode, string?, TGroup> refuse,
        Action<TGroup, Func<int, int>> correctOperations, Func<TGroup, (string Id, IEnumerable<string> Topics)> read)
    {
        (string[] allowed, string[] refused) = Split(groupIds, id => context.MayGroup(AclOperation.Describe, id));
        return (allowed, groups =>
            [.. refused.ToArray(id => refuse(id, ErrorCode.GroupAuthorizationFailed, null)), .. groups.ToArray(Show)]);

        TGroup Show(TGroup group)
        {
            (string id, IEnumerable<string> topics) = read(group);
            if (!context.MayDescribeAll(topics)) return refuse(id, ErrorCode.TopicAuthorizationFailed, HiddenTopic);
            correctOperations(group, every => every == AuthorizedOperations.Omitted ? every : context.OperationsOnGroup(id));
            return group;
        }
    }
}
