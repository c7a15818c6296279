using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>What a cluster says about itself, its features and its directories.</summary>
internal static class ClusterScenarios
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Cluster, Versions, ApiKey.ApiVersions),
        .. Check.Versions(Feature.Cluster, Metadata, ApiKey.Metadata),
        .. Check.Versions(Feature.Cluster, Describe, ApiKey.DescribeCluster),
        .. Check.Versions(Feature.Cluster, FindCoordinator, ApiKey.FindCoordinator),
        .. Check.Versions(Feature.Cluster, UpdateFeatures, ApiKey.UpdateFeatures).Select(check => check with { RunsAlone = true }),
        .. Check.Versions(Feature.Replicas, DescribeDirectories, ApiKey.DescribeLogDirs),
        .. Check.Versions(Feature.Replicas, MoveToDirectory, ApiKey.AlterReplicaLogDirs),
        .. Check.Versions(Feature.Telemetry, Telemetry, ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry),
        new(Feature.Cluster, "the broker supports the finalized features", Features),
    ];

    public static ApiVersionsResponse ApiVersions(Session session, string software = "compatibility-suite") =>
        session.Call(new ApiVersionsRequest { ClientSoftwareName = software, ClientSoftwareVersion = "1" });

    private static void Versions(Session session)
    {
        ApiVersionsResponse response = ApiVersions(session);
        // The connection has negotiated with version 3 before.
        session.Same(Ranges(session.To(session.Target.Client)().Served), Ranges(response));
        session.True(response.ApiKeys.Any(api => api.ApiKey == (short)ApiKey.Metadata));
        if (session.Version(ApiKey.ApiVersions) >= 3) session.Refused(ErrorCode.InvalidRequest, () => ApiVersions(session, "not a name"));

        static IEnumerable<(short, short, short)> Ranges(ApiVersionsResponse versions) =>
            versions.ApiKeys.Where(api => !ApiTable.IsOwn((ApiKey)api.ApiKey))
                .Select(api => (api.ApiKey, api.MinVersion, api.MaxVersion)).Order();
    }

    private static void Features(Session session)
    {
        ApiVersionsResponse response = ApiVersions(session);
        if (response.FinalizedFeatures.Length == 0 && session.Target.Own is null) throw new CheckSkippedException("it has no features");
        foreach (var feature in response.FinalizedFeatures)
        {
            var supported = response.SupportedFeatures.Single(range => range.Name == feature.Name);
            session.True(supported.MinVersion <= feature.MaxVersionLevel && feature.MaxVersionLevel <= supported.MaxVersion);
            session.Observed[$"feature {feature.Name}"] = $"{feature.MaxVersionLevel} of {supported.MinVersion}-{supported.MaxVersion}";
        }
    }

    private static void Metadata(Session session)
    {
        short version = session.Version(ApiKey.Metadata);
        // In version 0 an empty list means all topics, and before version 4 a request may create the topic that it names.
        Topic topic = Topic.Create(session, 2);
        MetadataResponse response = session.Metadata([topic.Name]);
        int[] brokers = [.. response.Brokers.Select(broker => broker.NodeId)];
        var described = response.Topics.Single();
        session.Equal((topic.Name, false), (described.Name, described.IsInternal));
        session.Same([0, 1], described.Partitions.Select(partition => partition.PartitionIndex).Order());
        foreach (var partition in described.Partitions)
        {
            session.Equal(Math.Min(3, brokers.Length), partition.ReplicaNodes.Length);
            session.True(partition.IsrNodes.Contains(partition.LeaderId) && brokers.Contains(partition.LeaderId));
            if (version >= 7) session.True(partition.LeaderEpoch >= 0);
        }

        if (version >= 1) session.True(brokers.Contains(response.ControllerId));
        if (version >= 2) session.True(response.ClusterId is { Length: > 0 });
        if (version >= 4) session.Refused(ErrorCode.UnknownTopicOrPartition, () => session.Metadata([topic.Name + "-absent"]));
        if (version >= 10) session.True(described.TopicId != Uuid.Zero);
        if (version >= 12)
        {
            MetadataRequest byId = new() { Topics = [new() { TopicId = topic.Id, Name = null }], AllowAutoTopicCreation = false };
            session.Equal(topic.Name, session.Call(byId).Topics.Single().Name);
        }

        // The leader is really at the advertised address.
        session.Equal(0, topic.Offset(Topic.Latest).Offset);
    }

    private static void Describe(Session session)
    {
        var described = session.Call(new DescribeClusterRequest());
        MetadataResponse metadata = session.Metadata([]);
        session.Equal(metadata.ClusterId, described.ClusterId);
        session.Same(
            metadata.Brokers.Select(broker => (broker.NodeId, broker.Host, broker.Port)).Order(),
            described.Brokers.Select(broker => (broker.BrokerId, broker.Host, broker.Port)).Order());
        if (session.Version(ApiKey.DescribeCluster) < 1) return;
        session.Refused(ErrorCode.MismatchedEndpointType, () => session.Call(new DescribeClusterRequest { EndpointType = 2 }));
    }

    private static void FindCoordinator(Session session)
    {
        string name = session.Target.NewName();
        var found = session.FindCoordinator(name, ClusterRequests.GroupKey);
        session.Equal(name, found.Key);
        session.True(session.Brokers().Any(broker => (broker.NodeId, broker.Host, broker.Port) == (found.NodeId, found.Host, found.Port)));
        // Any other broker would respond that it is not the coordinator. One that is still loading accepts every heartbeat.
        session.Until(() => session.Refused(ErrorCode.UnknownMemberId, () => session.Call(
            new HeartbeatRequest { GroupId = name, MemberId = "stranger" }, session.To(found.Host, found.Port))));
        if (session.Version(ApiKey.FindCoordinator) < 1) return;
        int transactions = session.FindCoordinator(name, ClusterRequests.TransactionKey).NodeId;
        session.True(session.Brokers().Any(broker => broker.NodeId == transactions));
    }

    private static void UpdateFeatures(Session session)
    {
        const string Name = "share.version";
        session.RequireFeature(Name, 1);
        if (session.Version(ApiKey.UpdateFeatures) == 0)
        {
            UpdateFeaturesRequest.FeatureUpdateKey allowed = new() { Feature = Name, AllowDowngrade = true };
            var response = session.Send(new UpdateFeaturesRequest { FeatureUpdates = [allowed] });
            session.Observed["UpdateFeatures v0 with AllowDowngrade"] = response.ErrorCode == ErrorCode.None ? "accepted" : "refused";
            // Apache Kafka ignores that field, so a newer version must prepare the upgrade.
            session.To(session.Own.Plain)().Call(Change(0, SafeDowngrade));
        }
        else
        {
            session.Call(Change(0, SafeDowngrade));
        }

        session.Until(() => session.Equal(0, Level()));
        session.Call(Change(1, Upgrade));
        session.Until(() => session.Equal(1, Level()));
        session.Refused(ErrorCode.InvalidUpdateVersion, () => session.Call(Change(99, Upgrade)));

        int Level() => ApiVersions(session).FinalizedFeatures.SingleOrDefault(feature => feature.Name == Name)?.MaxVersionLevel ?? 0;

        static UpdateFeaturesRequest Change(short level, sbyte type) =>
            new() { FeatureUpdates = [new() { Feature = Name, MaxVersionLevel = level, UpgradeType = type }] };
    }

    private static void DescribeDirectories(Session session)
    {
        Topic topic = Topic.Filled(session);
        var directory = Directories(session, topic).Single(directory => directory.Topics.Length > 0);
        var replica = directory.Topics.Single().Partitions.Single();
        session.Equal(topic.Name, directory.Topics[0].Name);
        session.Equal(topic.Fetch(0).Records?.Length, (int)replica.PartitionSize);
        session.Equal((0L, false), (replica.OffsetLag, replica.IsFutureKey));
        if (session.Version(ApiKey.DescribeLogDirs) >= 4)
        {
            session.True(directory.TotalBytes >= directory.UsableBytes && directory.UsableBytes > 0);
        }
    }

    private static void MoveToDirectory(Session session)
    {
        Topic topic = Topic.Filled(session);
        string other = Directories(session, topic).First(directory => directory.Topics.Length == 0).LogDir;
        session.Refused(ErrorCode.LogDirNotFound, () => Move(other + "-absent"));
        session.Equal(topic.Name, Move(other).TopicName);
        session.Until(() => session.Same(
            [other], Directories(session, topic).Where(directory => directory.Topics.Length > 0).Select(directory => directory.LogDir)));
        // A fetch at the moment of the switch may come back empty.
        session.Until(() => session.Same(["0:a", "1:b", "2:c"], topic.Read()));

        AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult Move(string path) =>
            session.Call(
                new AlterReplicaLogDirsRequest { Dirs = [new() { Path = path, Topics = [new() { Name = topic.Name, Partitions = [0] }] }] },
                topic.Leader)
                    .Results.Single();
    }

    private static void Telemetry(Session session)
    {
        var subscription = session.Call(new GetTelemetrySubscriptionsRequest());
        session.True(subscription.ClientInstanceId != Uuid.Zero && subscription.PushIntervalMs > 0 && subscription.TelemetryMaxBytes > 0);
        PushTelemetryRequest push =
            new() { ClientInstanceId = subscription.ClientInstanceId, SubscriptionId = subscription.SubscriptionId };
        session.Call(push);
        push.Terminating = true;
        push.SubscriptionId ^= 1;
        session.Refused(ErrorCode.UnknownSubscriptionId, () => session.Call(push));
    }

    private static DescribeLogDirsResponse.DescribeLogDirsResult[] Directories(Session session, Topic topic) =>
        session.Call(new DescribeLogDirsRequest { Topics = [new() { Topic = topic.Name, Partitions = [0] }] }, topic.Leader).Results;
}
