using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>A broker whose disk fills deletes its kept logs, also the one that a restore is reading. So the copy must fit first.</summary>
internal static class RestoreRoom
{
    // Brokers begin to delete kept logs before their disks are full.
    private const long MarginBytesMax = 10_000_000_000;

    /// <summary>Replicas are assumed to be spread evenly. A broker that names no size passes.</summary>
    /// <exception cref="ToolFailure">A broker lacks the room.</exception>
    public static void Require(ClusterAccess cluster, IReadOnlyList<DeletedTopic> topics, int? replicationFactor)
    {
        if (topics.Count == 0) return;
        var brokers = cluster.Admin.CallAll<DescribeLogDirsRequest, DescribeLogDirsResponse>(
            "describeLogDirs", new() { Topics = [] }, static _ => default).ToArray();
        long spreadBytes = topics.Sum(topic => topic.SizeBytes * (replicationFactor ?? topic.ReplicationFactor)) / brokers.Length;
        long neededBytes = Math.Max(spreadBytes, topics.Max(static topic => topic.SizeBytes / topic.PartitionCount));
        foreach ((int broker, DescribeLogDirsResponse response) in brokers)
        {
            // The directories may share a volume, so only the largest counts.
            if (response.Results.MaxBy(static directory => directory.UsableBytes) is not { TotalBytes: > 0 } best) continue;
            long roomBytes = Math.Max(0, best.UsableBytes - Math.Min(best.TotalBytes / 10, MarginBytesMax));
            if (roomBytes >= neededBytes) continue;
            throw new ToolFailure(
                $"The copy needs about {CopyReport.Size(neededBytes)} on broker {broker}, which has {CopyReport.Size(roomBytes)} "
                + "to spare. A disk that fills deletes the kept logs, so make room first. --force takes that risk.");
        }
    }
}
