using System.Collections.Immutable;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>The stored values that this node cannot apply. Each is logged when it appears. Thread-safe.</summary>
internal sealed partial class UnusableValues(BrokerConfig config, ClusterView cluster, NodeProtection protection, ILogger logger)
{
    // Thousands of topics may have the same value.
    private const int LoggedMax = 20;

    private readonly Lock _finding = new();
    private readonly Lock _reporting = new();
    private readonly SortedDictionary<string, string[]> _bySource = new(StringComparer.Ordinal);
    private readonly ConfigResource _own = ConfigResource.Broker(config.NodeId);
    private Dictionary<ConfigResource, (object Configs, string[] Lines)> _byResource = [];
    private (object? Configs, object? Quotas) _examined;
    private KeyValuePair<string, string>[] _usableSecurity = [];

    public NodeService CreateService() => NodeService.Of(
        "stored values",
        () => cluster.Publisher.Subscribe(_ => FindLater(), (before, after, _) =>
        {
            if (!ReferenceEquals(before.Configs, after.Configs) || !ReferenceEquals(before.ClientQuotas, after.ClientQuotas)) FindLater();
        }),
        static () => { });

    /// <summary>A line for each value. It may read key stores, so it must not run on a network thread.</summary>
    public string[] Find()
    {
        lock (_finding)
        {
            MetadataImage image = cluster.Image;
            if (_examined != (image.Configs, image.ClientQuotas))
            {
                Report("image", [.. FindInResources(image), .. StoredValues.FindUnusableQuotas(image)]);
                _examined = (image.Configs, image.ClientQuotas);
            }

            Report("node", FindOnThisNode(image.DynamicConfigsOf(config.NodeId)) is { } problem
                ? [$"The dynamic properties of node {config.NodeId} cannot be applied: {problem}"] : []);
        }

        lock (_reporting) return [.. _bySource.Values.SelectMany(static lines => lines)];
    }

    /// <summary>Replaces the lines of one source, such as a part that finds out only by trying.</summary>
    public void Report(string source, IEnumerable<string> lines)
    {
        string[] all = [.. lines.Select(static line => ConfigText.Abridge(line))];
        string[] added;
        lock (_reporting)
        {
            added = [.. all.Except(_bySource.GetValueOrDefault(source, []))];
            _bySource[source] = all;
        }

        foreach (string line in added.Take(LoggedMax)) Unusable(logger, line.TrimEnd('.'));
        if (added.Length > LoggedMax) MoreUnusable(logger, added.Length - LoggedMax);
    }

    private void FindLater() => Workers.Run(Find).LogFailure("check of stored values");

    private IEnumerable<string> FindInResources(MetadataImage image)
    {
        _byResource = image.Configs
            .Where(each => each.Key.Type != ConfigResourceType.Broker || each.Key.Name.Length == 0 || each.Key == _own)
            .ToDictionary(static each => each.Key, each =>
                _byResource.TryGetValue(each.Key, out var known) && ReferenceEquals(known.Configs, each.Value)
                    ? known : (each.Value, FindIn(each.Key, each.Value)));
        return _byResource.Where(static each => each.Value.Lines.Length > 0)
            .OrderBy(static each => each.Key.Type != ConfigResourceType.Broker)
            .ThenBy(static each => each.Key.Name, StringComparer.Ordinal).SelectMany(static each => each.Value.Lines);
    }

    private string[] FindIn(ConfigResource resource, ImmutableSortedDictionary<string, string> configs) =>
    [
        .. StoredValues.FindUnusable(resource, configs),
        .. from name in configs.Keys
           where resource.Type == ConfigResourceType.Broker && PropertyCatalog.IsReadOnlyAtStart(name)
           select StoredValues.Describe(resource, name, "it is read only from the properties file"),
        .. FindBeyondBounds(resource, configs),
    ];

    private IEnumerable<string> FindBeyondBounds(ConfigResource resource, ImmutableSortedDictionary<string, string> configs) =>
        resource.Type == ConfigResourceType.Group
        && GroupConfigRules.Check(StoredValues.ToJudge(resource, configs, configs), config.Resolver, DynamicBrokerConfigs.None)
            is { } problem
            ? [StoredValues.Describe(resource, "A property", problem.Message)] : [];

    // Values that conflict with each other or with the properties file, and security that the node's files do not support.
    private string? FindOnThisNode(DynamicBrokerConfigs dynamic)
    {
        try
        {
            _ = config.With(dynamic);
        }
        catch (BrokerConfigException conflict)
        {
            return conflict.Message;
        }

        // Stores are slow to open. They are opened again only while they fail, because a new file may be the cure.
        KeyValuePair<string, string>[] security =
            [.. dynamic.OfCluster.Concat(dynamic.OfBroker).Where(static each => StaticSecurity.IsValidatedByItsNode(each.Key))];
        if (security.SequenceEqual(_usableSecurity)) return null;
        string? problem = protection.FindProblem(dynamic, [.. security.Select(static each => each.Key)]);
        if (problem is null) _usableSecurity = security;
        return problem;
    }

    [LoggerMessage(7304, LogLevel.Warning, "{Problem}. Correct or delete the value with kafka-configs.sh.")]
    private static partial void Unusable(ILogger logger, string problem);

    [LoggerMessage(7305, LogLevel.Warning, "{Count} more stored values cannot be applied. kafka-broker doctor lists those that are left.")]
    private static partial void MoreUnusable(ILogger logger, int count);
}
