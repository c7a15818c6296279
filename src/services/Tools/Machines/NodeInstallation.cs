using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>kafka-broker nodes install: makes this machine the node of a folder.</summary>
internal sealed class NodeInstallation(ToolContext context, GivenOptions given, NodeFolder folder)
{
    private readonly Machine _machine = new(context);
    private bool _hadProperties;

    public static GroupCommand Command { get; } = new(
        "install FOLDER", "on a node: installs its folder from cluster init or add, formats an empty disk, and starts",
        [
            BalanceClient.Timeout, new("files-only", null, "Neither formats nor starts: for a new machine before kafka-broker recover."),
            new("other-address", null, "Installs even if the node's host name resolves to no address of this machine, as with NAT."),
            PropertyCheck.Accept,
        ],
        static (context, folders, given) => new NodeInstallation(context, given, new(Path.GetFullPath(folders[0]))).Run());

    /// <summary>The properties that the operator has to edit for this installation.</summary>
    private string SourceFile =>
        _machine.ClusterId is null || !_hadProperties ? folder[NodeFolder.Properties] : _machine.Unit.PropertiesFile;

    private void Run()
    {
        if (!folder.Has(NodeFolder.Properties))
        {
            throw new ToolFailure($"{folder[NodeFolder.Properties]} is missing. Name this machine's folder from cluster init or add.");
        }

        BrokerConfig planned = _machine.Unit.ReadConfig(context, folder[NodeFolder.Properties]);
        if (!NeedsInstallation(planned)) return;
        if (!given.Has("other-address")) RequireOwnHost(planned);
        _hadProperties = File.Exists(_machine.Unit.PropertiesFile);
        bool usesFolder = _machine.ClusterId is null || !_hadProperties;
        if (usesFolder && !given.Has(PropertyCheck.Accept.Name)) RequireSecrets(planned);
        if (usesFolder) MountTable.RequireMounted(new NodeDisks(planned).Unformatted);
        if (usesFolder && folder.Voters is null) MountTable.RequireOwnDisks(planned.LogDirectories, SourceFile);
        foreach (string name in NodeFolder.Certificates.Where(folder.Has))
        {
            Install(folder.Has(NodeFolder.Interim + name) ? NodeFolder.Interim + name : name, _machine.Files[name]);
        }

        bool getsProperties = !_hadProperties
            || (_machine.ClusterId is null && !PrivateFiles.AreEqual(folder[NodeFolder.Properties], _machine.Unit.PropertiesFile));
        if (getsProperties)
        {
            _machine.RequireComparison();
        }
        else if (given.Has(PropertyCheck.Accept.Name) && _machine.AcceptedBy(planned).IsPending
            && !PrivateFiles.AreEqual(folder[NodeFolder.Properties], _machine.Unit.PropertiesFile))
        {
            throw new ToolFailure(
                $"The node would join with {_machine.Unit.PropertiesFile}, which differs from the folder's file. Make both the same.");
        }

        Install(NodeFolder.Properties, _machine.Unit.PropertiesFile);
        BrokerConfig node = _machine.Check();
        if (given.Has("files-only"))
        {
            if (folder.ClusterId is { } clusterId) _machine.RememberCluster(clusterId);
            context.Say($"The files of node {node.NodeId} are installed.");
            return;
        }

        Membership membership = new(context, given, _machine, node);
        try
        {
            if (!Machine.IsActive) Format(node, membership);
        }
        catch (Exception cause) when (!_hadProperties && ToolFailure.Covers(cause))
        {
            // The next installation would keep the refused copy, and a start would use it.
            File.Delete(_machine.Unit.PropertiesFile);
            throw;
        }

        Machine.Enable();
        bool isFounding = new NodeDisks(node).IsFounding;
        if (membership.Start(mayBeEarly: true))
        {
            if (isFounding) membership.AwaitOtherVoters();
            membership.EnterService(votes: true);
        }
        else if (isFounding)
        {
            context.Say("A new cluster begins when all its first voters run. If it has run before, start the node that has its data. "
                + "This broker then joins only if it has that node's properties: repeat this command to see.");
        }
    }

    // On an installed node the folder may be older than the files: they have been renewed or edited since.
    private void Install(string name, string target)
    {
        if (_machine.ClusterId is null || !File.Exists(target)) _machine.Install(folder[name], target);
        else if (!PrivateFiles.AreEqual(folder[name], target)) context.Say($"{target} differs from the folder's, and stays as it is.");
    }

    /// <summary>Refuses the machine of another node. A running node that lacks only its CLUSTER_ID gets that, and needs no more.</summary>
    private bool NeedsInstallation(BrokerConfig planned)
    {
        ServiceUnit unit = _machine.Unit;
        BrokerConfig? installed = File.Exists(unit.PropertiesFile) ? unit.ReadConfig(context) : null;
        MetaProperties[] inUse = installed is null ? [] : new NodeDisks(installed).Identities;
        MetaProperties[] found = [.. new NodeDisks(planned).Identities, .. inUse];
        if (_machine.ClusterId is { } known) found = [.. found, new(known, (installed ?? planned).NodeId, null)];
        bool hasSameFile = PrivateFiles.AreEqual(folder[NodeFolder.Properties], unit.PropertiesFile);
        MetaProperties? other = Array.Find(
            found, meta => meta.NodeId != planned.NodeId || (folder.ClusterId is { } id ? meta.ClusterId != id : !hasSameFile));
        if (other is null && (_machine.ClusterId is not null || !Machine.IsActive)) return true;
        if (other is null && inUse is [var own, ..])
        {
            _machine.RememberCluster(own.ClusterId);
            context.Say($"Node {own.NodeId} runs already. Its CLUSTER_ID was missing, and is set again. Nothing else was changed.");
            return false;
        }

        throw new ToolFailure(
            $"This machine runs, or has data of, {(other is null ? "a node" : $"node {other.NodeId} of the cluster {other.ClusterId}")} "
            + $"that is not from this folder. To give it up, stop it, move {string.Join(',', (installed ?? planned).LogDirectories)} "
            + $"away, and remove CLUSTER_ID from {unit.VariableFiles.LastOrDefault()}. Nothing was changed.");
    }

    private void RequireSecrets(BrokerConfig planned)
    {
        if (folder.Secrets.Except(planned.Given.Keys).ToArray() is not [_, ..] missing) return;
        throw new ToolFailure(
            $"The running brokers have secrets that this node lacks: {string.Join(", ", missing)}. Add their lines to "
            + $"{folder[NodeFolder.Properties]}, or set them as variables in {_machine.Unit.VariableFiles.LastOrDefault()}. "
            + $"--{PropertyCheck.Accept.Name} joins without them. Nothing was changed.");
    }

    private static string HostOf(BrokerConfig node) => NodeIdentity.ListenerOf(node, node.IsController).Advertise(0).Host;

    // The folder of another machine would make a second node with its id and its vote.
    private static void RequireOwnHost(BrokerConfig planned)
    {
        string host = HostOf(planned);
        if (InitialQuorum.Resolve(host).Any(InitialQuorum.CanBind)) return;
        throw new ToolFailure(
            $"The folder is for {host}, which does not resolve to an address of this machine. Take this machine's folder, or fix DNS or "
            + "/etc/hosts. Behind NAT, give --other-address. Nothing was changed.");
    }

    private void Format(BrokerConfig node, Membership membership)
    {
        NodeDisks disks = new(node);
        disks.RequireUnformattedAreEmpty();
        if (disks.VoterDirectoryId is not null)
        {
            // The disk may have outlived its machine's properties.
            if (membership.Survey().Leader is not null) CompareProperties(node, membership);
            _machine.Format(node, disks.Identities[0].ClusterId);
        }
        else if (folder is { ClusterId: { } clusterId, Voters: { } voters, Administrator: { } administrator }
            && _machine.ClusterId is null && disks.Identities is [] && !membership.Survey().HasHadElection)
        {
            RequireNotGrown(node);

            // Only before the first election is it certain that this identity has never voted. A voter that is down may have seen
            // one. The marker comes first, so that an interruption leaves no formatted disk without it.
            Directory.CreateDirectory(disks.MetadataLog);
            PrivateFiles.Write(disks.FoundingMarker, "");
            _machine.RequireComparison();
            _machine.Format(node, clusterId, voters, administrator);
        }
        else
        {
            string joined = RequireMayJoin(node, membership);
            if (!CompareProperties(node, membership)) _machine.RequireComparison();

            // With a folder of the first voters, only the running cluster shows that this is no first installation.
            MountTable.RequireOwnDisks(node.LogDirectories, SourceFile);
            _machine.Format(node, joined);
        }
    }

    // The properties of a single first voter name no other controller.
    private void RequireNotGrown(BrokerConfig node)
    {
        var later = QuorumSurvey.SettingsOf(context, node) with { Servers = [.. folder.LaterControllers.Select(ClientProperties.Address)] };
        if (!new QuorumSurvey(later).HasHadElection) return;
        throw new ToolFailure(
            $"This folder would found a second cluster beside that of {string.Join(", ", folder.LaterControllers)}. Make it anew with "
            + $"kafka-broker cluster add {HostOf(node)}, once the administrator's file names a running node.");
    }

    private bool CompareProperties(BrokerConfig node, Membership membership)
    {
        using BalanceClient client = membership.Connect();
        bool isNewMachine = _machine.ClusterId is null;
        PropertyCheck check = new(context, given, node) { ComparesAll = folder.IsUnconfirmed && isNewMachine };
        return check.Run(client.Cluster, SourceFile);
    }

    /// <returns>The id of the cluster.</returns>
    private string RequireMayJoin(BrokerConfig node, Membership membership)
    {
        using BalanceClient client = membership.Connect(
            _machine.ClusterId is null ? $"This folder can only join a running cluster. {ClusterInit.BeginAgain}" : null);
        var cluster = client.Cluster.Describe();
        string clusterId = cluster.ClusterId;
        string? holder = Array.Find(cluster.Brokers, controller => controller.BrokerId == node.NodeId)?.Host;
        var status = client.Describe();
        var known = Array.Find(status.Nodes, other => other.BrokerId == node.NodeId);
        string version = _machine.ReadVersion();
        string? refusal = (folder.ClusterId ?? _machine.ClusterId ?? clusterId) != clusterId
                ? $"its controllers are those of another cluster, {clusterId}. Use a folder from that cluster's directory"
            : known is { IsBroker: true, IsFenced: false } ? "a running node with this id is already in the cluster. Choose another --id"
            : known is { IsVoter: true } && holder is not null && !holder.Equals(HostOf(node), StringComparison.OrdinalIgnoreCase)
                ? $"the voter {holder} has this id. Choose another --id"
            : node.IsController && !status.IsQuorumDynamic && known is not { IsVoter: true }
                ? "a new controller needs a dynamic quorum. Make the quorum dynamic, or add the node with --broker-only"
            : Membership.FindOtherRelease(client.Cluster.Any(), version) is { } release
                ? $"the cluster runs {release}, and this machine has {version}. Install the same release" : null;
        return refusal is null ? clusterId : throw new ToolFailure($"Node {node.NodeId} cannot join: {refusal}.");
    }
}
