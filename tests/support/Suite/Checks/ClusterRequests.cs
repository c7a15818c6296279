namespace KafkaCompatBroker.Suite.Checks;

/// <summary>Requests that find brokers and coordinators.</summary>
internal static class ClusterRequests
{
    public const sbyte GroupKey = 0;
    public const sbyte TransactionKey = 1;
    public const sbyte ShareKey = 2;

    /// <summary>The metadata of the named topics, or of all.</summary>
    public static MetadataResponse Metadata(this Session session, string[]? topics, Route? route = null)
    {
        MetadataRequest request = new()
        {
            Topics = topics?.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name }).ToArray(),
            AllowAutoTopicCreation = session.Version(ApiKey.Metadata) < 4,
        };
        // The errors of other people's topics do not concern the suite.
        return topics is null or []
            ? session.Send(request, route)
            : session.Call(request, route);
    }

    public static MetadataResponse.MetadataResponseBroker[] Brokers(this Session session) => session.Metadata([]).Brokers;

    public static IEnumerable<Route> EveryBroker(this Session session) =>
        session.Brokers().Select(broker => session.To(broker.Host, broker.Port));

    public static Route Coordinator(this Session session, string key, sbyte type = GroupKey) => () =>
    {
        var found = session.FindCoordinator(key, type);
        return session.To(found.Host, found.Port)();
    };

    public static FindCoordinatorResponse.Coordinator FindCoordinator(this Session session, string key, sbyte type)
    {
        bool isBatched = session.Version(ApiKey.FindCoordinator) >= 4;
        var response = session.Call(
            isBatched ? new FindCoordinatorRequest { KeyType = type, CoordinatorKeys = [key] } : new() { KeyType = type, Key = key });
        return isBatched
            ? response.Coordinators.Single()
            : new() { Key = key, NodeId = response.NodeId, Host = response.Host, Port = response.Port };
    }

    public static List<ListGroupsResponse.ListedGroup> Groups(this Session session, ListGroupsRequest request) =>
        [.. session.EveryBroker().SelectMany(broker => session.Call(request, broker).Groups)];
}
