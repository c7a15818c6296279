using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.DescribeClusterResponse;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The nodes of the running cluster, which may have changed since its directory was written or copied.</summary>
/// <param name="Brokers">The registered ones, as the administrator's listener advertises them.</param>
/// <param name="Voters">Empty if the quorum does not respond.</param>
/// <param name="Told">The responses of the running brokers that tell their properties, by id.</param>
internal sealed record ClusterNodes(
    string ClusterId, DescribeClusterBroker[] Brokers, int[] Voters, Dictionary<int, DescribeFindingsResponse> Told)
{
    // A busy cluster must not be taken for one that is down.
    private const int TimeoutMs = 30_000;

    public RegistrationData[] Registrations => Told.Values.FirstOrDefault()?.Registrations ?? [];

    public int LastId =>
        Brokers.Select(static broker => broker.BrokerId).Concat(Voters).Concat(Registrations.Select(static each => each.NodeId)).Max();

    /// <summary>Also takes the first voters out of the folders.</summary>
    /// <returns>Null if the cluster cannot be asked, as before its first start or with expired certificates.</returns>
    public static ClusterNodes? Ask(ToolContext context, string directory, bool mayUseVariable = false)
    {
        try
        {
            // The file of the variable may be for another cluster, so the directory's own comes first.
            string file = Path.Combine(directory, $"{ServerProperties.Administrator}.properties");
            if (mayUseVariable && !File.Exists(file) && context.Environment[ClusterConnection.Variable] is string { Length: > 0 } named)
            {
                file = named;
            }

            var properties = ClientProperties.Read(context, file);
            ClientSettings settings = ClientProperties.Settings(context, properties.GetValueOrDefault("bootstrap.servers", ""), properties);
            using ClusterClient client = new(settings with { RequestTimeoutMs = TimeoutMs, ApiTimeoutMs = TimeoutMs, Unreachable = null });

            // Unlike the calls, this fails without retries.
            _ = client.Any();
            var cluster = client.Describe(withFenced: true);
            if (NodeFolder.AllIn(directory).Any(folder => (folder.ClusterId ?? cluster.ClusterId) != cluster.ClusterId))
            {
                throw new ToolFailure($"{file} leads to another cluster, {cluster.ClusterId}.");
            }

            // The cluster has run, even if its quorum does not respond now.
            NodeFolder.ForgetFirstVoters(directory, cluster.ClusterId);
            var told = client.AskForProperties(cluster.Brokers.Where(static each => !each.IsFenced).Select(static each => each.BrokerId));
            return new(cluster.ClusterId, cluster.Brokers, AskVoters(client, isNeeded: told.Count == 0), told);
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            context.Say($"The cluster cannot be asked, so ids and hosts are those of {directory}: {cause.Message}");
            return null;
        }
    }

    /// <summary>The node that advertises one of these names. Null also if several do.</summary>
    public int? IdOf(params string[] names)
    {
        var hosts = Brokers.Select(static each => (Id: each.BrokerId, each.Host))
            .Concat(Registrations.Select(static each => (Id: each.NodeId, each.Host)));
        return hosts.Where(each => names.Contains(each.Host, StringComparer.OrdinalIgnoreCase)).Select(static each => each.Id).Distinct()
            .ToArray() is [var only] ? only : null;
    }

    private static int[] AskVoters(ClusterClient client, bool isNeeded)
    {
        try
        {
            return [.. client.Call("describeQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First)
                .Topics[0].Partitions[0].CurrentVoters.Select(static voter => voter.ReplicaId)];
        }
        catch (Exception cause) when (!isNeeded && ToolFailure.Covers(cause))
        {
            // A machine is also replaced after the loss of the majority. The registrations have the controllers too.
            return [];
        }
    }
}
