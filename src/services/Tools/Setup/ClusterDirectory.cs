using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The operator's directory, and the options of the commands that write certificates into it.</summary>
internal sealed class ClusterDirectory(ToolContext context, GivenOptions given)
{
    public static readonly Option Dir = new("dir", "DIRECTORY", "The cluster's directory; by default kafka-cluster.");

    private static readonly Option Days = new("days", "NUMBER", "How long the certificates of nodes last; by default 365.");
    private static readonly Option Company =
        new("certificates", "DIRECTORY", "Your company's certificates for clients and HTTPS, in PEM: ca.pem, HOST.crt and HOST.key.");

    public static Option[] Options { get; } = [Dir, Days, Company, ClientAuthority.Source, NodeNames.Further, NodeNames.ForClients];

    public string Root { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Value(Dir.Name) ?? "kafka-cluster"));

    public NodeNames Names { get; } = new(given);

    public int CertificateDays { get; } =
        given.Int(Days.Name) is < 1 ? throw given.Refuse("--days must be above 0") : given.Int(Days.Name) ?? 365;

    public NodeFolder[] Folders => NodeFolder.AllIn(Root);

    public ClusterAuthority Authority => new(Root, context.Time.GetUtcNow());

    public ClientAuthority FirstSite => new(context, given, Root);

    public bool IsSecondSite => given.Has(ClientAuthority.Source.Name) || FirstSite.IsRemembered;

    /// <summary>Whether clients see other certificates than nodes do.</summary>
    public bool CertifiesForClients => given.Has(Company.Name) || IsSecondSite;

    public NodeFolder this[string host] => new(Path.Combine(Root, host));

    public static string[] Checked(string[] hosts)
    {
        if (Array.Find(hosts, static host => !NodeFolder.IsHost(host)) is { } wrong)
        {
            throw new ToolFailure($"'{wrong}' is no host name or address. Separate hosts by blanks, and give no ports or brackets.");
        }

        bool areDistinct = hosts.Distinct(StringComparer.OrdinalIgnoreCase).Count() == hosts.Length;
        return areDistinct ? hosts : throw new ToolFailure("A host is named twice.");
    }

    public void CheckOptions(string[] hosts)
    {
        Names.Check(hosts);
        if (IsSecondSite && given.Has(Company.Name)) throw new ToolFailure("A cluster with a --client-authority takes no --certificates.");
        if (IsSecondSite && Path.Exists(Root) && !FirstSite.IsRemembered)
        {
            throw new ToolFailure($"{Root} was not made with --client-authority. Pass the --dir of the disaster recovery cluster.");
        }
    }

    /// <param name="folder">It may not have its final name yet.</param>
    /// <param name="host">The machine.</param>
    /// <param name="unfinished">Where the directory is while cluster init fills it.</param>
    public void Certify(NodeFolder folder, string host, string? unfinished = null)
    {
        string directory = unfinished ?? Root;
        string? clientName = Names.ClientNameOf(folder, host);
        if (given.Value(Company.Name) is { } source) new CompanyCertificates(source, directory).CopyTo(folder, host, clientName);
        Names.WriteTo(folder, host);
        if (IsSecondSite) new ClientAuthority(context, given, directory).Certify(folder, host, CertificateDays);
        new ClusterAuthority(directory, context.Time.GetUtcNow()).Certify(folder, host, CertificateDays);
        folder.DeleteInterim();
    }
}
