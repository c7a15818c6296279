using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Creating, describing, changing and deleting topics.</summary>
internal static class TopicScenarios
{
    private const string Retention = "retention.ms";
    private const string MessageBytes = "max.message.bytes";
    private const sbyte SetOnTopic = 1;
    private const sbyte LongType = 5;
    private const sbyte DeleteOperation = 1;
    private const sbyte AppendOperation = 2;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Topics, Create, ApiKey.CreateTopics),
        .. Check.Versions(Feature.Topics, Delete, ApiKey.DeleteTopics),
        .. Check.Versions(Feature.Topics, Grow, ApiKey.CreatePartitions),
        .. Check.Versions(Feature.Topics, DescribeInPages, ApiKey.DescribeTopicPartitions),
        .. Check.Versions(Feature.Configs, DescribeConfigs, ApiKey.DescribeConfigs),
        .. Check.Versions(Feature.Configs, ReplaceConfigs, ApiKey.AlterConfigs),
        .. Check.Versions(Feature.Configs, EditConfigs, ApiKey.IncrementalAlterConfigs),
        .. Check.Versions(Feature.Configs, ListResources, ApiKey.ListConfigResources),
        new(Feature.Configs, "a new topic has every config with a default", Defaults),
    ];

    private static void Create(Session session)
    {
        Topic topic = new(session, session.Target.NewName());
        CreateTopicsRequest request = topic.Creation(2, (Retention, "7200000"));
        request.ValidateOnly = true;
        Send(request);
        request.ValidateOnly = false;
        var created = Send(request);
        topic.Await(2);
        session.Equal(topic.Name, created.Name);
        session.Until(() => session.Equal("7200000", topic.Configs()[Retention].Value));
        if (session.Version(ApiKey.CreateTopics) >= 5)
        {
            session.Equal((2, request.Topics[0].ReplicationFactor), (created.NumPartitions, created.ReplicationFactor));
            session.Equal("7200000", created.Configs!.Single(config => config.Name == Retention).Value);
        }

        if (session.Version(ApiKey.CreateTopics) >= 7) session.Equal(topic.Id, created.TopicId);
        session.Refused(ErrorCode.TopicAlreadyExists, () => Send(request));
        session.Refused(ErrorCode.InvalidConfig, () => Send(new Topic(session, topic.Name + "-config").Creation(1, (Retention, "soon"))));
        session.Refused(ErrorCode.InvalidTopicException, () => Send(new Topic(session, topic.Name + " blank").Creation(1)));

        CreateTopicsResponse.CreatableTopicResult Send(CreateTopicsRequest creation) => session.Call(creation).Topics.Single();
    }

    private static void Delete(Session session)
    {
        Topic topic = Topic.Create(session);
        var deleted = Topic.Delete(session, topic.Name).Responses.Single();
        session.Equal(topic.Name, deleted.Name);
        if (session.Version(ApiKey.DeleteTopics) >= 6) session.Equal(topic.Id, deleted.TopicId);
        session.Until(() => session.Refused(ErrorCode.UnknownTopicOrPartition, () => session.Metadata([topic.Name])));
        session.Refused(ErrorCode.UnknownTopicOrPartition, () => Topic.Delete(session, topic.Name));
    }

    private static void Grow(Session session)
    {
        Topic topic = Topic.Create(session);
        session.Equal(topic.Name, GrowTo(3).Name);
        topic.Await(3);
        session.Refused(ErrorCode.InvalidPartitions, () => GrowTo(2));

        CreatePartitionsResponse.CreatePartitionsTopicResult GrowTo(int count) =>
            session.Call(new CreatePartitionsRequest
            {
                TimeoutMs = Topic.TimeoutMs,
                Topics = [new() { Name = topic.Name, Count = count, Assignments = null }],
            })
                .Results.Single();
    }

    private static void DescribeInPages(Session session)
    {
        Topic topic = Topic.Create(session, 3);
        DescribeTopicPartitionsRequest request = new() { Topics = [new() { Name = topic.Name }], ResponsePartitionLimit = 2 };
        var first = session.Call(request);
        session.Equal(topic.Id, first.Topics.Single().TopicId);
        session.Same([0, 1], first.Topics[0].Partitions.Select(partition => partition.PartitionIndex));
        session.Equal(topic.LeaderId, first.Topics[0].Partitions[0].LeaderId);
        session.Equal(2, first.NextCursor?.PartitionIndex);
        request.Cursor = new() { TopicName = topic.Name, PartitionIndex = 2 };
        var second = session.Call(request);
        session.Same([2], second.Topics.Single().Partitions.Select(partition => partition.PartitionIndex));
        session.True(second.NextCursor is null);
    }

    private static void DescribeConfigs(Session session)
    {
        Topic topic = Topic.Create(session, 1, (Retention, "7200000"));
        var configs = topic.Configs();
        session.Equal(("7200000", SetOnTopic), (configs[Retention].Value, configs[Retention].ConfigSource));
        session.Equal((Retention, "7200000"), (configs[Retention].Synonyms[0].Name, configs[Retention].Synonyms[0].Value));
        session.True(configs[MessageBytes].ConfigSource != SetOnTopic);
        if (session.Version(ApiKey.DescribeConfigs) >= 3) session.Equal(LongType, configs[Retention].ConfigType);
        session.Refused(ErrorCode.UnknownTopicOrPartition, () => new Topic(session, topic.Name + "-absent").Configs());
    }

    private static void ReplaceConfigs(Session session)
    {
        Topic topic = Topic.Create(session, 1, (Retention, "7200000"));
        session.Equal(topic.Name, Replace("4321").ResourceName);
        session.Until(() => session.Equal("4321", topic.Configs()[MessageBytes].Value));
        session.True(topic.Configs()[Retention].ConfigSource != SetOnTopic);
        session.Refused(ErrorCode.InvalidConfig, () => Replace("many"));

        AlterConfigsResponse.AlterConfigsResourceResponse Replace(string value)
        {
            AlterConfigsRequest.AlterConfigsResource resource = new()
            {
                ResourceType = Topic.ResourceType,
                ResourceName = topic.Name,
                Configs = [new() { Name = MessageBytes, Value = value }],
            };
            return session.Call(new AlterConfigsRequest { Resources = [resource] }).Responses.Single();
        }
    }

    private static void EditConfigs(Session session)
    {
        Topic topic = Topic.Create(session, 1, (Retention, "7200000"), ("cleanup.policy", "delete"), ("segment.ms", "86400000"));
        var edited = Edit(
            session, Topic.ResourceType, topic.Name,
            new() { Name = MessageBytes, Value = "4321" },
            new() { Name = Retention, ConfigOperation = DeleteOperation },
            new() { Name = "cleanup.policy", ConfigOperation = AppendOperation, Value = "compact" });
        session.Equal(topic.Name, edited.ResourceName);
        session.Until(() => session.Equal("4321", topic.Configs()[MessageBytes].Value));
        var configs = topic.Configs();
        session.Equal(("delete,compact", "86400000"), (configs["cleanup.policy"].Value, configs["segment.ms"].Value));
        session.True(configs[Retention].ConfigSource != SetOnTopic);
    }

    private static void ListResources(Session session)
    {
        const sbyte ClientMetrics = 16;
        // The first version lists only subscriptions to client metrics, which belong to the whole cluster.
        bool listsTopics = session.Version(ApiKey.ListConfigResources) >= 1;
        if (!listsTopics) _ = session.Own;
        string name = listsTopics ? Topic.Create(session).Name : session.Target.NewName();
        if (!listsTopics)
        {
            Edit(session, ClientMetrics, name, new IncrementalAlterConfigsRequest.AlterableConfig { Name = "metrics", Value = name });
        }

        session.Until(() => session.Same(
            [listsTopics ? Topic.ResourceType : ClientMetrics],
            session.Call(
                new ListConfigResourcesRequest { ResourceTypes = listsTopics ? [Topic.ResourceType] : [] })
                .ConfigResources.Where(resource => resource.ResourceName == name).Select(resource => resource.ResourceType),
            "the types of the resource"));
    }

    private static void Defaults(Session session)
    {
        Topic topic = Topic.Create(session);
        session.True(topic.Id != Uuid.Zero);
        var configs = topic.Configs();
        session.Same(
            [], ((string[])[Retention, MessageBytes, "cleanup.policy", "segment.bytes", "min.insync.replicas"]).Except(configs.Keys));
        foreach (var config in configs.Values) session.Observed[$"topic config {config.Name}"] = config.Value ?? "null";
    }

    private static IncrementalAlterConfigsResponse.AlterConfigsResourceResponse Edit(
        Session session, sbyte type, string name, params IncrementalAlterConfigsRequest.AlterableConfig[] edits) =>
        session.Call(new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = type, ResourceName = name, Configs = edits }],
        }).Responses.Single();
}
