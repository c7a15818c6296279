using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Records;

namespace KafkaCompatBroker.Tools.Topics;

/// <summary>kafka-topics.sh: creates, lists, describes, changes and deletes topics.</summary>
internal static class TopicsTool
{
    private const string Create = "create";
    private const string Alter = "alter";
    private const string Delete = "delete";
    private const string Describe = "describe";
    private const string List = "list";

    public static readonly OptionTable Options = new(
        "This tool helps to create, delete, describe, or change a topic.",
        Option.Server,
        Option.Config,
        new(List, null, "Names all topics."),
        new(Create, null, "Creates a topic."),
        new(Delete, null, "Deletes topics."),
        new(Alter, null, "Gives topics more partitions. kafka-configs changes their configuration."),
        new(Describe, null, "Shows partitions, replicas and configuration."),
        new("topic", "TOPIC", "The topic. Except with --create, it may be a list of names and regular expressions, with commas."),
        new("topic-id", "ID", "The topic to describe by its id."),
        new("config", "NAME=VALUE", "A property of the topic to create; may be repeated."),
        new("delete-config", "NAME", "Has no effect: kafka-configs removes properties."),
        new("partitions", "NUMBER", "How many partitions the topic gets; the broker's default when it is left out."),
        new("replication-factor", "NUMBER", "How many replicas each partition gets; the broker's default when it is left out."),
        new("replica-assignment", "1:2,2:1", "The brokers of each partition, the preferred leader first."),
        new("under-replicated-partitions", null, "With --describe: only partitions that lack replicas in sync."),
        new("unavailable-partitions", null, "With --describe: only partitions without a leader that is alive."),
        new("under-min-isr-partitions", null, "With --describe: only partitions with fewer replicas in sync than they need."),
        new("at-min-isr-partitions", null, "With --describe: only partitions with just as many replicas in sync as they need."),
        new("topics-with-overrides", null, "With --describe: only topics with a configuration of their own, without partitions."),
        new("if-exists", null, "With --alter, --delete and --describe: a topic that is not there is no error."),
        new("if-not-exists", null, "With --create: a topic that is there already is no error."),
        new("exclude-internal", null, "With --list and --describe: without the cluster's own topics."),
        new("partition-size-limit-per-response", "NUMBER", "With --describe: how many partitions one response holds at most."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        string[] actions = [List, Describe, Create, Alter, Delete];
        string action = actions.Count(given.Has) == 1 ? Array.Find(actions, given.Has)!
            : throw given.Refuse("Command must include exactly one action: --list, --describe, --create, --alter or --delete");
        TopicOperand.SuggestOption(context, given);
        Check(context, given, action);
        if (given.Has("delete-config")) context.Error.WriteLine("--delete-config is deprecated and has no effect; use kafka-configs.sh.");
        if (action == Describe && given.Has("if-exists") && given.Has("topic") && given.Has("topic-id"))
        {
            context.Out.WriteLine(
                "Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID");
        }

        string? change = action is not (Alter or Delete) ? null
            : $"{(action == Alter ? "add partitions to" : "delete")} the topics that match '{given.Value("topic")}'";
        using ClusterClient client = ToolConnection.Connect(context, given, change);
        try
        {
            switch (action)
            {
                case List: context.Out.WriteLine(string.Join('\n', Find(context, client, given))); break;
                case Describe: TopicDescriptions.Print(context, client, given); break;
                case Create: CreateTopic(context, client, given); break;
                case Alter: AddPartitions(context, client, given); break;
                default: DeleteTopics(client, FindOrFail(context, client, given)); break;
            }

            return 0;
        }
        catch (Exception problem) when (problem is UsageException || ToolFailure.Covers(problem))
        {
            context.Out.WriteLine($"Error while executing topic command : {problem.Message}");
            context.Log("ERROR", KafkaErrors.WithName(problem));
            MistypedConfigs.Log(context, ConfigDefinitions.Topic, given.Values("config").Select(static text => text.Split('=')[0].Trim()));
            return 1;
        }
    }

    /// <summary>The names of all topics that a pattern chooses, in order.</summary>
    public static List<string> Find(ClusterClient client, TopicPattern? pattern, bool withoutInternal) =>
    [
        .. client.Metadata("listTopics").Topics
            .Where(topic => !(withoutInternal && (topic.IsInternal || TopicName.IsInternal(topic.Name!))))
            .Select(static topic => topic.Name!).Where(name => pattern?.Matches(name) ?? true).Order(StringComparer.Ordinal),
    ];

    /// <exception cref="ToolFailure">No topic matches --topic.</exception>
    public static List<string> FindOrFail(ToolContext context, ClusterClient client, GivenOptions given)
    {
        List<string> found = Find(context, client, given);
        if (found.Count > 0 || given.Has("if-exists") || given.Value("topic") is not { Length: > 0 } text) return found;
        List<string> alike = Find(client, new(text, isAsKafka: true), given.Has("exclude-internal"));
        throw new ToolFailure($"Topic '{text}' does not exist as expected"
            + (alike is [] ? "" : $". Give the exact name if you mean {string.Join(" or ", alike)}."));
    }

    public static void CreateTopic(ClusterClient client, CreateTopicsRequest.CreatableTopic topic) =>
        client.Call(
            "createTopics", new CreateTopicsRequest { TimeoutMs = client.Settings.RequestTimeoutMs, Topics = [topic] },
            ResponseErrors.First);

    // The scripts choose as Apache Kafka's do, but they too never change a topic that only resembles the given name.
    private static List<string> Find(ToolContext context, ClusterClient client, GivenOptions given)
    {
        bool isAsKafka = context.RequiresServer && !given.Has(Alter) && !given.Has(Delete), withoutInternal = given.Has("exclude-internal");
        TopicPattern? pattern = given.Value("topic") is { } text ? new(text, isAsKafka) : null;
        return pattern is null || context.RequiresServer ? Find(client, pattern, withoutInternal)
            : (given.Has(Alter) || given.Has(Delete)) && !given.Has("if-exists") ? pattern.FindAllIn(client)
            : pattern.FindIn(client).FindAll(name => !(withoutInternal && TopicName.IsInternal(name)));
    }

    private static void Check(ToolContext context, GivenOptions given, string action)
    {
        ToolConnection.RequireServer(context, given);
        if (action is not (List or Describe)) given.Required("topic");
        if (action == Describe && given.Has("if-exists") && !given.Has("topic") && !given.Has("topic-id"))
        {
            throw given.Refuse("--topic or --topic-id is required to describe a topic");
        }

        if (action == Alter)
        {
            if (given.Has("config")) throw given.Refuse("Option \"[config]\" can't be used with option \"[alter]\": use kafka-configs.sh");
            given.Required("partitions");
        }

        Only("config", Create);
        Only("partitions", Create, Alter);
        Only("replication-factor", Create);
        Only("replica-assignment", Create, Alter);
        Only("if-exists", Alter, Delete, Describe);
        Only("if-not-exists", Create);
        if (action is Alter or Delete) given.Exclude("topic-id", action);
        Only("exclude-internal", List, Describe);
        string[] health =
            ["under-replicated-partitions", "unavailable-partitions", "under-min-isr-partitions", "at-min-isr-partitions"];
        foreach (string item in health.Append("topics-with-overrides")) Only(item, Describe);
        given.Exclude("topics-with-overrides", health);
        if (action == Create) given.Exclude("replica-assignment", "partitions", "replication-factor");

        void Only(string option, params string[] with)
        {
            if (!with.Contains(action)) given.Exclude(option, action);
        }
    }

    private static void CreateTopic(ToolContext context, ClusterClient client, GivenOptions given)
    {
        string name = given.Required("topic");
        int? partitions = given.Int("partitions");
        int? replicas = given.Int("replication-factor");
        CreateTopicsRequest.CreatableTopicConfig[] configs = given.Values("config").ToArray(ReadConfig);
        int[][] assignment = ReadAssignment(given.Value("replica-assignment"));
        if (name.AsSpan().ContainsAny('.', '_'))
        {
            context.Out.WriteLine(
                "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. "
                + "To avoid issues it is best to use either, but not both.");
        }

        if (replicas is < 1 or > short.MaxValue) throw new ToolFailure("The replication factor must be between 1 and 32767 inclusive");
        if (name.Length == 0) throw new ToolFailure("The given topic name '' cannot be represented in a request.");
        if (partitions < 1) throw new ToolFailure("The partitions must be greater than 0");
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = partitions ?? -1,
            ReplicationFactor = (short)(replicas ?? -1),
            Configs = configs.GroupBy(static config => config.Name).ToArray(static same => same.Last()),
            Assignments = assignment.ToArray(static (brokers, index) =>
                new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = brokers }),
        };
        try
        {
            CreateTopic(client, topic);
            context.Out.WriteLine($"Created topic {name}.");
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.TopicAlreadyExists && given.Has("if-not-exists"))
        {
            // With --if-not-exists this is no error.
        }
    }

    private static void AddPartitions(ToolContext context, ClusterClient client, GivenOptions given)
    {
        int count = given.Int("partitions")!.Value;
        int[][] assignment = ReadAssignment(given.Value("replica-assignment"));
        List<string> names = FindOrFail(context, client, given);
        if (names.Count == 0) return;
        if (context is { IsInteractive: true, RequiresServer: false }) ConfirmMovedKeys(context, client, names);
        Dictionary<string, int> present = assignment.Length == 0 ? [] : client.Metadata("describeTopics", names).Topics
            .ToDictionary(static topic => topic.Name!, static topic => topic.Partitions.Length);
        CreatePartitionsRequest request = new()
        {
            TimeoutMs = client.Settings.RequestTimeoutMs,
            Topics = names.ToArray(name => new CreatePartitionsRequest.CreatePartitionsTopic
            {
                Name = name,
                Count = count,
                Assignments = assignment.Length == 0 ? null
                    : assignment.Skip(present[name]).ToArray(static brokers =>
                        new CreatePartitionsRequest.CreatePartitionsAssignment { BrokerIds = brokers }),
            }),
        };
        client.Call("createPartitions", request, ResponseErrors.First);
    }

    private static void ConfirmMovedKeys(ToolContext context, ClusterClient client, List<string> names)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Topic, names, ["cleanup.policy"]);
        string[] compacted =
        [
            .. from topic in client.Call("describeConfigs", request).Results
               where topic.Configs.Any(static policy => ConfigText.SplitList(policy.Value ?? "").Contains("compact"))
               select topic.ResourceName,
        ];
        if (compacted is not [] && !context.Agrees($"Keys of the compacted {string.Join(", ", compacted)} will move to other partitions. "
            + "Their old values stay behind, where no later value or tombstone removes them. Continue?"))
        {
            throw new UnconfirmedException("Nothing was changed.");
        }
    }

    public static void DeleteTopics(ClusterClient client, List<string> names)
    {
        if (names.Count == 0) return;
        DeleteTopicsRequest request = TopicRequests.Delete(names, client.Settings.RequestTimeoutMs);
        client.Call("deleteTopics", request, ResponseErrors.First);
    }

    private static CreateTopicsRequest.CreatableTopicConfig ReadConfig(string text)
    {
        string[] parts = text.Split('=', StringSplitOptions.TrimEntries);
        if (parts.Length != 2 || parts[1].Length == 0)
        {
            throw new ToolFailure(
                "requirement failed: Invalid topic config: all configs to be added must be in the format \"key=val\".");
        }

        ConfigDefinition known = ConfigDefinitions.Topic.Find(parts[0]) ?? throw new ToolFailure($"Unknown topic config name: {parts[0]}");
        if (known.Parse(parts[1], out _) is { } reason) throw new ToolFailure(reason);
        return new CreateTopicsRequest.CreatableTopicConfig { Name = parts[0], Value = parts[1] };
    }

    private static int[][] ReadAssignment(string? text)
    {
        if (string.IsNullOrEmpty(text)) return [];
        int[][] partitions = text.Split(',').ToArray(static item => item.Split(':').ToArray(ReadBroker));
        for (int i = 0; i < partitions.Length; i++)
        {
            int[] repeated =
                partitions[i].GroupBy(static number => number).Where(static same => same.Count() > 1).ToArray(static same => same.Key);
            if (repeated.Length > 0)
            {
                throw new ToolFailure($"Partition replica lists may not contain duplicate entries: {string.Join(',', repeated)}");
            }

            if (partitions[i].Length != partitions[0].Length)
            {
                throw new ToolFailure($"Partition {i} has different replication factor: [{string.Join(", ", partitions[i])}]");
            }
        }

        return partitions;
    }

    private static int ReadBroker(string text) =>
        int.TryParse(text.Trim(), out int id) ? id : throw new ToolFailure($"For input string: \"{text.Trim()}\"");
}
