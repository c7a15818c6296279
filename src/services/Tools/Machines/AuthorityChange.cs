using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>
/// The steps by which a node changes to the CA of a folder. All nodes must make one before any makes the next. The installed files and the
/// running nodes show the progress, because the folder may be from an old copy of the directory.
/// </summary>
internal sealed class AuthorityChange(ToolContext context, Machine machine, BrokerConfig node, NodeFolder folder)
{
    // The CAs that "drop" has taken out. Only they tell a repeated step from a folder that has the CA which was to be replaced.
    private const string Dropping = "dropping-ca.pem";
    private const string Dropped = "dropped-ca.pem";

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
        context.Say($"Warning: node {node.NodeId} trusts several CAs. If one is being replaced, its keys keep their permissions here "
            + "until you run kafka-broker nodes renew FOLDER --step drop, and restart again.");
    }

    /// <summary>The restart is the last step, after which "drop" can no longer be repeated.</summary>
    public static void Finish(Machine machine) => File.Delete(machine.Files[Dropped]);

    public static void RequireNotOlder(string[] next, string[] installed)
    {
        if (!CertificateCheck.IsOlder(next, installed)) return;
        throw new ToolFailure(
            "The folder's CA is older than this node's, so it may have been retired. Use the latest copy of the cluster's "
            + "directory, or run kafka-broker cluster renew --new-authority. Nothing was changed.");
    }

    public void Trust()
    {
        if (folder.ClusterId is { } id && id != (machine.ClusterId ?? id))
        {
            throw new ToolFailure($"The folder is of the cluster {id}, and this node of {machine.ClusterId}. Nothing was changed.");
        }

        RequireNotOlder(_next, _trusted);
        if (IsUnchanged) throw NoNewAuthority();
        if (IsOfFolderIfReadable(InstalledKey) == true)
        {
            throw new ToolFailure(
                $"The key of node {node.NodeId} is already of the folder's CA. If that is the CA that you are replacing, its keys would "
                + $"stay valid. {TakeLatest}. Otherwise this node is past this step: run --step use or drop. Nothing was changed.");
        }

        machine.Write(machine.Files[NodeFolder.Authority], Encoding.UTF8.GetBytes(string.Concat(_trusted.Union(_next))));
        foreach (NodeEndpoint own in _handshakes.Own.Where(each => _handshakes.UsesKey(each, InstalledKey)))
        {
            if (_handshakes.TryConnect(own, InstalledKey, folder[NodeFolder.Key]) is not { } problem) continue;
            if (_handshakes.TryConnect(own) is null) throw NotInEffect($"refuses the folder's key at {own.Address}: {problem}");
        }

        context.Say($"Node {node.NodeId} trusts the new CA too. When all nodes and clients do, continue with --step use.");
    }

    public void RequireMayUse()
    {
        RequireNotOlder(_next, _trusted);
        if (_next.Except(_trusted).Any()) throw OutOfOrder("This node does not trust the folder's CA.", "trust");

        // With this step, a second site changes only the CA that it shows to clients.
        if (IsUnchanged && !folder.Has(NodeFolder.CompanyKey)) throw NoNewAuthority();
        RequireConnect(_handshakes.FindAll(), NodeFolder.Key, "trust");
    }

    public void Drop()
    {
        RequireNotOlder(_next, _trusted);
        if (!IsOfFolder(InstalledKey)) throw OutOfOrder("This node has no valid key of the folder's CA.", "use");
        string[] notes = [machine.Files[Dropping], machine.Files[Dropped]];
        string[] retired = [.. _trusted.Union(notes.Where(File.Exists).SelectMany(CertificateCheck.AuthoritiesIn)).Except(_next)];
        if (retired is []) throw NoNewAuthority();
        NodeEndpoint[] all = _handshakes.FindAll();
        RequireConnect(all, NodeFolder.Authority, "use");
        machine.Write(machine.Files[Dropping], Encoding.UTF8.GetBytes(string.Concat(retired)));
        machine.Install(folder[NodeFolder.Authority], machine.Files[NodeFolder.Authority]);
        string[] fingerprints = [.. retired.Select(CertificateCheck.FingerprintOf)];
        string? oldKey = FindRetiredKey();
        NodeEndpoint[] running = [.. _handshakes.Own.Where(own => _handshakes.TryConnect(own) is null)];
        if (running is [] && Machine.IsActive) throw NotInEffect("cannot be reached with it.");
        foreach (NodeEndpoint own in running) RequireRefusal(own, Accepts(own, fingerprints, oldKey));
        File.Move(machine.Files[Dropping], machine.Files[Dropped], overwrite: true);
        context.Say(running is [] ? $"Node {node.NodeId} does not run. Its {machine.Files[NodeFolder.Authority]} has only the new CA."
            : $"Node {node.NodeId} trusts only the new CA. When all do, restart them, which ends older connections.");
        string others = string.Join(
            ", ", from each in all.Except(_handshakes.Own) where Accepts(each, fingerprints, oldKey) == true select each.Address);
        if (others != "") context.Say($"Keys of the old CA are still accepted at {others}.");
    }

    private static ToolFailure OutOfOrder(string problem, string step) =>
        new($"{problem}\nFirst run kafka-broker nodes renew FOLDER --step {step} on every node, and restart those that it tells you to. "
            + "Nothing was changed.");

    private ToolFailure NotInEffect(string problem) =>
        new($"The file is installed, but the running node {problem}\nMake the ssl.truststore.location of that listener name "
            + $"{machine.Files[NodeFolder.Authority]}, also if it is set dynamically. Then restart the node, and repeat this step.");

    private ToolFailure NoNewAuthority() => new(
        $"The folder has no new CA: node {node.NodeId} trusts only that one already, and all its keys would stay valid. {TakeLatest}. "
        + "If this node has finished the rotation, leave it out. To renew its certificate, give no --step. Nothing was changed.");

    private void RequireRefusal(NodeEndpoint own, bool? acceptsOldKeys)
    {
        if (acceptsOldKeys == true) throw NotInEffect($"still accepts keys of the old CA at {own.Address}.");
        if (acceptsOldKeys is not null || !_handshakes.UsesKey(own, InstalledKey)) return;
        throw new ToolFailure(
            "The file is installed, but it is unknown whether the running node refuses the old CA: its previous key is gone, and it does "
            + "not tell what it trusts. Give the nodes DESCRIBE and DESCRIBE_CONFIGS on the cluster, and repeat this step.");
    }

    /// <summary>Whether a running node still trusts a retired CA; null if neither it nor a handshake tells.</summary>
    private bool? Accepts(NodeEndpoint endpoint, string[] retired, string? oldKey)
    {
        bool? isTrusted = _handshakes.ReadTrusted(endpoint)?.Intersect(retired).Any();
        if (isTrusted == true || oldKey is null || !_handshakes.UsesKey(endpoint, InstalledKey)) return isTrusted;
        return _handshakes.TryConnect(endpoint, InstalledKey, oldKey) is null;
    }

    private bool IsOfFolder(string keyFile)
    {
        var stores = CertificateCheck.Open(CertificateCheck.StoresOf(keyFile, folder[NodeFolder.Authority])).Now();
        return stores.Distrusts(stores.Own!) is null;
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
