using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Broker.Serving.Authorization;

/// <summary>The authorization checks that handlers are made of.</summary>
internal static class AuthorizationChecks
{
    private static readonly AclOperation[] TopicOperations = Operations(AuthorizedOperations.EveryTopicOperation);
    private static readonly AclOperation[] GroupOperations = Operations(AuthorizedOperations.EveryGroupOperation);
    private static readonly AclOperation[] ClusterOperations = Operations(AuthorizedOperations.EveryClusterOperation);

    public static string RefusalText { get; } = ErrorCode.ClusterAuthorizationFailed.Text();

    public static bool MayTopic(this RequestContext context, AclOperation operation, string name, int references = 1) =>
        context.Authorizer.Allows(context, operation, AclResourceType.Topic, name, references);

    /// <summary>
    /// The authorization error for a topic that may have been requested by id, or None. An id that cannot be resolved must be rejected
    /// here: a new topic's partitions exist before it is in the image, and the handler looks it up later than this check.
    /// </summary>
    public static ErrorCode TopicRefusal(this RequestContext context, AclOperation operation, string? name, int references = 1) =>
        name is null ? ErrorCode.UnknownTopicId
        : context.MayTopic(operation, name, references) ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed;

    /// <summary>The name of a topic that a request gives by id or by name; null for an id that the image does not have.</summary>
    public static string? TopicName(this RequestContext context, bool isById, Uuid id, string name) =>
        isById ? context.Authorizer.TopicName(id) : name;

    /// <summary>Checks READ on a topic by id. An unknown id is let through, so that the handler reports it.</summary>
    public static bool MayRead(this RequestContext context, Uuid topic) =>
        context.Authorizer.TopicName(topic) is not { } name || context.MayTopic(AclOperation.Read, name);

    /// <summary>Requires one operation on the cluster; otherwise the whole request is rejected.</summary>
    public static AuthorizationResult<TResponse> RequireOnCluster<TRequest, TResponse>(
        this RequestContext context, AclOperation operation, TRequest request, Func<TRequest, ErrorCode, string, TResponse> refuse)
        where TResponse : class =>
        context.MayCluster(operation) ? default(AuthorizationResult<TResponse>)
        : refuse(request, ErrorCode.ClusterAuthorizationFailed, RefusalText);

    public static bool MayGroup(this RequestContext context, AclOperation operation, string name) =>
        context.Authorizer.Allows(context, operation, AclResourceType.Group, name);

    public static bool MayTransact(this RequestContext context, AclOperation operation, string transactionalId) =>
        context.Authorizer.Allows(context, operation, AclResourceType.TransactionalId, transactionalId);

    public static bool MayCluster(this RequestContext context, AclOperation operation) =>
        context.Authorizer.Allows(context, operation, AclResourceType.Cluster, AclNames.Cluster);

    public static bool MayDescribeAll(this RequestContext context, IEnumerable<string> topics) =>
        topics.Distinct(StringComparer.Ordinal).All(topic => context.MayTopic(AclOperation.Describe, topic));

    /// <summary>
    /// A check whose denial is logged only at TRACE, because another ACL may still allow the request or the resource is only filtered out.
    /// </summary>
    public static bool MayQuietly(
        this RequestContext context, AclOperation operation, AclResourceType type, string name = AclNames.Cluster) =>
        context.Authorizer.Allows(context, operation, type, name, isQuiet: true);

    /// <summary>The client's authorized operations on a topic, as a bit set (KIP-430).</summary>
    public static int OperationsOnTopic(this RequestContext context, string name) =>
        Bits(context, AclResourceType.Topic, name, TopicOperations);

    /// <summary>The client's authorized operations on a group, as a bit set.</summary>
    public static int OperationsOnGroup(this RequestContext context, string name) =>
        Bits(context, AclResourceType.Group, name, GroupOperations);

    /// <summary>The client's authorized operations on the cluster, as a bit set; empty without DESCRIBE on the cluster.</summary>
    public static int OperationsOnCluster(this RequestContext context) =>
        context.MayQuietly(AclOperation.Describe, AclResourceType.Cluster)
            ? Bits(context, AclResourceType.Cluster, AclNames.Cluster, ClusterOperations) : 0;

    /// <summary>Splits items into the authorized and the others. Each is checked once, and the order is kept.</summary>
    public static (T[] Allowed, T[] Refused) Split<T>(T[] all, Func<T, bool> isAuthorized)
    {
        bool[] authorized = all.ToArray(isAuthorized);
        return Array.IndexOf(authorized, false) < 0 ? (all, [])
            : ([.. all.Where((_, at) => authorized[at])], [.. all.Where((_, at) => !authorized[at])]);
    }

    /// <summary>Splits items that can fail with different errors, and builds the error result for each rejected item.</summary>
    public static (T[] Allowed, TResult[] Refusals) Split<T, TResult>(
        T[] all, Func<T, ErrorCode> errorOf, Func<T, ErrorCode, TResult> refuse)
    {
        ErrorCode[] codes = all.ToArray(errorOf);
        return Array.TrueForAll(codes, static code => code == ErrorCode.None) ? (all, [])
            : ([.. all.Where((_, at) => codes[at] == ErrorCode.None)],
                Enumerable.Range(0, all.Length).Where(at => codes[at] != ErrorCode.None).ToArray(at => refuse(all[at], codes[at])));
    }

    /// <summary>The same for a response in the order of the request: <c>Merge</c> adds the refusals to the other results.</summary>
    public static (T[] Allowed, Func<TResult[], TResult[]> Merge) SplitInOrder<T, TResult>(
        T[] all, Func<T, ErrorCode> errorOf, Func<T, ErrorCode, TResult> refuse)
    {
        ErrorCode[] codes = all.ToArray(errorOf);
        return ([.. all.Where((_, at) => codes[at] == ErrorCode.None)], Merge);

        TResult[] Merge(TResult[] results)
        {
            int next = 0;
            return [.. all.Select((item, at) => codes[at] == ErrorCode.None ? results[next++] : refuse(item, codes[at]))];
        }
    }

    /// <summary>
    /// The items that a request names more than once. Kafka rejects duplicates before it authorizes. Here a duplicate only changes the
    /// error of a denied item and never skips a check.
    /// </summary>
    public static HashSet<T> Duplicates<T>(IEnumerable<T> named)
        where T : notnull =>
            [.. named.CountBy(static candidate => candidate).Where(static entry => entry.Value > 1).Select(static entry => entry.Key)];

    private static int Bits(RequestContext context, AclResourceType type, string name, AclOperation[] operations)
    {
        int bits = 0;
        foreach (AclOperation operation in operations)
        {
            if (context.Authorizer.AllowsWithoutAudit(context, operation, type, name)) bits |= 1 << (int)operation;
        }

        return bits;
    }

    private static AclOperation[] Operations(int bits) =>
        [.. Enum.GetValues<AclOperation>().Where(operation => (bits & (1 << (int)operation)) != 0)];
}
