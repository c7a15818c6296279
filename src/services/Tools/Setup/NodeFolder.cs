using System.Text;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The files that the operator copies to one machine.</summary>
internal sealed record NodeFolder(string Root)
{
    public const string Properties = "server.properties";
    public const string Key = "node.pem";
    public const string Authority = "ca.pem";
    public const string CompanyKey = "company.pem";
    public const string CompanyAuthority = "company-ca.pem";

    /// <summary>Begins the names of the CA file and the key with which a machine joins in the middle of a CA rotation.</summary>
    public const string Interim = "interim-";

    /// <summary>An authority comes before its key, so that a running node never has a key that it does not trust.</summary>
    public static readonly string[] Certificates = [Authority, Key, CompanyAuthority, CompanyKey];

    private const string FirstStart = "first-start.properties";
    private const string NamesFile = "names.properties";
    private const string CopyFile = "copy.properties";

    public string Host => Path.GetFileName(Root);

    /// <summary>Null if the cluster was not made by cluster init.</summary>
    public string? ClusterId => Read(FirstStart, "cluster.id");

    /// <summary>The voters of a new cluster, as for --initial-controllers; null for a node that only joins.</summary>
    public string? Voters => Read(FirstStart, "voters");

    /// <summary>The administrator of a new cluster, as for --add-scram.</summary>
    public string? Administrator => Read(FirstStart, "administrator");

    /// <summary>The controllers whose folders were made after that of a single first voter, as HOST:PORT.</summary>
    public string[] LaterControllers => Read(FirstStart, "later.controllers")?.Split(',') ?? [];

    /// <summary>Whether cluster add could not ask the cluster, so that the properties may be out of date.</summary>
    public bool IsUnconfirmed => Read(CopyFile, "unconfirmed") == "true";

    /// <summary>The secrets that the running brokers have, and that cluster add could not copy.</summary>
    public string[] Secrets => Read(CopyFile, "secrets")?.Split(',') ?? [];

    /// <summary>What its certificates name beside the host and the name for clients.</summary>
    public string[] Names => Read(NamesFile, "names")?.Split(',') ?? [];

    /// <summary>Null if clients use the host.</summary>
    public string? ClientName => Read(NamesFile, "client.name");

    public int? NodeId => int.TryParse(Read(Properties, "node.id"), out int id) ? id : null;

    public bool IsController => Read(Properties, "process.roles")?.Contains("controller", StringComparison.Ordinal) == true;

    public string this[string name] => Path.Combine(Root, name);

    /// <summary>The folders in a directory from cluster init.</summary>
    public static NodeFolder[] AllIn(string directory) => !Directory.Exists(directory) ? [] :
    [
        .. Directory.GetDirectories(directory).Order(StringComparer.Ordinal).Select(static path => new NodeFolder(path))
            .Where(static folder => IsHost(folder.Host) && (folder.Has(Key) || folder.Has(Properties))),
    ];

    /// <summary>Once the cluster has run, no folder may found it again.</summary>
    public static void ForgetFirstVoters(string directory, string? clusterId)
    {
        foreach (NodeFolder folder in AllIn(directory).Where(each => each.Voters is not null && each.ClusterId == clusterId))
        {
            folder.WriteFirstStart(clusterId);
        }
    }

    public static bool IsHost(string host) =>
        Ascii.IsValid(host) && !host.AsSpan().ContainsAny("[%/")
        && Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6;

    public bool Has(string name) => File.Exists(this[name]);

    public string ReadProperties() => JavaProperties.ReadText(this[Properties]);

    public void WriteProperties(string text) => TokenFiles.WritePrivately(this[Properties], PropertiesText.Encode(text));

    public void WriteFirstStart(string? clusterId, string? voters = null, string? administrator = null, params string[] later) =>
        PrivateFiles.Write(this[FirstStart], $"""
            # kafka-broker nodes install formats the node's disk with these values. This file is not installed.
            cluster.id={clusterId}
            voters={voters}
            administrator={administrator}
            later.controllers={string.Join(',', later)}

            """);

    public void WriteNames(string[] names, string? clientName) => PrivateFiles.Write(this[NamesFile], $"""
        # From --names and --client-name, for later certificates. This file is not installed.
        names={string.Join(',', names)}
        client.name={clientName}

        """);

    public void WriteCopyNote(bool isUnconfirmed, string[] secrets) => PrivateFiles.Write(this[CopyFile], $"""
        # What cluster add could not take from the cluster, for nodes install to check. This file is not installed.
        unconfirmed={(isUnconfirmed ? "true" : "false")}
        secrets={PropertiesText.Escape(string.Join(',', secrets))}

        """);

    public void DeleteInterim()
    {
        foreach (string name in Certificates) File.Delete(this[Interim + name]);
    }

    private string? Read(string file, string name) =>
        Has(file) && JavaProperties.ReadFile(this[file]).GetValueOrDefault(name) is { Length: > 0 } value ? value : null;
}
