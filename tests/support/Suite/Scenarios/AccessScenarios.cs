using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>ACLs and quotas, and their effect on a user.</summary>
internal static class AccessScenarios
{
    private const sbyte Any = 1;
    private const sbyte Literal = 3;
    private const sbyte Write = 4;
    private const sbyte Allow = 3;
    private const string ProducerRate = "producer_byte_rate";

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Acls, Acl, ApiKey.CreateAcls, ApiKey.DescribeAcls, ApiKey.DeleteAcls),
        .. Check.Versions(Feature.Quotas, Quota, ApiKey.AlterClientQuotas, ApiKey.DescribeClientQuotas),
        new(Feature.Quotas, "a producer above its quota is throttled", Throttle),
    ];

    private static void Acl(Session session)
    {
        Topic topic = Topic.Create(session);
        string user = session.Target.NewName();
        Route asUser = session.To(AuthenticationScenarios.CreateUser(session, user));
        session.Refused(ErrorCode.TopicAuthorizationFailed, Produce);

        AllowWriting(session, user, topic);
        session.Until(Produce);
        session.Same([(topic.Name, $"User:{user}", Write, Allow)], Described());
        session.Refused(ErrorCode.TopicAuthorizationFailed, () => topic.Fetch(topic.FetchFrom(0), asUser));

        DeleteAclsRequest.DeleteAclsFilter filter = new()
        {
            ResourceTypeFilter = Any,
            ResourceNameFilter = topic.Name,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = Any,
            PermissionType = Any,
        };
        var deleted = session.Call(new DeleteAclsRequest { Filters = [filter] }).FilterResults.Single();
        session.Same([$"User:{user}"], deleted.MatchingAcls.Select(acl => acl.Principal));
        session.Until(() => session.Refused(ErrorCode.TopicAuthorizationFailed, Produce));
        session.Same([], Described());

        void Produce() => topic.Produce(topic.Batch(new(), "a"), route: asUser);

        IEnumerable<(string, string, sbyte, sbyte)> Described() =>
            from resource in session.Call(new DescribeAclsRequest
            {
                ResourceTypeFilter = Any,
                ResourceNameFilter = topic.Name,
                PrincipalFilter = null,
                HostFilter = null,
                Operation = Any,
                PermissionType = Any,
            }).Resources
            from acl in resource.Acls
            select (resource.ResourceName, acl.Principal, acl.Operation, acl.PermissionType);
    }

    private static void Quota(Session session)
    {
        string user = session.Target.NewName();
        AlterQuota(session, user, new() { Key = ProducerRate, Value = 12_345 });
        session.Until(() => session.Same([(ProducerRate, 12_345.0)], Described()));
        session.Refused(ErrorCode.InvalidRequest, () => AlterQuota(session, user, new() { Key = "no_such_rate", Value = 1 }));
        AlterQuota(session, user, new() { Key = ProducerRate, Remove = true });
        session.Until(() => session.Same([], Described()));

        IEnumerable<(string, double)> Described() => session.Call(
            new DescribeClientQuotasRequest { Components = [new() { EntityType = "user", Match = user }] })
            .Entries!.SelectMany(entry => entry.Values).Select(quota => (quota.Key, quota.Value));
    }

    private static void Throttle(Session session)
    {
        Topic topic = Topic.Create(session);
        string user = session.Target.NewName();
        AlterQuota(session, user, new() { Key = ProducerRate, Value = 1_000 });
        AllowWriting(session, user, topic);
        Endpoint endpoint = AuthenticationScenarios.CreateUser(session, user);
        ProduceRequest request = topic.Production(topic.Batch(new(), new string('x', 20_000)));
        session.Until(() => session.True(session.Call(request, session.To(endpoint)).ThrottleTimeMs > 0));
        session.Equal(0, session.Call(request).ThrottleTimeMs, "the throttle time of another user");
    }

    private static void AllowWriting(Session session, string user, Topic topic) => session.Call(new CreateAclsRequest
    {
        Creations =
        [
            new()
            {
                ResourceType = Topic.ResourceType,
                ResourceName = topic.Name,
                ResourcePatternType = Literal,
                Principal = $"User:{user}",
                Host = "*",
                Operation = Write,
                PermissionType = Allow,
            },
        ],
    });

    private static void AlterQuota(Session session, string user, AlterClientQuotasRequest.OpData change) =>
        session.Call(new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = user }], Ops = [change] }],
        });
}
