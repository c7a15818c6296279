using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tools.Groups;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Topics;
using Entry = KafkaCompatBroker.Protocol.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace KafkaCompatBroker.Tools.Configs;

/// <summary>The properties of topics, brokers, loggers, groups and client metrics.</summary>
internal static class ResourceConfigs
{
    public static void Print(ToolContext context, ClusterClient client, ConfigEntities entities, bool isAll)
    {
        if (entities is { Type: ConfigEntities.Topics, Name: { } topic } && TopicName.FindProblem(topic) is { } problem)
        {
            throw new ToolFailure(problem);
        }

        if (!string.IsNullOrEmpty(entities.Name) && !isAll && !Names(client, entities.Type).Contains(entities.Name))
        {
            // A topic may only be hidden from this user. Groups and subscriptions need not exist to be configured.
            context.HasLeftWorkUndone = entities.Type is ConfigEntities.Topics or ConfigEntities.Brokers or ConfigEntities.Loggers;
            context.Out.WriteLine($"The {entities.Singular} '{entities.Name}' doesn't exist and doesn't have dynamic config.");
            return;
        }

        foreach (string name in entities.Name is { } only ? [only] : Names(client, entities.Type))
        {
            context.Out.WriteLine(name.Length == 0 ? $"Default configs for {entities.Type} in the cluster are:"
                : $"{(isAll ? "All" : "Dynamic")} configs for {entities.Singular} {context.Printable(name)} are:");
            foreach (Entry entry in Read(client, entities.Type, name).OrderBy(static config => config.Name, StringComparer.Ordinal))
            {
                if (!isAll && !IsOwn(entities.Type, name, entry)) continue;
                string synonyms =
                    string.Join(", ",
                        entry.Synonyms.Select(static synonym => $"{SourceName(synonym.Source)}:{synonym.Name}={synonym.Value ?? "null"}"));
                context.Out.WriteLine(context.Printable(
                    $"  {entry.Name}={entry.Value ?? "null"} sensitive={JavaText.Of(entry.IsSensitive)} synonyms={{{synonyms}}}"));
            }
        }
    }

    public static void Change(ToolContext context, ClusterClient client, ConfigEntities entities, ConfigChange change)
    {
        if (entities.Type == ConfigEntities.Loggers)
        {
            HashSet<string> known = [.. Read(client, entities.Type, entities.Name!).Select(static config => config.Name)];
            string[] unknown = [.. change.Removed.Concat(change.Added.Keys).Where(name => !known.Contains(name))];
            if (unknown.Length > 0) throw new ToolFailure($"Invalid broker logger(s): {string.Join(',', unknown)}");
        }

        IEnumerable<(string, string?)> removed = change.Removed.Select(static name => (name, (string?)null));
        (string, string?)[] configs = [.. change.Added.Select(static pair => (pair.Key, (string?)pair.Value)), .. removed];
        if (!context.RequiresServer) ConfirmRisks(context, client, entities.Type, entities.Name!, configs);
        Change(client, entities.Type, entities.Name!, configs);
    }

    /// <summary>Sets properties of one resource; a null value removes one.</summary>
    public static void Change(ClusterClient client, string type, string name, (string Name, string? Value)[] configs) =>
        Send(client, "incrementalAlterConfigs", type, name, ConfigRequests.Alter(TypeOf(type), name, configs));

    /// <summary>All properties of one resource.</summary>
    public static IEnumerable<KeyValuePair<string, string?>> Values(ClusterClient client, string type, string name) =>
        Read(client, type, name).Select(static config => new KeyValuePair<string, string?>(config.Name, config.Value));

    // Scripts rely on this tool to behave as Apache Kafka's, so only a person is asked.
    private static void ConfirmRisks(
        ToolContext context, ClusterClient client, string type, string name, (string Name, string? Value)[] configs)
    {
        bool isJudged = type is ConfigEntities.Topics or ConfigEntities.Brokers && configs.Any(config =>
            (type == ConfigEntities.Topics ? config.Name : NodeConfiguration.TopicPropertyOf(config.Name)?.Name) is { } property
            && !ChangeRisk.Harmless.Contains(property));
        if (!isJudged) return;
        IncrementalAlterConfigsRequest trial = ConfigRequests.Alter(TypeOf(type), name, configs);
        trial.ValidateOnly = true;
        Send(client, "incrementalAlterConfigs", type, name, trial);
        RiskReport.AskOrWarn(context, FindRisks(client, type, name, configs.DistinctBy(static config => config.Name).ToDictionary()));
    }

    private static string[] FindRisks(ClusterClient client, string type, string name, Dictionary<string, string?> changes)
    {
        const string Unchecked = "It was not checked whether this change can delete records or weakens durability";
        if (client.Settings.AreControllers) return [$"{Unchecked}, which needs --bootstrap-server."];
        try
        {
            RiskReport report = new(client, changes);
            return type == ConfigEntities.Topics ? report.OfTopic(name)
                : report.OfBrokers(new(client), name == "" ? null : int.Parse(name));
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return [$"{Unchecked}: {cause.Message}"];
        }
    }

    private static Entry[] Read(ClusterClient client, string type, string name)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(TypeOf(type), [name]);
        request.IncludeSynonyms = true;
        return Send(client, "describeConfigs", type, name, request).Results[0].Configs;
    }

    /// <summary>A request about one broker's configs or loggers goes to that broker.</summary>
    private static TResponse Send<TResponse>(ClusterClient client, string call, string type, string name, IRequestFor<TResponse> request)
        where TResponse : class, IMessage<TResponse>, IErrorResponse =>
        name.Length > 0 && (type == ConfigEntities.Loggers
            || (type == ConfigEntities.Brokers && (!client.Settings.AreControllers || request is DescribeConfigsRequest)))
            ? client.CallBroker(call, int.Parse(name), request, ResponseErrors.First) : client.Call(call, request, ResponseErrors.First);

    private static List<string> Names(ClusterClient client, string type) => type switch
    {
        ConfigEntities.Topics => TopicsTool.Find(client, null, withoutInternal: false).InHashOrder(),
        ConfigEntities.Brokers => [.. client.Describe().Brokers.Select(static broker => $"{broker.BrokerId}").Order(), ""],
        ConfigEntities.Loggers => [.. client.Describe().Brokers.Select(static broker => $"{broker.BrokerId}").Order()],
        ConfigEntities.Groups =>
            [.. GroupListing.All(client).Select(static group => group.GroupId).Union(Listed(client, ConfigResourceType.Group))
                .Order(StringComparer.Ordinal)],
        _ => Listed(client, ConfigResourceType.ClientMetrics),
    };

    /// <summary>The names of resources that have properties of their own.</summary>
    public static List<string> Listed(ClusterClient client, ConfigResourceType type) =>
    [
        .. client.Call(
            "listConfigResources", new ListConfigResourcesRequest { ResourceTypes = [(sbyte)type] },
                static response => (response.ErrorCode, null))
            .ConfigResources.Where(resource => resource.ResourceType == (sbyte)type).Select(static resource => resource.ResourceName),
    ];

    private static bool IsOwn(string type, string name, Entry entry) => (ConfigSource)entry.ConfigSource == type switch
    {
        ConfigEntities.Topics => ConfigSource.DynamicTopic,
        ConfigEntities.Brokers => name.Length == 0 ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicBroker,
        ConfigEntities.Groups => ConfigSource.Group,
        ConfigEntities.Metrics => ConfigSource.ClientMetrics,
        _ => (ConfigSource)entry.ConfigSource,
    };

    private static ConfigResourceType TypeOf(string type) => type switch
    {
        ConfigEntities.Topics => ConfigResourceType.Topic,
        ConfigEntities.Brokers => ConfigResourceType.Broker,
        ConfigEntities.Loggers => ConfigResourceType.BrokerLogger,
        ConfigEntities.Groups => ConfigResourceType.Group,
        _ => ConfigResourceType.ClientMetrics,
    };

    private static string SourceName(sbyte source) => (ConfigSource)source switch
    {
        ConfigSource.DynamicTopic => "DYNAMIC_TOPIC_CONFIG",
        ConfigSource.DynamicBroker => "DYNAMIC_BROKER_CONFIG",
        ConfigSource.DynamicDefaultBroker => "DYNAMIC_DEFAULT_BROKER_CONFIG",
        ConfigSource.StaticBroker => "STATIC_BROKER_CONFIG",
        ConfigSource.Default => "DEFAULT_CONFIG",
        ConfigSource.DynamicBrokerLogger => "DYNAMIC_BROKER_LOGGER_CONFIG",
        ConfigSource.ClientMetrics => "DYNAMIC_CLIENT_METRICS_CONFIG",
        ConfigSource.Group => "DYNAMIC_GROUP_CONFIG",
        _ => "UNKNOWN",
    };
}
