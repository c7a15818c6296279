using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Something that an operator should look at.</summary>
/// <param name="Kind">The page has a sentence for each.</param>
/// <param name="Topics">The topics that have it.</param>
/// <param name="Brokers">The brokers that have it.</param>
/// <param name="SinceMs">When the console saw it first.</param>
internal sealed record ClusterProblem(string Kind, string[] Topics, int[] Brokers, long SinceMs)
{
    private const double FreeShareMin = 0.1;

    /// <summary>The gravest first.</summary>
    public static IEnumerable<ClusterProblem> FindAll(Survey survey)
    {
        ClusterProblem[] all =
        [
            OfTopics("offline", static one => one.LeaderId < 0),
            OfBrokers("fenced", survey.Cluster.Brokers.Where(static one => one.IsFenced).Select(static one => one.BrokerId)),
            OfBrokers("silent", survey.Silent),
            OfDirectories("failedDirectory", static one => one.ErrorCode != ErrorCode.None),
            OfTopics("underReplicated", static one => one.LeaderId >= 0 && one.IsrNodes.Length < one.ReplicaNodes.Length),
            OfDirectories("fullDisk", static one => one.TotalBytes > 0 && one.UsableBytes < one.TotalBytes * FreeShareMin),
        ];
        return all.Where(static one => one.Topics.Length + one.Brokers.Length > 0);

        ClusterProblem OfTopics(string kind, Func<MetadataResponse.MetadataResponsePartition, bool> has) => new(
            kind, [.. survey.Topics.Where(topic => topic.Partitions.Any(has)).Select(static topic => topic.Name!)], [], survey.AtMs);

        ClusterProblem OfBrokers(string kind, IEnumerable<int> ids) => new(kind, [], [.. ids], survey.AtMs);

        ClusterProblem OfDirectories(string kind, Func<DescribeLogDirsResponse.DescribeLogDirsResult, bool> has) =>
            OfBrokers(kind, survey.Directories.Where(broker => broker.Value.Any(has)).Select(static broker => broker.Key));
    }
}
