using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Something that an operator should look at.</summary>
/// <param name="Kind">The page has a sentence for each.</param>
/// <param name="Topics">The topics that have it.</param>
/// <param name="Brokers">The brokers that have it.</param>
/// <param name="SinceMs">When the console saw it first.</param>
internal sealed record ClusterProblem(string Kind, string[] Topics, int[] Brokers, long SinceMs)
{
    private const double FreeShareMin = 0.1;

    /// <summary>The most serious first.</summary>
    public static IEnumerable<ClusterProblem> FindAll(ClusterSnapshot snapshot)
    {
        ClusterProblem[] all =
        [
            OfTopics("offline", static partition => partition.LeaderId < 0),
            OfBrokers("fenced", snapshot.Cluster.Brokers.Where(static broker => broker.IsFenced).Select(static broker => broker.BrokerId)),
            OfBrokers("silent", snapshot.Unresponsive),
            OfDirectories("failedDirectory", static directory => directory.ErrorCode != ErrorCode.None),
            OfTopics(
                "underReplicated",
                static partition => partition.LeaderId >= 0 && partition.IsrNodes.Length < partition.ReplicaNodes.Length),
            OfDirectories(
                "fullDisk", static directory => directory.TotalBytes > 0 && directory.UsableBytes < directory.TotalBytes * FreeShareMin),
        ];
        return all.Where(static problem => problem.Topics.Length + problem.Brokers.Length > 0);

        ClusterProblem OfTopics(string kind, Func<MetadataResponse.MetadataResponsePartition, bool> has) => new(
            kind, snapshot.Topics.Where(topic => topic.Partitions.Any(has)).ToArray(static topic => topic.Name!), [], snapshot.AtMs);

        ClusterProblem OfBrokers(string kind, IEnumerable<int> ids) => new(kind, [], [.. ids], snapshot.AtMs);

        ClusterProblem OfDirectories(string kind, Func<DescribeLogDirsResponse.DescribeLogDirsResult, bool> has) =>
            OfBrokers(kind, snapshot.Directories.Where(broker => broker.Value.Any(has)).Select(static broker => broker.Key));
    }
}
