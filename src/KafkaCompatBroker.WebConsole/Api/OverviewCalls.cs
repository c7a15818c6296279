using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.WebConsole.Cluster;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The first page: what is wrong, brokers, the quorum, the last warnings.</summary>
internal static class OverviewCalls
{
    private const int TopicsNamedMax = 8;
    private const int DamagedRangesNamedMax = 20;

    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        ClusterPicture picture = await call.LookAsync().ConfigureAwait(false);
        Survey survey = picture.Survey;
        bool hasController = call.Node.HasActiveController;
        bool asksQuorum = hasController && survey.Rights.Has(AclOperation.Describe);
        JsonArray? voters = asksQuorum ? await DescribeVotersAsync(call).ConfigureAwait(false) : null;
        return new()
        {
            ["hasController"] = asksQuorum ? voters is not null : hasController,
            ["problems"] = picture.Problems.ToJson(static one => new JsonObject
            {
                ["kind"] = one.Kind,
                ["since"] = one.SinceMs,
                ["brokers"] = one.Brokers.ToJson(),
                ["topics"] = one.Topics.Order(StringComparer.Ordinal).Take(TopicsNamedMax).ToJson(),
                ["moreTopics"] = Math.Max(0, one.Topics.Length - TopicsNamedMax),
            }),
            ["damage"] = await Task.Run(() => DescribeDamage(call.Node, survey)).ConfigureAwait(false),
            ["topics"] = survey.Topics.Count(static one => !one.IsInternal),
            ["partitions"] = survey.Topics.Sum(static one => one.IsInternal ? 0 : one.Partitions.Length),
            ["groups"] = survey.Groups.Count,
            ["traffic"] = picture.Traffic.ToJson(),
            ["stock"] = picture.Stock.ToJson(),
            ["brokers"] = survey.Cluster.Brokers.OrderBy(static one => one.BrokerId).ToJson(one => Describe(one, picture)),
            ["voters"] = voters,
            // Lines of the log may name any topic, group or user: they are for those who could give themselves every right.
            ["warnings"] = !survey.Rights.Has(AclOperation.Alter) ? null : call.Node.Warnings.Lines.ToJson(static line => new JsonObject
            {
                ["at"] = line.AtMs,
                ["level"] = line.Level == LogLevel.Warning ? "WARN" : "ERROR",
                ["text"] = line.Text,
            }),
        };
    }

    // Only of topics that the user may see.
    private static JsonArray DescribeDamage(IConsoleNode node, Survey survey) => node.FindDamage()
        .Where(range => survey.Topics.Any(topic => topic.Name == range.Topic)).Take(DamagedRangesNamedMax)
        .ToJson(static range => new JsonObject
        {
            ["topic"] = range.Topic,
            ["partition"] = range.Partition,
            ["first"] = range.FirstOffset,
            ["last"] = range.LastOffset,
            ["isLost"] = range.IsLost,
        });

    private static JsonObject Describe(DescribeClusterResponse.DescribeClusterBroker broker, ClusterPicture picture)
    {
        Survey survey = picture.Survey;
        List<TopicPartition> led = [.. survey.Partitions.Where(one => one.Leader == broker.BrokerId).Select(static one => one.Key)];
        DescribeLogDirsResponse.DescribeLogDirsResult[]? directories = survey.Directories.GetValueOrDefault(broker.BrokerId);
        var fullest = directories?.Where(static one => one.TotalBytes > 0).MinBy(static one => one.UsableBytes / (double)one.TotalBytes);
        bool isUp = !broker.IsFenced && !survey.Silent.Contains(broker.BrokerId);
        return new()
        {
            ["id"] = broker.BrokerId,
            ["address"] = $"{broker.Host}:{broker.Port}",
            ["rack"] = broker.Rack,
            ["state"] = isUp ? "running" : broker.IsFenced ? "fenced" : "silent",
            ["leads"] = led.Count,
            ["written"] = isUp ? picture.WrittenTo(led) : null,
            ["consumed"] = isUp ? picture.ConsumedOf(led) : null,
            ["bytes"] = directories?.SelectMany(static one => one.Topics).SelectMany(static topic => topic.Partitions)
                .Sum(static replica => replica.PartitionSize),
            ["diskBytes"] = fullest?.TotalBytes,
            ["freeBytes"] = fullest?.UsableBytes,
        };
    }

    private static async Task<JsonArray?> DescribeVotersAsync(ConsoleCall call)
    {
        DescribeQuorumRequest request = new() { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new()] }] };
        var answer = await call.Link.TryAskAsync<DescribeQuorumRequest, DescribeQuorumResponse>(request, call.Node.Config.NodeId)
            .ConfigureAwait(false);
        if (answer?.Topics is not [{ Partitions: [{ ErrorCode: ErrorCode.None } quorum] }]) return null;
        return quorum.CurrentVoters.OrderBy(static one => one.ReplicaId).ToJson(voter => new JsonObject
        {
            ["id"] = voter.ReplicaId,
            ["isLeader"] = voter.ReplicaId == quorum.LeaderId,
            ["lag"] = voter.LogEndOffset < 0 ? null : Math.Max(0, quorum.HighWatermark - voter.LogEndOffset),
            ["silentMs"] = voter.LastFetchTimestamp < 0 ? null
                : quorum.CurrentVoters.Max(static one => one.LastFetchTimestamp) - voter.LastFetchTimestamp,
        });
    }
}
