using System.Collections.Immutable;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Asks <see cref="ChangeRisk"/> about each topic that a change of properties reaches, and counts the messages at risk.</summary>
internal static class LossPreview
{
    /// <summary>Takes the arguments of configs/set, and changes nothing.</summary>
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (ConfigResourceType type, string name, _) = ConfigCalls.ResourceOf(call.Given);
        ConfigResource changed = new(type, name);
        MetadataImage image = call.Node.Image;
        ImmutableSortedDictionary<string, string> wanted = call.Given.Items("configs").Aggregate(
            image.ConfigsOf(changed),
            static (all, one) => one.TextOrNull("value") is { } text ? all.SetItem(one.Text("name"), text) : all.Remove(one.Text("name")));

        // Most topics, and most brokers, share their properties with others.
        ConfigResource[] brokers = type == ConfigResourceType.Broker && name != "" ? [changed]
            : [.. image.Brokers.Keys.Append(call.Node.Config.NodeId).Select(ConfigResource.Broker).DistinctBy(image.ConfigsOf)];
        var found = (await FindReachedAsync(call, changed).WithoutHostPool()).Select(ConfigResource.Topic).GroupBy(image.ConfigsOf)
            .SelectMany(alike => brokers.SelectMany(broker => Judge(alike.First(), broker)).Distinct().Select(risk => (alike, risk)))
            .ToLookup(static each => each.risk.Kind);
        (Dictionary<string, long> ages, Dictionary<string, long> sizes) = (LimitsOf(RiskKind.Age), LimitsOf(RiskKind.Size));
        Loss loss = ages.Count + sizes.Count == 0 ? new() : await CountAsync(call, ages, sizes).WithoutHostPool();
        return new()
        {
            ["ms"] = ages.Values.Min(static ms => (long?)ms),
            ["count"] = loss.Older,
            ["isPartial"] = loss.IsPartial,
            ["bytes"] = sizes.Values.Min(static bytes => (long?)bytes),
            ["excessCount"] = sizes.Count == 0 ? null : loss.Excess,
            ["excessBytes"] = sizes.Count == 0 ? null : loss.ExcessBytes,
            ["compacts"] = found.Contains(RiskKind.Compaction),
            ["dropsTombstones"] = found.Contains(RiskKind.Tombstones),
            ["isSooner"] = found.Contains(RiskKind.Sooner),
            ["dropsRemote"] = found.Contains(RiskKind.Remote),
            ["weakens"] = found.Contains(RiskKind.Durability),
        };

        // By topic, the lowest that any broker would apply.
        Dictionary<string, long> LimitsOf(RiskKind kind) => found[kind]
            .SelectMany(static each => each.alike, static (each, topic) => (topic.Name, each.risk.Limit))
            .OrderBy(static each => each.Limit).DistinctBy(static each => each.Name).ToDictionary();

        ChangeRisk[] Judge(ConfigResource topic, ConfigResource broker)
        {
            return ChangeRisk.Find(ValuesOf(image.ConfigsOf), ValuesOf(each => each == changed ? wanted : image.ConfigsOf(each)));

            Func<string, string?> ValuesOf(Func<ConfigResource, IReadOnlyDictionary<string, string>> configsOf) => call.Node.Config
                .Resolver.TopicValues(configsOf(topic), new(configsOf(broker), configsOf(ConfigResource.AllBrokers))).Printed;
        }
    }

    // Never too low. So all offsets of a log count if it is too long to be read, or if its size is unknown.
    private static async Task<Loss> CountAsync(ConsoleCall call, Dictionary<string, long> ages, Dictionary<string, long> sizes)
    {
        HashSet<string> names = [.. ages.Keys, .. sizes.Keys];
        Topic[] topics = Array.FindAll(await call.Link.FindTopicsAsync().WithoutHostPool(), topic => names.Contains(topic.Name!));
        List<LedPartition> partitions = [.. topics.SelectMany(LedPartition.AllOf)];
        var ranges = await call.Link.FindRangesAsync(partitions).WithoutHostPool();
        if (sizes.Count > 0) call.Session.Cache.Invalidate();
        ClusterSnapshot? snapshot = sizes.Count == 0 ? null : (await call.GetOverviewAsync().WithoutHostPool()).Snapshot;
        MessageCounter counter = new(call.Link, topics);
        Loss loss = new() { IsPartial = topics.Length < names.Count || ranges.Count < partitions.Count };
        foreach (LedPartition partition in partitions)
        {
            if (ranges.GetValueOrDefault(partition.Key) is not { Count: > 0 } range) continue;
            if (ages.TryGetValue(partition.Topic, out long ageMs) && call.Node.WallClockMs - ageMs is > 0 and var beforeMs)
            {
                loss.Older += await counter.CountOlderAsync(partition, range, beforeMs).WithoutHostPool() ?? range.Count;
            }

            if (!sizes.TryGetValue(partition.Topic, out long limit)) continue;

            // At least retention.bytes stay. They include the remote segments, which the log directories do not report.
            long? excess = call.Node.Image.IsTiered(partition.Topic) ? null : snapshot!.BytesOf(partition.Key) - limit;
            if (excess <= 0) continue;
            loss.ExcessBytes += excess;
            loss.Excess += (excess is null ? null : await counter.CountFirstBytesAsync(partition, range, excess.Value).WithoutHostPool())
                ?? range.Count;
        }

        return loss;
    }

    // None for a user whose change will be refused, who must not learn the limits in this way.
    private static async Task<IEnumerable<string>> FindReachedAsync(ConsoleCall call, ConfigResource changed)
    {
        if (changed.Type == ConfigResourceType.Topic)
        {
            Topic topic = await call.Link.FindTopicAsync(changed.Name).WithoutHostPool();
            return topic.Allows(AclOperation.AlterConfigs) ? [changed.Name] : [];
        }

        bool mayAlter = (await call.Link.FindAuthorizedOperationsAsync().WithoutHostPool()).Has(AclOperation.AlterConfigs);
        return changed.Type == ConfigResourceType.Broker && mayAlter
            ? call.Node.Image.TopicsById.Values.Select(static each => each.Name) : [];
    }

    private sealed class Loss
    {
        public bool IsPartial { get; init; }

        /// <summary>The messages that are older than retention.ms.</summary>
        public long Older { get; set; }

        /// <summary>The messages that are beyond retention.bytes.</summary>
        public long Excess { get; set; }

        /// <summary>Their size in one replica; null if it is not known.</summary>
        public long? ExcessBytes { get; set; } = 0;
    }
}
