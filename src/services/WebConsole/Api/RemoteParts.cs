using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Adds the remote size and the records that are not copied to the description of a tiered topic.</summary>
internal static class RemoteParts
{
    private const string Enable = "remote.storage.enable";

    /// <param name="description">The topic, with its partitions in order under "logs".</param>
    public static async Task AddAsync(
        ConsoleCall call, MetadataResponse.MetadataResponseTopic topic, ClusterSnapshot snapshot, JsonObject description)
    {
        if (!await IsTieredAsync(call, topic).WithoutHostPool()) return;
        List<LedPartition> partitions = [.. LedPartition.AllOf(topic)];
        Task<long?[]> finding = Task.WhenAll(partitions.ToArray(
            partition => call.Node.FindRemoteBytesAsync(new TopicIdPartition(partition.TopicId, partition.Index))));
        Dictionary<TopicPartition, long> copied =
            await LogRanges.SendAsync(call.Link, partitions, OffsetListing.LatestTiered).WithoutHostPool();
        long?[] sizes = await finding.WithoutHostPool();
        long?[] uncopied = partitions.ToArray(partition =>
            snapshot.Ranges.GetValueOrDefault(partition.Key) is { } range && copied.TryGetValue(partition.Key, out long last)
                ? range.End - range.Clamp(last + 1) : (long?)null);
        foreach ((int index, JsonNode? log) in description["logs"]!.AsArray().Index())
        {
            // A user who may not see the local size does not see the remote one.
            if (log!["bytes"] is null) sizes[index] = null;
            log["remoteBytes"] = sizes[index];
            log["uncopied"] = uncopied[index];
        }

        description["isTiered"] = true;
        description["remoteBytes"] = sizes.Contains(null) ? null : sizes.Sum();
        description["uncopied"] = uncopied.Contains(null) ? null : uncopied.Sum();
    }

    private static async Task<bool> IsTieredAsync(ConsoleCall call, MetadataResponse.MetadataResponseTopic topic)
    {
        if (!call.Node.Config.Values.Get(RemoteStorageDefinitions.RemoteLogStorageSystemEnable)
            || !topic.Allows(AclOperation.DescribeConfigs))
        {
            return false;
        }

        Dictionary<string, JsonObject> configs =
            await ConfigCalls.FindValuesAsync(call.Link, ConfigResourceType.Topic, [topic.Name!], [Enable]).WithoutHostPool();
        return configs.GetValueOrDefault(topic.Name!)?[Enable]?.ToString() == "true";
    }
}
