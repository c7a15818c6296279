using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>
/// The steps by which a node changes to the authority of a folder. All nodes must make one before any makes the next. Nothing records the
/// progress: the installed files show that of this node, and a handshake that of another.
/// </summary>
internal sealed class AuthorityChange(ToolContext context, Machine machine, BrokerConfig node, NodeFolder folder)
{
    private const int TimeoutMs = 10_000;

    private readonly string[] _trusted = CertificateCheck.AuthoritiesIn(machine.Files[NodeFolder.Authority]);
    private readonly string[] _next = CertificateCheck.AuthoritiesIn(folder[NodeFolder.Authority]);

    public static void WarnIfUnfinished(ToolContext context, Machine machine, BrokerConfig node)
    {
        string file = machine.Files[NodeFolder.Authority];
        if (!File.Exists(file) || File.ReadLines(file).Count(static line => line == "-----BEGIN CERTIFICATE-----") < 2) return;
        context.Say($"Warning: node {node.NodeId} trusts several authorities. If one is being replaced, its keys keep their rights here "
            + "until you run kafka-broker nodes renew FOLDER --step drop, and restart again.");
    }

    public static void RequireNotOlder(string[] next, string[] installed)
    {
        if (!next.Except(installed).Any(authority => StartOf(authority) < installed.Max(StartOf))) return;
        throw new ToolFailure(
            "The folder's authority is older than this node's, so it may have been retired. Use the latest copy of the cluster's "
            + "directory, or run kafka-broker cluster renew --new-authority. Nothing was changed.");
    }

    public void Trust()
    {
        if (folder.ClusterId is { } id && id != (machine.ClusterId ?? id))
        {
            throw new ToolFailure($"The folder is of the cluster {id}, and this node of {machine.ClusterId}. Nothing was changed.");
        }

        RequireNotOlder(_next, _trusted);
        machine.Write(machine.Files[NodeFolder.Authority], Encoding.UTF8.GetBytes(string.Concat(_trusted.Union(_next))));
        context.Say($"Node {node.NodeId} trusts the new authority too. When all nodes and clients do, go on with --step use.");
    }

    public void RequireMayUse()
    {
        if (_next.Except(_trusted).Any()) throw OutOfOrder("This node does not trust the folder's authority.", "trust");
        RequirePeersConnect(NodeFolder.Key, "trust");
    }

    public void Drop()
    {
        var stores = CertificateCheck.Open(CertificateCheck.StoresOf(machine.Files[NodeFolder.Key], folder[NodeFolder.Authority])).Now();
        if (stores.Distrusts(stores.Own!) is not null) throw OutOfOrder("This node has no valid key of the folder's authority.", "use");
        RequirePeersConnect(NodeFolder.Authority, "use");
        machine.Install(folder[NodeFolder.Authority], machine.Files[NodeFolder.Authority]);
        context.Say($"Node {node.NodeId} trusts only the new authority. When all do, restart them, which ends older connections.");
    }

    private static DateTime StartOf(string authority)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(authority);
        return certificate.NotBefore.ToUniversalTime();
    }

    private static ToolFailure OutOfOrder(string problem, string step) =>
        new($"{problem}\nFirst run kafka-broker nodes renew FOLDER --step {step} on every node, and restart those that it tells you to. "
            + "Nothing was changed.");

    // A peer that fails with the installed file too is no obstacle: it is down, or the certificates have expired.
    private void RequirePeersConnect(string file, string earlierStep)
    {
        foreach ((string address, bool isController) in FindPeers())
        {
            Dictionary<string, string> now = isController ? NodeIdentity.ForControllers(node) : NodeIdentity.ForBrokers(node);
            var then = now.ToDictionary(static each => each.Key, each => each.Value == machine.Files[file] ? folder[file] : each.Value);
            if (TryConnect(address, then) is not { } problem) continue;
            if (TryConnect(address, now) is null) throw OutOfOrder($"This node would no longer reach {address}: {problem}", earlierStep);
            context.Say($"{address} cannot be asked, and must make all steps before it can join again: {problem}");
        }
    }

    // The properties may lack a voter, or name one that has been removed.
    private (string Address, bool IsController)[] FindPeers()
    {
        try
        {
            using ClusterClient client = new(QuorumSurvey.SettingsOf(context, node) with { ApiTimeoutMs = TimeoutMs });
            var voters = client.Call("describeQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First).Nodes;
            var brokers = client.Any().Call(new DescribeFindingsRequest()).Endpoints;
            return
            [
                .. voters.SelectMany(static voter => voter.Listeners).Where(each => each.Name == node.ControllerListener)
                    .Select(static each => (NodeIdentity.Join(each.Host, each.Port), true)),
                .. brokers.Where(each => each.Listener == node.InterBrokerListener)
                    .Select(static each => (NodeIdentity.Join(each.Host, each.Port), false)),
            ];
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            context.Say($"The cluster does not name its nodes, so only the controllers of the properties are asked: {cause.Message}");
            return [.. NodeIdentity.Controllers(node).Select(static address => (address, true))];
        }
    }

    /// <returns>Why it has failed, or null.</returns>
    private string? TryConnect(string address, Dictionary<string, string> properties)
    {
        ClientSettings settings = ClientProperties.Settings(context, address, properties);
        try
        {
            ServerConnection.Open(settings.Servers[0], settings, TimeoutMs).Dispose();
            return null;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return cause.Message;
        }
    }
}
