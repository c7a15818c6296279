using System.Collections.Immutable;
using System.Text;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Decides IncrementalAlterConfigs (KIP-339) and the older AlterConfigs, which replaces all properties of a resource.
/// Each resource is decided on its own, but topic rules see the changes of those before it.
/// </summary>
internal static class AlterConfigsCommand
{
    private const string MinInSyncReplicas = "min.insync.replicas";
    private const string Cordons = "cordoned.log.dirs";

    public static Decision<IncrementalAlterConfigsResponse> Decide(ControllerContext context, IncrementalAlterConfigsRequest request)
    {
        var records = new List<IMessage>();
        HashSet<(sbyte, string)> repeated = Repeated(
            request.Resources.Select(static resource => (resource.ResourceType, resource.ResourceName)));
        var responses = new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse[request.Resources.Length];
        for (int index = 0; index < responses.Length; index++)
        {
            IncrementalAlterConfigsRequest.AlterConfigsResource resource = request.Resources[index];
            var target = new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName);
            int decided = records.Count;
            CommandError? error = repeated.Contains((resource.ResourceType, resource.ResourceName))
                ? RepeatedResource()
                : DecideIncremental(context, target, resource.Configs, records);
            context = After(context, records[decided..]);
            responses[index] = new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
            };
        }

        return DecisionOf(request.ValidateOnly ? [] : records, new IncrementalAlterConfigsResponse { Responses = responses });
    }

    public static Decision<AlterConfigsResponse> Decide(ControllerContext context, AlterConfigsRequest request)
    {
        var records = new List<IMessage>();
        HashSet<(sbyte, string)> repeated = Repeated(
            request.Resources.Select(static resource => (resource.ResourceType, resource.ResourceName)));
        var responses = new AlterConfigsResponse.AlterConfigsResourceResponse[request.Resources.Length];
        for (int index = 0; index < responses.Length; index++)
        {
            AlterConfigsRequest.AlterConfigsResource resource = request.Resources[index];
            var target = new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName);
            int decided = records.Count;
            CommandError? error = repeated.Contains((resource.ResourceType, resource.ResourceName))
                ? RepeatedResource()
                : DecideReplacement(context, target, resource.Configs, records);
            context = After(context, records[decided..]);
            responses[index] = new AlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
            };
        }

        return DecisionOf(request.ValidateOnly ? [] : records, new AlterConfigsResponse { Responses = responses });
    }

    // An outage may have more offline partitions than one batch has records, and must not keep an operator from changing the minimum.
    private static Decision<T> DecisionOf<T>(List<IMessage> records, T response) =>
        new(records, response) { IsAtomic = !records.Exists(static record => record is PartitionChangeRecord) };

    // Two changes that each keep a rule may break it together. Without rules, all resources are decided on one image, as in Kafka.
    private static ControllerContext After(ControllerContext context, List<IMessage> records)
    {
        if (context.Rules.IsEmpty || records.Count == 0) return context;
        MetadataDelta delta = new(context.Image);
        foreach (ConfigRecord record in records.OfType<ConfigRecord>()) delta.Apply(record);
        return context with { Image = delta.ToImage(context.Image.Offset, context.Image.Epoch) };
    }

    private static HashSet<(sbyte, string)> Repeated(IEnumerable<(sbyte, string)> resources)
    {
        var seen = new HashSet<(sbyte, string)>();
        return [.. resources.Where(resource => !seen.Add(resource)).ToArray()];
    }

    private static CommandError RepeatedResource() => Refuse("Each resource must appear at most once.");

    private static CommandError Refuse(string message) => new(ErrorCode.InvalidRequest, message);

    private static CommandError? DecideIncremental(
        ControllerContext context, ConfigResource resource, IncrementalAlterConfigsRequest.AlterableConfig[] changes,
        List<IMessage> records)
    {
        string[] names = changes.ToArray(static change => change.Name);
        CommandError? error = CheckNames(names)
            ?? CheckNulls(changes.Where(static change => change.Value is null && change.Operation() != ConfigOperation.Delete)
                .Select(static change => change.Name))
            ?? CheckResource(context, resource)
            ?? changes.Select(change => CheckOperation(resource, change)).FirstOrDefault(static refusal => refusal is not null);
        if (error is not null) return error;
        ImmutableSortedDictionary<string, string> before = context.Image.ConfigsOf(resource);
        ImmutableSortedDictionary<string, string> after =
            ConfigOperations.Apply(before, changes, name => before.GetValueOrDefault(name) ?? InheritedList(context, resource, name));
        return Finish(context, new(resource, before, after), names, records);
    }

    private static CommandError? CheckOperation(ConfigResource resource, IncrementalAlterConfigsRequest.AlterableConfig change)
    {
        if (change.Operation() is ConfigOperation.Set or ConfigOperation.Delete) return null;
        if (!Enum.IsDefined(change.Operation())) return new(ErrorCode.InvalidRequest, null);
        string verb = change.Operation() == ConfigOperation.Append ? "APPEND" : "SUBTRACT";
        return DefinitionOf(resource, change.Name)?.Type == ConfigType.List
            ? null : new(ErrorCode.InvalidConfig, $"Can't {verb} to key {change.Name} because its type is not LIST.");
    }

    private static CommandError? DecideReplacement(
        ControllerContext context, ConfigResource resource, AlterConfigsRequest.AlterableConfig[] values, List<IMessage> records)
    {
        CommandError? error = CheckNames(values.Select(static value => value.Name)) ??
            CheckNulls(values.Where(static value => value.Value is null).Select(static value => value.Name)) ??
            CheckResource(context, resource);
        if (error is not null) return error;
        ImmutableSortedDictionary<string, string> before = context.Image.ConfigsOf(resource);
        ImmutableSortedDictionary<string, string> after = values.ToImmutableSortedDictionary(
            static value => value.Name, static value => value.Value!, StringComparer.Ordinal);

        // KIP-966: the cluster's min.insync.replicas stays when an old client replaces "all" properties without naming it.
        if (context.Image.HasEligibleLeaderReplicas && resource == ConfigResource.AllBrokers
            && before.TryGetValue(MinInSyncReplicas, out string? least))
        {
            after = after.ContainsKey(MinInSyncReplicas) ? after : after.SetItem(MinInSyncReplicas, least);
        }

        // A client that replaces "all" properties knows only those of Kafka.
        if (resource == ConfigResource.AllBrokers)
        {
            after = after.AddRange(before.Where(pair => OwnSettings.Find(pair.Key) is not null && !after.ContainsKey(pair.Key)));
        }

        return Finish(context, new(resource, before, after), before.Keys.Union(after.Keys), records);
    }

    private static CommandError? CheckNames(IEnumerable<string> names)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        return names.All(seen.Add) ? null : Refuse("Error due to duplicate config keys");
    }

    private static CommandError? CheckNulls(IEnumerable<string> namesWithNull)
    {
        string names = string.Join(",", namesWithNull);
        return names.Length == 0 ? null : Refuse($"Null value not supported for : {names}");
    }

    private static CommandError? CheckResource(ControllerContext context, ConfigResource resource)
    {
        switch (resource.Type)
        {
            case ConfigResourceType.Topic when resource.Name.Length == 0:
                return Refuse("Default topic resources are not allowed.");
            case ConfigResourceType.Topic when TopicName.FindProblem(resource.Name) is { } problem:
                return new CommandError(ErrorCode.InvalidTopicException, problem);
            case ConfigResourceType.Topic when context.Image.Topic(resource.Name) is null:
                return new CommandError(ErrorCode.UnknownTopicOrPartition, $"The topic '{resource.Name}' does not exist.");
            case ConfigResourceType.Group when resource.Name.Length == 0:
                return Refuse("Default group resources are not allowed.");
            case ConfigResourceType.ClientMetrics when resource.Name.Length == 0:
                return Refuse("Subscription name can't be empty");
            case ConfigResourceType.Broker when resource.Name.Length > 0:
                if (!int.TryParse(resource.Name, out int id)) return Refuse($"Node id must be an integer, but it is: {resource.Name}");
                return id == context.Settings.NodeId || context.Image.Brokers.ContainsKey(id) || context.Image.Controllers.ContainsKey(id)
                    ? null
                    : Refuse($"Unexpected broker id, expected {context.Settings.NodeId}, but received {resource.Name}");
            case ConfigResourceType.Topic or ConfigResourceType.Broker or ConfigResourceType.Group or ConfigResourceType.ClientMetrics:
                return null;
            default:
                return Refuse($"Unknown resource type {(sbyte)resource.Type}");
        }
    }

    private static ConfigDefinition? DefinitionOf(ConfigResource resource, string name) => resource.Type switch
    {
        ConfigResourceType.Topic => ConfigDefinitions.Topic.Find(name),
        ConfigResourceType.Broker => ConfigDefinitions.Broker.Find(name),
        ConfigResourceType.Group => ConfigDefinitions.Group.Find(name),
        _ => ConfigDefinitions.ClientMetrics.Find(name),
    };

    private static string? InheritedList(ControllerContext context, ConfigResource resource, string name) => resource.Type switch
    {
        ConfigResourceType.Topic =>
            context.Resolver.TopicValues(ImmutableSortedDictionary<string, string>.Empty, DynamicBrokerConfigs.None).Printed(name),
        ConfigResourceType.Broker => context.Resolver.BrokerValue(name, DynamicBrokerConfigs.None),
        _ => DefinitionOf(resource, name)?.Default,
    };

    private static CommandError? Finish(ControllerContext context, ConfigChange change, IEnumerable<string> touched, List<IMessage> records)
    {
        var (resource, before, after) = change;
        ConfigProblem? problem = CheckLengths(after) ?? CheckAll(context, change) ?? CheckMinInSyncReplicas(context, change)
            ?? (resource.Type == ConfigResourceType.Topic ? TopicConfigRules.CheckChange(before, after, context.Resolver) : null)
            ?? (resource.Type == ConfigResourceType.Broker ? CheckReadAtStart(context, change) : null);
        if (problem is not null)
        {
            return new CommandError(problem.IsInvalidRequest ? ErrorCode.InvalidRequest : ErrorCode.InvalidConfig, problem.Message);
        }

        if (change.Written.Any(static pair => TopicRules.ExemptsGroup(pair.Key, pair.Value))
            && context.Image.ForeignNodes() is [var foreign, ..])
        {
            return Refuse($"Node {foreign} knows no groups, and would not enforce a rule that exempts one. Upgrade it, or exempt users.");
        }

        if (CommandError.OfRule(CheckRules(context, change)) is { } violation) return violation;
        bool changesMinInSync = false;
        foreach (string name in touched)
        {
            string? value = after.GetValueOrDefault(name);
            if (name == Cordons && resource.Type == ConfigResourceType.Broker
                && !RecordVersions.KeepsCordons(context.Image.MetadataVersion))
            {
                return new CommandError(ErrorCode.InvalidConfig, RecordVersions.CordonsUnsupportedMessage);
            }

            if (value == before.GetValueOrDefault(name))
            {
                // The record makes the broker reload what the property refers to, such as a key store that was replaced in place.
                if (resource.Type == ConfigResourceType.Broker && value is not null) records.Add(Record(resource, name, value));
                continue;
            }

            records.Add(Record(resource, name, value));
            changesMinInSync |= name == MinInSyncReplicas;
        }

        if (changesMinInSync && resource.Type is ConfigResourceType.Topic or ConfigResourceType.Broker)
        {
            TopicImage? topic = resource.Type == ConfigResourceType.Topic ? context.Image.Topic(resource.Name) : null;
            records.AddRange(EligibleLeaders.AfterChangedMinimum(context.Image, topic));
        }

        return null;
    }

    private static string? CheckRules(ControllerContext context, ConfigChange change)
    {
        var (resource, before, after) = change;
        if (resource.Type == ConfigResourceType.Topic && StateTopics.CheckChange(context, change) is { } harm) return harm;
        if (context.Rules.IsEmpty) return null;
        return resource.Type switch
        {
            ConfigResourceType.Topic => context.DynamicOfBrokers.Select(CheckTopic).OfType<string>().FirstOrDefault(),
            ConfigResourceType.Broker when resource.Name.Length > 0 => CheckDefaults(context.Dynamic),
            ConfigResourceType.Broker => context.DynamicOfBrokers.Where(static dynamic => dynamic.OfBroker.Count > 0)
                .Prepend(DynamicBrokerConfigs.None).Select(CheckDefaults).OfType<string>().FirstOrDefault(),
            _ => null,
        };

        string? CheckTopic(DynamicBrokerConfigs dynamic) => context.Rules.CheckConfigs(
            resource.Name, context.Principal, context.Resolver.TopicValues(before, dynamic), context.Resolver.TopicValues(after, dynamic));

        string? CheckDefaults(DynamicBrokerConfigs dynamic) => context.Rules.CheckDefaults(
            context.Image, context.Principal, With(change.Replace(dynamic, before)), With(change.Replace(dynamic, after)));

        Func<IReadOnlyDictionary<string, string>, ConfigValues> With(DynamicBrokerConfigs dynamic) =>
            own => context.Resolver.TopicValues(own, dynamic);
    }

    private static ConfigRecord Record(ConfigResource resource, string name, string? value) =>
        new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Name = name, Value = value };

    private static ConfigProblem? CheckMinInSyncReplicas(ControllerContext context, ConfigChange change)
    {
        var (resource, before, after) = change;
        if (!context.Image.HasEligibleLeaderReplicas || resource.Type != ConfigResourceType.Broker) return null;
        if (resource.Name.Length > 0)
        {
            return after.GetValueOrDefault(MinInSyncReplicas) != before.GetValueOrDefault(MinInSyncReplicas)
                ? ConfigProblem.Config("Broker-level min.insync.replicas cannot be altered while ELR is enabled.")
                : null;
        }

        return before.ContainsKey(MinInSyncReplicas) && !after.ContainsKey(MinInSyncReplicas)
            ? ConfigProblem.Config("Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
            : null;
    }

    // A record cannot hold more, and appending to a list can get there.
    private static ConfigProblem? CheckLengths(IReadOnlyDictionary<string, string> after) =>
        after.Keys.FirstOrDefault(name => Encoding.UTF8.GetByteCount(after[name]) > short.MaxValue) is { } name
            ? ConfigProblem.Config($"The value of {name} would be longer than {short.MaxValue} bytes.") : null;

    // One that is already stored may stay, and may be deleted.
    private static ConfigProblem? CheckReadAtStart(ControllerContext context, ConfigChange change)
    {
        string[] names = [.. change.Written.Select(static config => config.Key).Where(context.Settings.IsReadOnlyAtStart)];
        return names.Length == 0 ? null : ConfigProblem.Request(
            $"Cannot update these configs dynamically: [{string.Join(", ", names)}]. Change the properties file, and restart the node.");
    }

    private static ConfigProblem? CheckAll(ControllerContext context, ConfigChange change)
    {
        ConfigResource resource = change.Resource;
        Dictionary<string, string> judged = StoredValues.ToJudge(resource, change.Before, change.After);
        return resource.Type switch
        {
            ConfigResourceType.Topic => TopicConfigRules.Check(judged, context.Resolver, context.Dynamic),
            ConfigResourceType.Broker => BrokerConfigRules.CheckDynamic(judged, resource.Name.Length > 0, KnownValuesOf(context, resource))
                ?? CheckTogether(context, change with { After = judged }),

            // Values beyond this node's bounds can be deleted one by one, but not replaced by others that break the same bound.
            ConfigResourceType.Group => change.OnlyDeletes && CheckGroup(change.Before) is not null ? null : CheckGroup(judged),
            _ => ClientMetricsConfigRules.Check(judged),
        };

        ConfigProblem? CheckGroup(IReadOnlyDictionary<string, string> configs) =>
            GroupConfigRules.Check(configs, context.Resolver, context.Dynamic);
    }

    // Another node has its own properties file, and validates a change against it before forwarding the request.
    private static ConfigValues? KnownValuesOf(ControllerContext context, ConfigResource resource)
    {
        int id = context.Settings.NodeId;
        bool isOneBroker = resource.Name.Length > 0;
        bool isKnown = isOneBroker ? resource == ConfigResource.Broker(id) : context.Image.Brokers.ContainsKey(id);
        return isKnown ? context.Resolver.BrokerValues(context.Dynamic.AtLevel(isOneBroker)) : null;
    }

    private static ConfigProblem? CheckTogether(ControllerContext context, ConfigChange change)
    {
        return change.NewConflict(FindConflict(change.Before), FindConflict(change.After)) is { } reason
            ? ConfigProblem.Request(reason) : null;

        string? FindConflict(IReadOnlyDictionary<string, string> configs)
        {
            ConfigValues values = context.Resolver.BrokerValues(change.Replace(context.Dynamic, configs));

            // Only this node's directories are known here.
            return BrokerConfigRules.CheckTogether(values)?.Message
                ?? (change.Resource == ConfigResource.Broker(context.Settings.NodeId) ? BrokerConfigRules.CheckCordons(values) : null);
        }
    }
}
