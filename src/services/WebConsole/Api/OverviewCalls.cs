using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The first page: what is wrong, brokers, the quorum, the last warnings.</summary>
internal static class OverviewCalls
{
    private const int NamedMax = 8;
    private const int DamagedRangesNamedMax = 20;

    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        long askedAtMs = call.Node.MonotonicMs;
        ClusterOverview overview = await call.GetOverviewAsync().WithoutHostPool();
        ClusterSnapshot snapshot = overview.Snapshot;
        Task<ClusterFindings> examining = ClusterFindings.FindAsync(call.Node, call.Link, snapshot).Observed();
        bool hasController = call.Node.HasActiveController;
        bool asksQuorum = hasController && snapshot.AuthorizedOperations.Has(AclOperation.Describe);
        JsonArray? voters = asksQuorum ? await DescribeVotersAsync(call).WithoutHostPool() : null;
        ClusterFindings examined = await examining.WithoutHostPool();
        Finding[] findings = examined.Findings;
        long[] sinceMs = call.Session.Cache.FindingTimes.Note(findings, askedAtMs, call.Node.MonotonicMs, call.Node.WallClockMs);
        LagSum lag = LagSum.Of(snapshot.Groups.Values.SelectMany(static group => group.Positions)) with { Lag = overview.Lag };
        return lag.AddTo(new JsonObject
        {
            ["hasController"] = asksQuorum ? voters is not null : hasController,
            ["foreignController"] = call.Node.ForeignController,
            ["problems"] = findings.ToJson(finding => new JsonObject
            {
                ["kind"] = finding.Kind,
                ["severity"] = finding.Severity,
                ["summary"] = finding.Summary,
                ["since"] = sinceMs[Array.IndexOf(findings, finding)],
                ["brokers"] = finding.Nodes.ToJson(),
                ["topics"] = finding.Topics.Take(NamedMax).ToJson(),
                ["moreTopics"] = Math.Max(0, finding.Topics.Length - NamedMax),
                ["groups"] = finding.Groups.Take(NamedMax).ToJson(),
                ["details"] = finding.Details.ToJson(),
                ["remedy"] = finding.Remedy,
                ["command"] = finding.Command,
            }),
            ["damage"] = await Workers.Run(() => DescribeDamage(call.Node, snapshot)).WithoutHostPool(),
            ["topics"] = snapshot.Topics.Count(static topic => !topic.IsInternal),
            ["partitions"] = snapshot.Topics.Sum(static topic => topic.IsInternal ? 0 : topic.Partitions.Length),
            ["groups"] = snapshot.Groups.Count,
            ["bytes"] = snapshot.Directories.Count == 0 ? null : snapshot.Partitions.Sum(partition => snapshot.BytesOf(partition.Key)),
            ["traffic"] = overview.Traffic.ToJson(),
            ["stock"] = overview.Stock.ToJson(),
            ["brokers"] = snapshot.Cluster.Brokers.OrderBy(static broker => broker.BrokerId)
                .ToJson(broker => Describe(broker, overview, examined, call.Node)),
            ["voters"] = voters,
            // Log lines may name any topic, group or user, so only users who could grant themselves every right see them.
            ["warnings"] = !snapshot.AuthorizedOperations.Has(AclOperation.Alter) ? null
                : call.Node.Warnings.Lines.ToJson(static line => new JsonObject
                {
                    ["at"] = line.AtMs,
                    ["level"] = line.Level == LogLevel.Warning ? "WARN" : "ERROR",
                    ["text"] = line.Text,
                    ["count"] = line.Count,
                }),
        }).WithMissingParts(call, snapshot);
    }

    // Only of topics that the user may see.
    private static JsonArray DescribeDamage(IConsoleNode node, ClusterSnapshot snapshot) => node.FindDamage()
        .Where(range => snapshot.Topics.Any(topic => topic.Name == range.Topic)).Take(DamagedRangesNamedMax)
        .ToJson(static range => new JsonObject
        {
            ["topic"] = range.Topic,
            ["partition"] = range.Partition,
            ["first"] = range.FirstOffset,
            ["last"] = range.LastOffset,
            ["isLost"] = range.IsLost,
        });

    private static JsonObject Describe(
        DescribeClusterResponse.DescribeClusterBroker broker, ClusterOverview overview, ClusterFindings examined, IConsoleNode node)
    {
        ClusterSnapshot snapshot = overview.Snapshot;
        List<TopicPartition> led =
            [.. snapshot.Partitions.Where(partition => partition.Leader == broker.BrokerId).Select(static partition => partition.Key)];
        DescribeLogDirsResponse.DescribeLogDirsResult[]? directories = snapshot.Directories.GetValueOrDefault(broker.BrokerId);
        var fullest = directories?.Where(static directory => directory.TotalBytes > 0)
            .MinBy(static directory => directory.UsableBytes / (double)directory.TotalBytes);
        bool isUp = !broker.IsFenced && !snapshot.Unresponsive.Contains(broker.BrokerId);
        return new()
        {
            ["id"] = broker.BrokerId,
            ["address"] = $"{broker.Host}:{broker.Port}",

            // If a broker does not tell it, it is probably set up as this one is.
            ["httpListener"] = examined.HttpListeners.GetValueOrDefault(
                broker.BrokerId, $"{node.Config.Observation.Host}:{node.Config.Observation.Port}"),
            ["rack"] = broker.Rack,
            ["state"] = isUp ? "running" : broker.IsFenced ? "fenced" : "silent",
            ["isInMaintenance"] = node.Image.IsInMaintenance(broker.BrokerId),
            ["drain"] = DrainOf(node.Image, broker.BrokerId),
            ["leads"] = led.Count,
            ["written"] = isUp ? overview.WrittenTo(led.Where(ClusterOverview.IsOfUsers)) : null,
            ["consumed"] = isUp ? overview.ConsumedOf(led) : null,
            ["bytes"] = directories is null ? null : PartitionRequests.ReplicasIn(directories).Sum(static each => each.Log.PartitionSize),
            ["diskBytes"] = fullest?.TotalBytes,
            ["freeBytes"] = fullest?.UsableBytes,
        };
    }

    // In the words of kafka-broker nodes.
    private static string? DrainOf(MetadataImage image, int broker) => !image.IsDraining(broker) ? null
        : image.IntentOf(broker) == NodeIntent.Decommission ? "decommissioning"
        : image.TopicsById.Values.Any(topic => topic.Partitions.Any(partition => partition.Replicas.Contains(broker))) ? "draining"
        : "drained";

    private static async Task<JsonArray?> DescribeVotersAsync(ConsoleCall call)
    {
        var response = await call.Link.TrySendAsync(PartitionRequests.DescribeQuorum(), call.Node.Config.NodeId).WithoutHostPool();
        if (response?.Topics is not [{ Partitions: [{ ErrorCode: ErrorCode.None } quorum] }]) return null;
        return quorum.CurrentVoters.OrderBy(static voter => voter.ReplicaId).ToJson(voter => new JsonObject
        {
            ["id"] = voter.ReplicaId,
            ["isLeader"] = voter.ReplicaId == quorum.LeaderId,
            ["lag"] = voter.LogEndOffset < 0 ? null : Math.Max(0, quorum.HighWatermark - voter.LogEndOffset),
            ["silentMs"] = voter.LastFetchTimestamp < 0 ? null
                : quorum.CurrentVoters.Max(static other => other.LastFetchTimestamp) - voter.LastFetchTimestamp,
        });
    }
}
