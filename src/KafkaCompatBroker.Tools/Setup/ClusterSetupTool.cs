using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster init, add and renew: they write the operator's directory, and change nothing in the cluster.</summary>
internal sealed class ClusterSetupTool(ToolContext context, GivenOptions given)
{
    private const int VoterCount = 3;

    private static readonly Option Dir = new("dir", "DIRECTORY", "The cluster's directory; by default kafka-cluster.");
    private static readonly Option Days = new("days", "NUMBER", "How long the certificates of nodes last; by default 365.");
    private static readonly Option Company =
        new("certificates", "DIRECTORY", "Your company's certificates for clients and HTTPS, in PEM: ca.pem, HOST.crt and HOST.key.");

    private static readonly Option LogDirs = new("log-dirs", "LIST", "log.dirs of the nodes; by default /var/lib/kafka/data.");
    private static readonly Option OnlyCertificates = new("certificates-only", null, "To secure a cluster that already runs.");
    private static readonly Option BrokerOnly = new("broker-only", null, "The node is no controller.");
    private static readonly Option Model = new("like", "FILE", "Another node's properties; by default those of the newest voter's folder.");
    private static readonly Option Id =
        new("id", "NUMBER", "Its node.id; by default the one that the host has in the cluster, or the next one.");

    private static readonly Option Authority = new("authority", "DIRECTORY", "Takes the authority of a lost cluster's directory.");
    private static readonly Option NewAuthority = new("new-authority", null, "Replaces the authority and the keys of all nodes.");
    private static readonly Option Only = new("only", null, "Drops all other authorities, once no running broker needs them.");
    private static readonly Option[] Certifying = [Dir, Days, Company, ClientAuthority.Source, NodeNames.Further, NodeNames.ForClients];

    private readonly NodeNames _names = new(given);
    private readonly string _directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Value(Dir.Name) ?? "kafka-cluster"));
    private readonly int _days = given.Int(Days.Name) is < 1 ? throw given.Refuse("--days must be above 0") : given.Int(Days.Name) ?? 365;

    public static CommandGroup Commands { get; } = new(
        "cluster",
        new("init HOST...", "makes an authority, a folder for each machine, and the administrator's files. Three hosts vote",
            [.. Certifying, Authority, LogDirs, OnlyCertificates],
            static (context, hosts, given) => new ClusterSetupTool(context, given).Init(Checked(hosts))),
        new("add HOST", "makes the folder of a further node, or prepares that of a known host for a new machine",
            [.. Certifying, BrokerOnly, Model, Id],
            static (context, hosts, given) => new ClusterSetupTool(context, given).Add(Checked(hosts)[0])),
        new("renew [HOST...]", "puts new certificates into the folders, by default into all", [.. Certifying, NewAuthority],
            static (context, hosts, given) => new ClusterSetupTool(context, given).Renew(Checked(hosts))),
        new("trust FILE...", "adds the cluster's authority to users' files for Java, and to NAME.ca.pem beside them", [Dir, Only],
            static (context, files, given) => new ClusterSetupTool(context, given).Trust(files)),
        LocalCluster.Command);

    private NodeFolder[] Folders => NodeFolder.AllIn(_directory);

    private ClientAuthority FirstSite => new(context, given, _directory);

    private bool IsSecondSite => given.Has(ClientAuthority.Source.Name) || FirstSite.IsRemembered;

    // Whether clients see other certificates than nodes do.
    private bool CertifiesForClients => given.Has(Company.Name) || IsSecondSite;

    // The unit has ProtectHome and ProtectSystem.
    private static bool IsClosedToUnit(string path) =>
        path.Split('/') is not ["", not ("home" or "root" or "usr" or "etc" or "boot"), ..];

    private static string[] Checked(string[] hosts) => Array.Find(hosts, static host => !NodeFolder.IsHost(host)) is { } wrong
        ? throw new ToolFailure($"'{wrong}' is no host name or address. Separate hosts by blanks, and give no ports or brackets.")
        : hosts.Distinct(StringComparer.OrdinalIgnoreCase).Count() < hosts.Length ? throw new ToolFailure("A host is named twice.") : hosts;

    private void CheckOptions(string[] hosts)
    {
        _names.Check(hosts);
        if (IsSecondSite && given.Has(Company.Name)) throw new ToolFailure("A site with a --client-authority takes no --certificates.");
        if (IsSecondSite && Path.Exists(_directory) && !FirstSite.IsRemembered)
        {
            throw new ToolFailure($"{_directory} was not made with --client-authority. Name the second site's --dir.");
        }

        if (given.Value(Authority.Name) is { } lost && File.Exists(Path.Combine(lost, NodeFolder.CompanyAuthority)) && !CertifiesForClients)
        {
            throw new ToolFailure($"The clients of {lost} trust another authority. Give its --certificates or --client-authority again.");
        }
    }

    private void Init(string[] hosts)
    {
        CheckOptions(hosts);
        given.Exclude(OnlyCertificates.Name, LogDirs.Name);
        bool isNewCluster = !given.Has(OnlyCertificates.Name);
        if (isNewCluster && hosts.Length == 2)
        {
            throw new ToolFailure("With two nodes the failure of either would stop the cluster. Name one host, or at least three.");
        }

        if (Array.Find(given.Items(LogDirs.Name), IsClosedToUnit) is { } closed)
        {
            throw new ToolFailure($"The unit cannot write to {closed}. Name an absolute path outside /home, /root, /usr, /etc and /boot.");
        }

        if (Path.Exists(_directory))
        {
            if (hosts.Except(Folders.Select(static folder => folder.Host)).Any() || !WasMadeAlike(hosts[0]))
            {
                throw new ToolFailure(
                    $"{_directory} exists, and was not made for these hosts and options. Name a new directory with --dir, or add a node "
                    + "with kafka-broker cluster add.");
            }

            context.Say($"{_directory} already has these hosts. Nothing was changed.");
            return;
        }

        string clusterId = $"{RandomId.Next()}";
        PrivateFiles.CreateDirectory(_directory, directory =>
        {
            ClusterAuthority authority = new(directory, context.Time.GetUtcNow());
            if (given.Value(Authority.Name) is { } lost) authority.CopyFrom(lost);
            else authority.Create(clusterId);
            foreach (string host in hosts)
            {
                PrivateFiles.CreateDirectory(Path.Combine(directory, host), folder => Certify(directory, new(folder), host));
            }

            if (isNewCluster) Configure(directory, hosts, clusterId);
        });
        context.Say($"Made {_directory}. Keep it private and back it up: its {ClusterAuthority.KeyFile} gives every right in the cluster.");
        context.Say($"Copy each folder to its machine, and run there: kafka-broker nodes {(isNewCluster ? "install" : "renew")} FOLDER");
        string clientFile = Path.Combine(_directory, $"{ServerProperties.Administrator}.properties");
        if (isNewCluster) context.Say($"Then, here: export {ClusterConnection.Variable}={ShellText.Quote(clientFile)}");
    }

    private bool WasMadeAlike(string host)
    {
        NodeFolder folder = new(Path.Combine(_directory, host));
        return folder.Has(NodeFolder.CompanyKey) == CertifiesForClients && Folders.All(_names.AreIn)
            && IsFrom(Authority, NodeFolder.Authority) && IsFrom(ClientAuthority.Source, NodeFolder.CompanyAuthority)
            && folder.Has(NodeFolder.Properties) != given.Has(OnlyCertificates.Name)
            && (given.Value(LogDirs.Name) is not { } wanted
                || JavaProperties.ReadFile(folder[NodeFolder.Properties]).GetValueOrDefault("log.dirs") == wanted);

        bool IsFrom(Option option, string file) =>
            given.Value(option.Name) is not { } source || PrivateFiles.AreEqual(Path.Combine(source, NodeFolder.Authority), folder[file]);
    }

    private void Configure(string directory, string[] hosts, string clusterId)
    {
        string[] voting = [.. hosts.Take(VoterCount)];
        bool hasCompany = CertifiesForClients;
        IEnumerable<string> forClients = hosts.Select(host => new NodeFolder(Path.Combine(directory, host)).ClientName ?? host);
        ClientFiles administrator = new(
            ServerProperties.Administrator, ClientFiles.NewPassword(),
            string.Join(',', forClients.Select(static name => NodeIdentity.Join(name, ServerProperties.ClientPort))),
            File.ReadAllText(Path.Combine(directory, hasCompany ? NodeFolder.CompanyAuthority : NodeFolder.Authority)));
        foreach ((string name, string text) in administrator.For(_directory)) PrivateFiles.Write(Path.Combine(directory, name), text);

        string credential = UserCredentials.ForFormat(administrator.User, administrator.Mechanism, administrator.Password);
        string voters = string.Join(',', voting.Select(
            static (host, index) => $"{index + 1}@{NodeIdentity.Join(host, ServerProperties.ControllerPort)}:{RandomId.Next()}"));
        string first = ServerProperties.OfFirst(voting, given.Value(LogDirs.Name) ?? "/var/lib/kafka/data", hasCompany);
        foreach ((int index, string host) in hosts.Index())
        {
            NodeFolder folder = new(Path.Combine(directory, host));
            folder.WriteProperties(Like(first, folder, index + 1, host, isController: index < VoterCount));
            folder.WriteFirstStart(clusterId, voters, credential);
        }
    }

    private string Like(string model, NodeFolder folder, int id, string host, bool isController) =>
        ServerProperties.WithClientName(ServerProperties.Like(model, id, host, isController), _names.ClientNameOf(folder, host));

    private void Add(string host)
    {
        CheckOptions([host]);
        NodeFolder folder = new(Path.Combine(_directory, host));
        if (folder.NodeId is not null) PrepareReplacement(folder, AskCluster());
        else if (Directory.Exists(folder.Root)) Fill(folder, host);
        else PrivateFiles.CreateDirectory(folder.Root, unfinished => Fill(new(unfinished), host));
        context.Say($"{host} is node {folder.NodeId}. Copy {folder.Root} to it, and run there: kafka-broker nodes install FOLDER");
        if (NodeFolder.AllIn(_directory).FirstOrDefault(static each => each.Voters?.Contains(',') == false) is not { } first) return;
        string[] later = folder.IsController ? [NodeIdentity.Join(host, ServerProperties.ControllerPort)] : [];
        first.WriteFirstStart(first.ClusterId, first.Voters, first.Administrator, [.. first.LaterControllers.Union(later)]);
        context.Say($"{first.Root} can still found a new cluster. Once that node runs, end that: cluster add {first.Host}");
    }

    private ClusterNodes? AskCluster() => ClusterNodes.Ask(context, _directory);

    // With --like, the cluster may have nodes that never had a folder.
    private int ChooseId(string host, ClusterNodes? cluster)
    {
        int? last = Folders.Max(static other => other.NodeId);
        return given.Int(Id.Name) ?? (cluster is not null ? cluster.IdOf(host) ?? (Math.Max(last ?? 0, cluster.LastId) + 1)
            : given.Has(Model.Name) ? null : last + 1) ?? throw given.Missing(Id.Name);
    }

    private void PrepareReplacement(NodeFolder folder, ClusterNodes? cluster)
    {
        if (!given.Has(Id.Name) && cluster?.IdOf(folder.ClientName ?? folder.Host) is { } id && id != folder.NodeId)
        {
            throw new ToolFailure(
                $"{folder.Host} is node {id} in the cluster, but node {folder.NodeId} in {folder.Root}. Move that folder away, or give "
                + $"--id {folder.NodeId}.");
        }

        if ((given.Int(Id.Name) ?? folder.NodeId) != folder.NodeId || (given.Has(BrokerOnly.Name) && folder.IsController))
        {
            throw new ToolFailure($"{folder.Root} has another id or other roles. Edit its {NodeFolder.Properties}, or move it away.");
        }

        if (given.Value(Model.Name) is { } file) Follow(folder, file);
        else context.Say($"{folder[NodeFolder.Properties]} stays as it is. If you have changed the nodes' properties since, give --like.");

        // Without the first voters, the new machine cannot vote as the disk that was lost.
        folder.WriteFirstStart(folder.ClusterId);
        if (folder.Has(NodeFolder.Key)) Certify(_directory, folder, folder.Host);
        else _names.WriteTo(folder, folder.Host);
    }

    private void Follow(NodeFolder folder, string file)
    {
        string text = Like(File.ReadAllText(file, Encoding.Latin1), folder, folder.NodeId!.Value, folder.Host, folder.IsController);

        // A rack is never taken from another node.
        var rack = JavaProperties.ReadFile(folder[NodeFolder.Properties]).Where(static property => property.Key == "broker.rack");
        PrivateFiles.KeepPrevious(context, folder[NodeFolder.Properties]);
        folder.WriteProperties(text + PropertiesText.Lines(rack));
        context.Say($"The properties follow {file}, also in log.dirs. The node keeps its id, its roles and its rack.");
    }

    private void Fill(NodeFolder folder, string host)
    {
        NodeFolder? newest = Folders.Where(static other => other.IsController).MaxBy(static other => other.NodeId);
        string file = given.Value(Model.Name) ?? newest?[NodeFolder.Properties] ?? throw new ToolFailure(
            $"{_directory} has no properties of a node. Name the cluster's directory with --dir, or a node's properties with --like.");
        string text = File.ReadAllText(file, Encoding.Latin1);
        Dictionary<string, string> model = JavaProperties.Parse(text);
        ClusterNodes? cluster = AskCluster();
        int id = ChooseId(_names.ClientNameOf(folder, host) ?? host, cluster);
        if (id < 0) throw given.Unreadable(Id.Name);
        if (Array.Find(Folders, other => other.NodeId == id) is { } taken) throw new ToolFailure($"{taken.Root} is node {id} already.");
        if (Names(NodeFolder.CompanyKey) != CertifiesForClients)
        {
            throw new ToolFailure($"Give --certificates if and only if {file} names {NodeFolder.CompanyKey}, your company's certificate.");
        }

        string properties = Like(text, folder, id, host, isController: !given.Has(BrokerOnly.Name));
        if (Names(NodeFolder.Key)) Certify(_directory, folder, host);
        else _names.WriteTo(folder, host);
        folder.WriteFirstStart(newest?.ClusterId ?? cluster?.ClusterId);
        folder.WriteProperties(properties);
        context.Say($"The properties follow {file}.{(model.ContainsKey("broker.rack") ? " Add this node's broker.rack to them." : "")}");
        if (folder.ClientName is null && newest?.ClientName is not null)
        {
            context.Say($"{newest.Host} has a name for clients, but {host} has none. If it needs one, repeat this with --client-name.");
        }

        bool Names(string store) => model.Values.Any(value => Path.GetFileName(value.Trim()) == store);
    }

    private string[] FindHosts()
    {
        NodeFolder[] folders = Folders;
        IEnumerable<string> withoutFolder =
            from broker in AskCluster()?.Hosts ?? []
            where NodeFolder.IsHost(broker.Value) && folders.All(folder => folder.NodeId != broker.Key)
            select broker.Value;
        return [.. folders.Select(static folder => folder.Host).Union(withoutFolder, StringComparer.OrdinalIgnoreCase)];
    }

    private void Renew(string[] hosts)
    {
        bool isReplacing = given.Has(NewAuthority.Name);
        if (hosts is [] || isReplacing) hosts = [.. FindHosts().Union(hosts, StringComparer.OrdinalIgnoreCase)];
        if (hosts is []) throw new ToolFailure($"{_directory} has no folders of nodes. Name the cluster's --dir, or the hosts.");
        CheckOptions(hosts);
        foreach (string host in IsSecondSite ? hosts : []) FirstSite.RequireUsable(new(Path.Combine(_directory, host)));
        string step = isReplacing ? " --step trust" : given.Has(ClientAuthority.Source.Name) && FirstSite.IsChanged ? " --step use" : "";
        if (isReplacing) ReplaceAuthority();
        foreach (string host in hosts)
        {
            NodeFolder folder = new(Path.Combine(_directory, host));
            bool isNew = !Directory.Exists(folder.Root);
            if (isNew) PrivateFiles.CreateDirectory(folder.Root, unfinished => Certify(_directory, new(unfinished), host));
            else Certify(_directory, folder, host);
            if (isNew) context.Say($"{host} had no folder. If the name is mistyped, delete {folder.Root}: its key has a node's rights.");
            X509Certificate2 renewed = CertificateCheck.Require(folder[NodeFolder.Key], folder[NodeFolder.Authority], host);
            bool keepsCompany = folder.Has(NodeFolder.CompanyKey) && !CertifiesForClients;
            context.Say($"{host} has a certificate until {renewed.NotAfter:yyyy-MM-dd}."
                + (keepsCompany ? " That of your company is unchanged; --certificates replaces it." : ""));
        }

        context.Say($"Copy each folder to its machine, and run there: kafka-broker nodes renew FOLDER{step}");
        if (given.Has(NodeNames.ForClients.Name)) context.Say("Then give the node its folder's advertised.listeners, and restart it.");
    }

    private void Trust(string[] files) => ClientTrust.Run(context, _directory, files, given.Has(Only.Name), FirstSite.ReadNext());

    private void ReplaceAuthority()
    {
        ClusterAuthority authority = new(_directory, context.Time.GetUtcNow());
        bool isSeenByClients = !File.Exists(Path.Combine(_directory, NodeFolder.CompanyAuthority));

        // Clients may have got the second authority already, and would not trust a third.
        if (isSeenByClients && authority.HasKey && ClientTrust.OfAdministrator(_directory).Length > 1)
        {
            throw new ToolFailure(
                "The last change of the authority is not finished: the administrator's file trusts several. Go on with cluster renew, "
                + "nodes renew --step and cluster trust --only. To begin again, move ca.key away. Nothing was changed.");
        }

        authority.Replace(context);
        if (!isSeenByClients) return;
        ClientTrust.AddToAdministrator(context, _directory, authority.CertificatePath);
        context.Say("Before any node uses its new key, all clients need the new authority: kafka-broker cluster trust FILE...");
    }

    private void Certify(string directory, NodeFolder folder, string host)
    {
        string? clientName = _names.ClientNameOf(folder, host);
        if (given.Value(Company.Name) is { } source) new CompanyCertificates(source, directory).CopyTo(folder, host, clientName);
        _names.WriteTo(folder, host);
        if (IsSecondSite) new ClientAuthority(context, given, directory).Certify(folder, host, _days);
        new ClusterAuthority(directory, context.Time.GetUtcNow()).Certify(folder, host, _days);
    }
}
