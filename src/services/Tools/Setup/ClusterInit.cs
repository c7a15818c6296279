using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster init: makes the operator's directory for a new cluster.</summary>
internal sealed class ClusterInit(ToolContext context, GivenOptions given, ClusterDirectory directory)
{
    public const string BeginAgain = "To begin again on erased machines, move the cluster's directory away and repeat kafka-broker "
        + "cluster init, or give that a new --dir.";

    private const int VoterCount = 3;

    private static readonly Option LogDirs = new("log-dirs", "LIST", "log.dirs of the nodes; by default /var/lib/kafka/data.");
    private static readonly Option OnlyCertificates =
        new("certificates-only", null, "Creates only the CA and the certificates, to secure a cluster that already runs.");
    private static readonly Option Authority = new("authority", "DIRECTORY", "Reuses the CA in a lost cluster's directory.");

    public static GroupCommand Command { get; } = new(
        "init HOST...", "creates a CA, a folder for each machine, and the administrator's files. Three hosts become voters",
        [.. ClusterDirectory.Options, Authority, LogDirs, OnlyCertificates],
        static (context, hosts, given) => new ClusterInit(context, given, new(context, given)).Run(ClusterDirectory.Checked(hosts)));

    // The unit has ProtectHome and ProtectSystem.
    private static bool IsClosedToUnit(string path) =>
        path.Split('/') is not ["", not ("home" or "root" or "usr" or "etc" or "boot"), ..];

    private void Run(string[] hosts)
    {
        directory.CheckOptions(hosts);
        if (given.Value(Authority.Name) is { } old && File.Exists(Path.Combine(old, NodeFolder.CompanyAuthority))
            && !directory.CertifiesForClients)
        {
            throw new ToolFailure($"The clients of {old} trust another CA. Give its --certificates or --client-authority again.");
        }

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

        if (Path.Exists(directory.Root))
        {
            ReportExisting(hosts);
            return;
        }

        string clusterId = $"{RandomId.Next()}";
        PrivateFiles.CreateDirectory(directory.Root, unfinished =>
        {
            ClusterAuthority authority = new(unfinished, context.Time.GetUtcNow());
            if (given.Value(Authority.Name) is { } lost) authority.CopyFrom(lost);
            else authority.Create(clusterId);
            foreach (string host in hosts)
            {
                PrivateFiles.CreateDirectory(Path.Combine(unfinished, host), folder => directory.Certify(new(folder), host, unfinished));
            }

            if (isNewCluster) Configure(unfinished, hosts, clusterId);
        });
        context.Say(
            $"Made {directory.Root}. Keep it private and back it up: its {ClusterAuthority.KeyFile} grants full access to the cluster.");
        context.Say($"Copy each folder to its machine, and run there: kafka-broker nodes {(isNewCluster ? "install" : "renew")} FOLDER");
        string clientFile = Path.Combine(directory.Root, $"{ServerProperties.Administrator}.properties");
        if (isNewCluster) context.Say($"Then, here: export {ClusterConnection.Variable}={ShellText.Quote(clientFile)}");
    }

    private void ReportExisting(string[] hosts)
    {
        if (hosts.Except(directory.Folders.Select(static folder => folder.Host)).Any() || !WasMadeAlike(hosts[0]))
        {
            throw new ToolFailure(
                $"{directory.Root} exists, and was not made for these hosts and options. Name a new directory with --dir, or add a node "
                + "with kafka-broker cluster add.");
        }

        context.Say($"{directory.Root} already has these hosts. Nothing was changed.");
        if (directory[hosts[0]] is not { ClusterId: not null, Voters: null }) return;
        context.Say($"Its cluster has run, so these folders can only join it. {BeginAgain}");
    }

    private bool WasMadeAlike(string host)
    {
        NodeFolder folder = directory[host];
        return folder.Has(NodeFolder.CompanyKey) == directory.CertifiesForClients && directory.Folders.All(directory.Names.AreIn)
            && IsFrom(Authority, NodeFolder.Authority) && IsFrom(ClientAuthority.Source, NodeFolder.CompanyAuthority)
            && folder.Has(NodeFolder.Properties) != given.Has(OnlyCertificates.Name)
            && (given.Value(LogDirs.Name) is not { } wanted
                || JavaProperties.ReadFile(folder[NodeFolder.Properties]).GetValueOrDefault("log.dirs") == wanted);

        bool IsFrom(Option option, string file) =>
            given.Value(option.Name) is not { } source || PrivateFiles.AreEqual(Path.Combine(source, NodeFolder.Authority), folder[file]);
    }

    private void Configure(string unfinished, string[] hosts, string clusterId)
    {
        string[] voting = [.. hosts.Take(VoterCount)];
        bool hasCompany = directory.CertifiesForClients;
        IEnumerable<string> forClients = hosts.Select(host => new NodeFolder(Path.Combine(unfinished, host)).ClientName ?? host);
        ClientFiles administrator = new(
            ServerProperties.Administrator, ClientFiles.NewPassword(),
            string.Join(',', forClients.Select(static name => NodeIdentity.Join(name, ServerProperties.ClientPort))),
            File.ReadAllText(Path.Combine(unfinished, hasCompany ? NodeFolder.CompanyAuthority : NodeFolder.Authority)));
        foreach ((string name, string text) in administrator.For(directory.Root))
        {
            PrivateFiles.Write(Path.Combine(unfinished, name), text);
        }

        string credential = UserCredentials.ForFormat(administrator.User, administrator.Mechanism, administrator.Password);
        string voters = string.Join(',', voting.Select(
            static (host, index) => $"{index + 1}@{NodeIdentity.Join(host, ServerProperties.ControllerPort)}:{RandomId.Next()}"));
        string first = ServerProperties.OfFirst(voting, given.Value(LogDirs.Name) ?? "/var/lib/kafka/data", hasCompany);
        foreach ((int index, string host) in hosts.Index())
        {
            NodeFolder folder = new(Path.Combine(unfinished, host));
            string properties = ServerProperties.Like(first, index + 1, host, isController: index < VoterCount);
            folder.WriteProperties(ServerProperties.WithClientName(properties, folder.ClientName));
            folder.WriteFirstStart(clusterId, voters, credential);
        }
    }
}
