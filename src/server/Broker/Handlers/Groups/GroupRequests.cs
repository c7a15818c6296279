using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>What the handlers of groups have in common.</summary>
internal static class GroupRequests
{
    /// <summary>The client's identity in the form that groups store.</summary>
    public static GroupClient Client(this RequestContext context) =>
        new(context.ClientId ?? "", "/" + context.ClientHost, context.ApiVersion)
        {
            MaySee = context.Authorizer.IsOn ? TopicFilterOf(context) : null,
        };

    /// <summary>Reads from the shard of each group concurrently; the results are in the order of the items.</summary>
    /// <param name="groups">The coordinator.</param>
    /// <param name="items">The requested items.</param>
    /// <param name="groupId">The group of an item.</param>
    /// <param name="command">Runs on a shard for one item.</param>
    /// <param name="refuse">Builds the error result when the shard is unavailable.</param>
    public static Task<TResult[]> ReadEachAsync<TAsked, TResult>(
        this CoordinatorRuntime<GroupShard> groups,
        RequestContext context,
        TAsked[] items,
        Func<TAsked, string> groupId,
        Action<GroupShard, ShardStep, TAsked, Reply<TResult>> command,
        Func<TAsked, ErrorCode, TResult> refuse,
        Func<TResult, short, int> wireBytes)
        where TResult : class
    {
        return context.CollectAsync(items, AskAsync, wireBytes);

        async Task<TResult> AskAsync(TAsked item)
        {
            ShardResult<TResult> response = await groups.ReadAsync<TResult>(
                groupId(item), (shard, step, reply) => command(shard, step, item, reply)).WithoutHostPool();
            return response.Response ?? refuse(item, response.Error);
        }
    }

    /// <summary>Describes consumer, share or streams groups. Empty group ids come first in the result, as in Kafka.</summary>
    /// <param name="groups">The coordinator.</param>
    /// <param name="isOn">Whether the protocol is served; UNSUPPORTED_VERSION for every group otherwise.</param>
    /// <param name="describe">Describes one group on its shard.</param>
    /// <param name="refuse">Builds the error result for a group that does not reach a shard.</param>
    public static async Task<TGroup[]> DescribeAsync<TGroup>(
        this CoordinatorRuntime<GroupShard> groups, RequestContext context, string[] groupIds, bool isOn,
        Action<GroupShard, ShardStep, string, Reply<TGroup>> describe, Func<string, ErrorCode, TGroup> refuse,
        Func<TGroup, short, int> wireBytes)
        where TGroup : class => !isOn ? groupIds.ToArray(id => refuse(id, ErrorCode.UnsupportedVersion)) :
        [
            .. groupIds.Where(static id => id.Length == 0).ToArray(id => refuse(id, ErrorCode.InvalidGroupId)),
            .. await groups.ReadEachAsync(
                context, Array.FindAll(groupIds, static id => id.Length > 0), static id => id, describe, refuse, wireBytes)
                .WithoutHostPool(),
        ];

    // A separate method, so that no closure is allocated without an authorizer.
    private static Func<string, bool> TopicFilterOf(RequestContext context) =>
        name => context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, name);
}
