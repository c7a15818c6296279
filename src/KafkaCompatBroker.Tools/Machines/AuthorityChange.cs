using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>
/// The steps by which a node changes to the authority of a folder. All nodes must make one before any makes the next. Nothing records the
/// progress: the installed files and handshakes with the running nodes show it. The folder may be from an old copy of the directory.
/// </summary>
internal sealed class AuthorityChange(ToolContext context, Machine machine, BrokerConfig node, NodeFolder folder)
{
    private const string TakeLatest =
        "Take the folder from the copy of the cluster's directory in which kafka-broker cluster renew --new-authority has run";

    private readonly string[] _trusted = CertificateCheck.AuthoritiesIn(machine.Files[NodeFolder.Authority]);
    private readonly string[] _next = CertificateCheck.AuthoritiesIn(folder[NodeFolder.Authority]);
    private readonly NodeHandshakes _handshakes = new(context, node);

    private string InstalledKey => machine.Files[NodeFolder.Key];

    private bool IsUnchanged => _trusted.ToHashSet().SetEquals(_next);

    public static void WarnIfUnfinished(ToolContext context, Machine machine, BrokerConfig node)
    {
        string file = machine.Files[NodeFolder.Authority];
        if (!File.Exists(file) || File.ReadLines(file).Count(static line => line == "-----BEGIN CERTIFICATE-----") < 2) return;
        context.Say($"Warning: node {node.NodeId} trusts several authorities. If one is being replaced, its keys keep their rights here "
            + "until you run kafka-broker nodes renew FOLDER --step drop, and restart again.");
    }

    public static void RequireNotOlder(string[] next, string[] installed)
    {
        if (!CertificateCheck.IsOlder(next, installed)) return;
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
        RequireNewAuthority();
        machine.Write(machine.Files[NodeFolder.Authority], Encoding.UTF8.GetBytes(string.Concat(_trusted.Union(_next))));
        foreach (NodeEndpoint own in _handshakes.Own.Where(each => _handshakes.UsesKey(each, InstalledKey)))
        {
            if (_handshakes.TryConnect(own, InstalledKey, folder[NodeFolder.Key]) is not { } problem) continue;
            if (_handshakes.TryConnect(own) is null) throw NotInEffect($"refuses the folder's key at {own.Address}: {problem}");
        }

        context.Say($"Node {node.NodeId} trusts the new authority too. When all nodes and clients do, go on with --step use.");
        WarnIfInUse();
    }

    public void RequireMayUse()
    {
        RequireNotOlder(_next, _trusted);
        if (_next.Except(_trusted).Any()) throw OutOfOrder("This node does not trust the folder's authority.", "trust");

        // With this step, a second site changes only the CA that it shows to clients.
        if (!folder.Has(NodeFolder.CompanyKey))
        {
            RequireNewAuthority();
            WarnIfInUse();
        }

        RequireConnect(_handshakes.FindAll(), NodeFolder.Key, "trust");
    }

    public void Drop()
    {
        RequireNotOlder(_next, _trusted);
        if (!IsOfFolder(InstalledKey)) throw OutOfOrder("This node has no valid key of the folder's authority.", "use");
        NodeEndpoint[] all = _handshakes.FindAll();
        RequireConnect(all, NodeFolder.Authority, "use");
        machine.Install(folder[NodeFolder.Authority], machine.Files[NodeFolder.Authority]);
        string? retired = FindRetiredKey();
        NodeEndpoint[] accepting = retired is null ? [] : FindAccepting(retired, all.Union(_handshakes.Own));
        if (accepting.Intersect(_handshakes.Own).FirstOrDefault() is { } own)
        {
            throw NotInEffect($"still accepts keys of the old CA at {own.Address}.");
        }

        // A repeated loop must get past this node, which cannot tell that from an old copy of the directory.
        context.Say(IsUnchanged
            ? $"Node {node.NodeId} has dropped nothing: it already trusts only the folder's CA. If that is the CA that you are "
                + $"replacing, its keys still work. {TakeLatest}."
            : retired is null
                ? $"{machine.Files[NodeFolder.Authority]} has only the new authority. The node's previous key is gone, so it was not "
                    + "checked that the running node refuses the old CA: make sure that no listener has another trust store. When all "
                    + "nodes have made this step, restart them."
                : $"Node {node.NodeId} trusts only the new authority. When all do, restart them, which ends older connections.");
        if (accepting.Length == 0) return;
        context.Say($"Keys of the old CA are still accepted at {string.Join(", ", accepting.Select(static each => each.Address))}.");
    }

    private static ToolFailure OutOfOrder(string problem, string step) =>
        new($"{problem}\nFirst run kafka-broker nodes renew FOLDER --step {step} on every node, and restart those that it tells you to. "
            + "Nothing was changed.");

    private ToolFailure NotInEffect(string problem) =>
        new($"The file is installed, but the running node {problem}\nMake the ssl.truststore.location of that listener name "
            + $"{machine.Files[NodeFolder.Authority]}, also if it is set dynamically. Then restart the node, and repeat this step.");

    private void RequireNewAuthority()
    {
        if (!IsUnchanged) return;
        throw new ToolFailure(
            $"The folder has no new CA: node {node.NodeId} trusts only that one already, and all its keys would stay valid. {TakeLatest}. "
            + "If this node has finished the rotation, leave it out. To renew its certificate, give no --step. Nothing was changed.");
    }

    private bool IsOfFolder(string keyFile)
    {
        var stores = CertificateCheck.Open(CertificateCheck.StoresOf(keyFile, folder[NodeFolder.Authority])).Now();
        return stores.Distrusts(stores.Own!) is null;
    }

    private NodeEndpoint[] FindAccepting(string key, IEnumerable<NodeEndpoint> endpoints) =>
        [.. endpoints.Where(each => _handshakes.UsesKey(each, InstalledKey) && _handshakes.TryConnect(each, InstalledKey, key) is null)];

    // An old copy of the directory, after a rotation that was left unfinished, looks like a repeated step.
    private void WarnIfInUse()
    {
        if (IsOfFolderIfReadable(InstalledKey) != true) return;
        context.Say($"Warning: the key of node {node.NodeId} is already of the folder's CA. If that is the CA that you are replacing, its "
            + $"keys will still work. {TakeLatest}.");
    }

    // --step use has kept the node's previous key, which stands for every key of the old CA.
    private string? FindRetiredKey() => PrivateFiles.FindPrevious(InstalledKey).FirstOrDefault(key => IsOfFolderIfReadable(key) == false);

    // A key may be replaced because it is damaged.
    private bool? IsOfFolderIfReadable(string keyFile)
    {
        try
        {
            return IsOfFolder(keyFile);
        }
        catch (BrokerConfigException)
        {
            return null;
        }
    }

    // A peer that fails with the installed file too is no obstacle: it is down, or the certificates have expired.
    private void RequireConnect(NodeEndpoint[] peers, string file, string earlierStep)
    {
        foreach (NodeEndpoint peer in peers)
        {
            if (_handshakes.TryConnect(peer, machine.Files[file], folder[file]) is not { } problem) continue;
            if (_handshakes.TryConnect(peer) is null)
            {
                throw OutOfOrder($"This node would no longer reach {peer.Address}: {problem}", earlierStep);
            }

            context.Say($"{peer.Address} cannot be asked, and must make all steps before it can join again: {problem}");
        }
    }
}
