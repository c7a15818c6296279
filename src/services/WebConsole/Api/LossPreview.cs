using System.Collections.Immutable;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>
/// What a change of properties can delete. It compares the limits that are in force before and after the change, because a default or a
/// policy can shorten them too.
/// </summary>
internal static class LossPreview
{
    /// <summary>Takes the arguments of configs/set, and changes nothing. Whole segments are deleted, so some messages may stay.</summary>
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (ConfigResourceType type, string name, int? broker) = ConfigCalls.ResourceOf(call.Given);
        ConfigResource changed = new(type, name);
        MetadataImage image = call.Node.Image;
        ImmutableSortedDictionary<string, string> wanted = call.Given.Items("configs").Aggregate(
            image.ConfigsOf(changed),
            static (all, one) => one.TextOrNull("value") is { } text ? all.SetItem(one.Text("name"), text) : all.Remove(one.Text("name")));
        var topics = (await FindAffectedAsync(call, changed).WithoutHostPool()).ToArray(topic => (
            Topic: topic,
            Now: LimitsOf(topic, image.ConfigsOf),
            Next: LimitsOf(topic, resource => resource == changed ? wanted : image.ConfigsOf(resource))));

        // A longer retention counts too, because it ends the default's exception for records that were already old when written.
        (long count, bool isPartial) = (0, false);
        foreach (var alike in topics.Where(static each => each.Next.Ms != each.Now.Ms && each.Next.Ms < long.MaxValue)
            .GroupBy(static each => each.Next.Ms))
        {
            List<LedPartition> partitions = [.. alike.SelectMany(static each => LedPartition.AllOf(each.Topic))];
            var all = await call.Link.FindRangesAsync(partitions).WithoutHostPool();
            var kept = await call.Link.FindRangesAsync(partitions, Math.Max(0, call.Node.WallClockMs - alike.Key)).WithoutHostPool();
            long[] counts = [.. from log in all where kept.ContainsKey(log.Key) select kept[log.Key].Start - log.Value.Start];
            (count, isPartial) = (count + counts.Sum(), isPartial || counts.Length < partitions.Count);
        }

        return new()
        {
            ["count"] = count,
            ["isPartial"] = isPartial,
            ["bytes"] = topics.Where(static each => each.Next.Bytes < each.Now.Bytes).Min(static each => (long?)each.Next.Bytes),
            ["compacts"] = topics.Any(static each => each.Next.IsCompacted && !each.Now.IsCompacted),
        };

        Limits LimitsOf(Topic topic, Func<ConfigResource, IReadOnlyDictionary<string, string>> configsOf) =>
            Limits.Of(call.Node.Config.Resolver.TopicValues(
                configsOf(ConfigResource.Topic(topic.Name!)),
                new(configsOf(ConfigResource.Broker(broker ?? call.Node.Config.NodeId)), configsOf(ConfigResource.AllBrokers))));
    }

    // None for a user whose change will be refused, who must not learn the limits in this way.
    private static async Task<IEnumerable<Topic>> FindAffectedAsync(ConsoleCall call, ConfigResource changed)
    {
        if (changed.Type == ConfigResourceType.Topic)
        {
            Topic topic = await call.Link.FindTopicAsync(changed.Name).WithoutHostPool();
            return topic.Allows(AclOperation.AlterConfigs) ? [topic] : [];
        }

        bool mayAlter = (await call.Link.FindAuthorizedOperationsAsync().WithoutHostPool()).Has(AclOperation.AlterConfigs);
        return changed.Type == ConfigResourceType.Broker && mayAlter ? await call.Link.FindTopicsAsync().WithoutHostPool() : [];
    }

    /// <summary>A limit that does not apply is the largest number.</summary>
    private sealed record Limits(long Ms, long Bytes, bool IsCompacted)
    {
        public static Limits Of(ConfigValues topic)
        {
            IReadOnlyList<string> policy = topic.Get(TopicDefinitions.CleanupPolicy);
            return new(InForce(TopicDefinitions.RetentionMs), InForce(TopicDefinitions.RetentionBytes), policy.Contains("compact"));

            long InForce(ConfigDefinition<long> limit) =>
                policy.Contains("delete") && topic.Get(limit) >= 0 ? topic.Get(limit) : long.MaxValue;
        }
    }
}
