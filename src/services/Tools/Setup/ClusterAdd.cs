using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster add: makes the folder with which a machine joins, from what the running cluster tells.</summary>
internal sealed class ClusterAdd(ToolContext context, GivenOptions given, ClusterDirectory directory, string host)
{
    private const string Rack = "broker.rack";
    private const string GiveModel = "Fetch the /etc/kafka/server.properties of a running node, and name it with --like.";

    private static readonly Option BrokerOnly = new("broker-only", null, "The node has no controller role.");
    private static readonly Option Model = new("like", "FILE", "Another node's properties, in place of those of the running cluster.");
    private static readonly Option Id =
        new("id", "NUMBER", "Its node.id; by default the one that the host has in the cluster, or the next one.");

    private readonly NodeFolder _folder = directory[host];

    public static GroupCommand Command { get; } = new(
        "add HOST", "makes the folder of a further or a replaced machine, with the properties of the running cluster",
        [.. ClusterDirectory.Options, BrokerOnly, Model, Id],
        static (context, hosts, given) => new ClusterAdd(context, given, new(context, given), ClusterDirectory.Checked(hosts)[0]).Run());

    private NodeFolder? Newest => directory.Folders.Where(static other => other.IsController).MaxBy(static other => other.NodeId);

    private void Run()
    {
        directory.CheckOptions([host]);
        ClusterNodes? cluster = ClusterNodes.Ask(context, directory.Root, mayUseVariable: !given.Has(Model.Name));
        if (cluster is { Told.Count: 0 } && !given.Has(Model.Name))
        {
            throw new ToolFailure(
                "No running broker tells its properties: they run Apache Kafka, or this user lacks DESCRIBE or "
                + $"DESCRIBE_CONFIGS on the cluster. {GiveModel}");
        }

        if (Directory.Exists(_folder.Root)) Fill(_folder, cluster);
        else PrivateFiles.CreateDirectory(_folder.Root, unfinished => Fill(new(unfinished), cluster));
        SayLogDirectories();
        context.Say($"{host} is node {_folder.NodeId}. Copy {_folder.Root} to it, and run there: kafka-broker nodes install FOLDER");
        if (directory.Folders.FirstOrDefault(static each => each.Voters?.Contains(',') == false) is not { } first) return;
        string[] later = _folder.IsController ? [NodeIdentity.Join(host, ServerProperties.ControllerPort)] : [];
        first.WriteFirstStart(first.ClusterId, first.Voters, first.Administrator, [.. first.LaterControllers.Union(later)]);
        context.Say($"{first.Root} can still bootstrap an empty cluster. To prevent this, once that node is up, run: "
            + $"kafka-broker cluster add {first.Host}");
    }

    private void SayLogDirectories()
    {
        Dictionary<string, string> properties = JavaProperties.Parse(_folder.ReadProperties());
        string chosen = Array.Find(["log.dirs", "log.dir"], properties.ContainsKey) is { } name ? $"{name}={properties[name]}"
            : "the default log.dirs";
        context.Say(ShellText.OneLine($"{host} gets {chosen}. If its disks differ, edit {_folder[NodeFolder.Properties]}."));
    }

    private void Fill(NodeFolder folder, ClusterNodes? cluster)
    {
        bool isKnown = folder.NodeId is not null;
        int id = ChooseId(folder, cluster);
        var (text, secrets) = MakeProperties(folder, cluster, id);
        Dictionary<string, string> properties = JavaProperties.Parse(text);
        if (!isKnown && Names(NodeFolder.CompanyKey) != directory.CertifiesForClients)
        {
            throw new ToolFailure(
                $"Give --certificates if and only if the nodes' properties name {NodeFolder.CompanyKey}, your company's certificate.");
        }

        bool hasKey = folder.Has(NodeFolder.Key) || Names(NodeFolder.Key);
        InterimCertificates? interim = hasKey && cluster is not null ? new(directory, cluster) : null;
        string? clientName = directory.Names.ClientNameOf(folder, host);
        if (clientName is null && !given.Has(NodeNames.ForClients.Name) && RegisteredName(cluster, id) is { } registered)
        {
            folder.WriteNames(folder.Names, registered);
        }

        if (hasKey) directory.Certify(folder, host);
        else directory.Names.WriteTo(folder, host);
        interim?.WriteTo(context, folder, host);

        // Without the first voters, the new machine cannot vote as the disk that was lost.
        folder.WriteFirstStart(folder.ClusterId ?? Newest?.ClusterId ?? cluster?.ClusterId);
        folder.WriteCopyNote(isUnconfirmed: cluster is null && !given.Has(Model.Name), secrets);
        text = ServerProperties.WithClientName(text, folder.ClientName ?? (given.Has(NodeNames.ForClients.Name) ? host : null));
        if (isKnown && folder.ReadProperties() != text) PrivateFiles.KeepPrevious(context, folder[NodeFolder.Properties]);
        folder.WriteProperties(text);
        if (!isKnown && folder.ClientName is null && Newest is { ClientName: not null } named)
        {
            context.Say($"{named.Host} has a name for clients, but {host} has none. If it needs one, repeat this with --client-name.");
        }

        bool Names(string store) => properties.Values.Any(value => Path.GetFileName(value.Trim()) == store);
    }

    private string? RegisteredName(ClusterNodes? cluster, int id) => cluster?.IdOf(host) != id ? null : cluster.Registrations
        .FirstOrDefault(each => each.NodeId == id && each.Listener == "CLIENT" && NodeFolder.IsHost(each.Host)
            && !each.Host.Equals(host, StringComparison.OrdinalIgnoreCase))?.Host;

    private int ChooseId(NodeFolder folder, ClusterNodes? cluster)
    {
        int? registered = cluster?.IdOf(host, directory.Names.ClientNameOf(folder, host) ?? host);
        if (folder.NodeId is { } own)
        {
            if (!given.Has(Id.Name) && (registered ?? own) != own)
            {
                throw new ToolFailure(
                    $"{host} is node {registered} in the cluster, but node {own} in {folder.Root}. Move that folder away, or give "
                    + $"--id {own}.");
            }

            return (given.Int(Id.Name) ?? own) == own && !(given.Has(BrokerOnly.Name) && folder.IsController) ? own
                : throw new ToolFailure($"{folder.Root} has another id or other roles. Edit its {NodeFolder.Properties}, or move it away.");
        }

        if (cluster is null && !given.Has(Model.Name) && Newest is null)
        {
            throw new ToolFailure(
                $"{directory.Root} has no properties of a node. Name the cluster's directory with --dir, or its administrator's file with "
                + $"{ClusterConnection.Variable}, or a node's properties with --like.");
        }

        // With --like, the cluster may have nodes that never had a folder.
        int? last = directory.Folders.Max(static other => other.NodeId);
        int? next = cluster is not null ? Math.Max(last ?? 0, cluster.LastId) + 1 : given.Has(Model.Name) ? null : last + 1;
        int id = given.Int(Id.Name) ?? registered ?? next ?? throw given.Missing(Id.Name);
        if (id < 0) throw given.Unreadable(Id.Name);
        return Array.Find(directory.Folders, other => other.NodeId == id) is not { } taken ? id
            : throw new ToolFailure($"{taken.Root} is node {id} already.");
    }

    private bool IsController(NodeFolder folder, ClusterNodes? cluster, int id)
    {
        if (given.Has(BrokerOnly.Name)) return false;
        if (cluster?.Registrations.Where(each => each.NodeId == id).ToArray() is not [_, ..] known)
        {
            return folder.NodeId is null || folder.IsController;
        }

        return cluster.Voters.Contains(id) || known.Any(static each => each.IsController);
    }

    /// <returns>The text of the node's file, and the secrets that it lacks.</returns>
    private (string Text, string[] Secrets) MakeProperties(NodeFolder folder, ClusterNodes? cluster, int id)
    {
        string? ownText = folder.NodeId is null ? null : folder.ReadProperties();
        Dictionary<string, string> own = JavaProperties.Parse(ownText ?? "");
        bool isController = IsController(folder, cluster, id);
        string? rack = cluster?.Brokers.FirstOrDefault(broker => broker.BrokerId == id)?.Rack ?? own.GetValueOrDefault(Rack);
        if (given.Value(Model.Name) is { } file)
        {
            context.Say($"The properties follow {file}.");
            return (Adapt(JavaProperties.ReadText(file)), []);
        }

        if (cluster is null)
        {
            context.Say($"The properties are those of {(ownText is null ? Newest! : folder)[NodeFolder.Properties]}, which may be out of "
                + "date. nodes install will compare them with those of the running brokers.");
            return (ownText ?? Adapt(Newest!.ReadProperties()), []);
        }

        if (cluster.Registrations.Any(each => each.NodeId == id) && cluster.Brokers.All(broker => broker.BrokerId != id)
            && own.GetValueOrDefault("process.roles")?.Contains("broker", StringComparison.Ordinal) != true)
        {
            context.Say($"Node {id} is only a controller, so it keeps its folder's properties. Check that their secrets are current.");
            return (ownText ?? throw new ToolFailure($"Put its properties into {_folder[NodeFolder.Properties]}, and repeat this."), []);
        }

        CopiedProperties copy = new(cluster, id, isController);
        string text = Adapt(copy.Into(ownText ?? Newest?.ReadProperties() ?? ""));
        Report(copy, own);
        return (cluster.IdOf(host) == id ? copy.WithRegistration(text, id) : text, [.. copy.Secrets]);

        string Adapt(string model)
        {
            if (rack is null && JavaProperties.Parse(model).ContainsKey(Rack)) context.Say($"Add this node's {Rack} to its properties.");
            return ServerProperties.Like(model, id, host, isController) + PropertiesText.Lines(rack is null ? [] : [new(Rack, rack)]);
        }
    }

    private void Report(CopiedProperties copy, Dictionary<string, string> old)
    {
        List<string> lines = [$"The properties follow those of the running node {copy.ModelId}."];
        lines.AddRange(copy.Differences.Select(static difference => $"Warning: {difference}."));
        if (string.Join(", ", copy.FindDropped(old)) is [_, ..] dropped)
        {
            lines.Add($"Dropped from the folder, because they may be out of date: {dropped}. Put back those that this machine needs.");
        }

        if (copy.Unknown is not []) lines.Add($"Not copied, because that node does not know them: {string.Join(", ", copy.Unknown)}.");
        if (copy.Provided is not [])
        {
            lines.Add($"These come from a config provider, so give the new machine the files or variables of node {copy.ModelId} that they "
                + $"name: {string.Join(", ", copy.Provided)}.");
        }

        if (copy.Secrets is not [])
        {
            lines.Add($"No node tells its secrets, and this one needs: {string.Join(", ", copy.Secrets)}. Copy their lines from node "
                + $"{copy.ModelId} to {_folder[NodeFolder.Properties]}, or set them as variables in the new machine's "
                + "/etc/default/kafka-broker.");
        }

        foreach (string line in lines) context.Say(ShellText.OneLine(line));
    }
}
