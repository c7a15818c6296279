using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The nodes of the running cluster, which may have changed since its directory was written or copied.</summary>
/// <param name="Hosts">Of the registered brokers, by id, as the administrator's listener advertises them.</param>
/// <param name="LastId">The highest id of a broker or a voter.</param>
internal sealed record ClusterNodes(string ClusterId, Dictionary<int, string> Hosts, int LastId)
{
    private const int TimeoutMs = 5_000;

    /// <summary>Also takes the first voters out of the folders.</summary>
    /// <returns>Null if the cluster cannot be asked, as before its first start or with expired certificates.</returns>
    public static ClusterNodes? Ask(ToolContext context, string directory)
    {
        try
        {
            // Not the file of the variable, which may be for another cluster.
            var properties = ClientProperties.Read(context, Path.Combine(directory, $"{ServerProperties.Administrator}.properties"));
            ClientSettings settings = ClientProperties.Settings(context, properties.GetValueOrDefault("bootstrap.servers", ""), properties);
            using ClusterClient client = new(settings with { RequestTimeoutMs = TimeoutMs, ApiTimeoutMs = TimeoutMs, Unreachable = null });

            // Unlike the calls, this fails without retries.
            _ = client.Any();
            var cluster = client.Describe(withFenced: true);
            if (NodeFolder.AllIn(directory).Any(folder => (folder.ClusterId ?? cluster.ClusterId) != cluster.ClusterId))
            {
                throw new ToolFailure($"The administrator's file leads to another cluster, {cluster.ClusterId}.");
            }

            // The cluster has run, even if its quorum does not respond now.
            NodeFolder.ForgetFirstVoters(directory, cluster.ClusterId);
            var quorum = client.Call("describeQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First).Topics[0].Partitions[0];
            var hosts = cluster.Brokers.ToDictionary(static broker => broker.BrokerId, static broker => broker.Host);
            return new(cluster.ClusterId, hosts, hosts.Keys.Concat(quorum.CurrentVoters.Select(static voter => voter.ReplicaId)).Max());
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            context.Say($"The cluster cannot be asked, so ids and hosts are those of {directory}: {cause.Message}");
            return null;
        }
    }

    /// <summary>Null also if several brokers are behind that name.</summary>
    public int? IdOf(string host) =>
        Hosts.Keys.Where(id => Hosts[id].Equals(host, StringComparison.OrdinalIgnoreCase)).ToArray() is [var only] ? only : null;
}
