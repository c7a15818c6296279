using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>What the handlers of groups have in common.</summary>
internal static class GroupRequests
{
    /// <summary>Who asks, as groups keep it.</summary>
    public static GroupClient Client(this RequestContext context) =>
        new(context.ClientId ?? "", "/" + context.ClientHost, context.ApiVersion)
        {
            MaySee = context.Authorizer.IsOn ? RightsOf(context) : null,
        };

    /// <summary>Asks the shard of each group for what it knows, all at once; the answers have the order of the groups.</summary>
    /// <param name="groups">The coordinator.</param>
    /// <param name="asked">What is asked of each group.</param>
    /// <param name="groupId">The group of an item.</param>
    /// <param name="command">Asks one shard for one item.</param>
    /// <param name="refuse">The answer when there is no shard to ask.</param>
    public static Task<TAnswer[]> AskEachAsync<TAsked, TAnswer>(
        this CoordinatorRuntime<GroupShard> groups,
        IEnumerable<TAsked> asked,
        Func<TAsked, string> groupId,
        Action<GroupShard, ShardStep, TAsked, Reply<TAnswer>> command,
        Func<TAsked, ErrorCode, TAnswer> refuse)
        where TAnswer : class
    {
        return Task.WhenAll(asked.Select(AskAsync));

        async Task<TAnswer> AskAsync(TAsked item)
        {
            ShardAnswer<TAnswer> answer = await groups.ReadAsync<TAnswer>(
                groupId(item), (shard, step, reply) => command(shard, step, item, reply));
            return answer.Response ?? refuse(item, answer.Error);
        }
    }

    /// <summary>Describes groups of one of the protocols with heartbeats; groups without a name come first, as in Kafka.</summary>
    /// <param name="groups">The coordinator.</param>
    /// <param name="groupIds">The groups.</param>
    /// <param name="isOn">Whether the protocol is served; UNSUPPORTED_VERSION for every group otherwise.</param>
    /// <param name="describe">Asks one shard for one group.</param>
    /// <param name="refuse">The answer when no shard is asked.</param>
    public static async Task<TGroup[]> DescribeAsync<TGroup>(
        this CoordinatorRuntime<GroupShard> groups, string[] groupIds, bool isOn,
        Action<GroupShard, ShardStep, string, Reply<TGroup>> describe, Func<string, ErrorCode, TGroup> refuse)
        where TGroup : class => !isOn ? [.. groupIds.Select(id => refuse(id, ErrorCode.UnsupportedVersion))] :
        [
            .. groupIds.Where(static id => id.Length == 0).Select(id => refuse(id, ErrorCode.InvalidGroupId)),
            .. await groups.AskEachAsync(groupIds.Where(static id => id.Length > 0), static id => id, describe, refuse),
        ];

    // A method of its own: without an authorizer nothing is captured.
    private static Func<string, bool> RightsOf(RequestContext context) =>
        name => context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, name);
}
