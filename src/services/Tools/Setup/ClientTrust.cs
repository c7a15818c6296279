using System.Security.Authentication;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster trust: changes the authorities in the <see cref="ClientFiles"/> of users, and nothing else.</summary>
internal static class ClientTrust
{
    private const string Property = "ssl.truststore.certificates";

    private static readonly Option Only = new("only", null, "Removes all other CAs, once no running broker needs them.");

    public static GroupCommand Command { get; } = new(
        "trust FILE...", "adds the cluster's CA to users' Java client files, and to NAME.ca.pem beside them",
        [ClusterDirectory.Dir, Only],
        static (context, files, given) => Run(context, new(context, given), files, dropsOthers: given.Has(Only.Name)));

    private static void Run(ToolContext context, ClusterDirectory cluster, string[] files, bool dropsOthers)
    {
        string directory = cluster.Root;
        string[] next = cluster.FirstSite.ReadNext();
        string ofCompany = Path.Combine(directory, NodeFolder.CompanyAuthority);
        string source = File.Exists(ofCompany) ? ofCompany : Path.Combine(directory, NodeFolder.Authority);
        string[] current = CertificateCheck.AuthoritiesIn(source);
        foreach (string file in files)
        {
            if (AuthoritiesOf(file) is []) throw new ToolFailure($"{file} has no {Property}. Name a user's file for Java, from user add.");
            if (!dropsOthers) continue;

            // Until the nodes use their new keys, a connection works with the old CA too. A company's CAs have no order.
            if (source != ofCompany && CertificateCheck.IsOlder(current, AuthoritiesOf(file)))
            {
                throw new ToolFailure(
                    $"{source} is older than a CA that {file} trusts. Name the latest copy of the cluster's directory with --dir. To drop "
                    + $"that CA all the same, remove it from {Property}. Nothing was changed.");
            }

            RequireConnects(context, file, current);
        }

        if (!dropsOthers && source != ofCompany && files.SelectMany(AuthoritiesOf).Union(current).Union(next).Count() == 1)
        {
            throw new ToolFailure(
                $"{source} has no new CA for these files. If you are replacing that CA, name the copy of the directory in which "
                + "kafka-broker cluster renew --new-authority has run with --dir. Nothing was changed.");
        }

        foreach (string file in files) Write(context, file, dropsOthers ? current : [.. AuthoritiesOf(file).Union(current).Union(next)]);
        foreach (NodeFolder folder in dropsOthers ? cluster.Folders : []) folder.DeleteInterim();
    }

    /// <summary>More than one while the authority is being replaced.</summary>
    public static string[] OfAdministrator(string directory) =>
        File.Exists(AdministratorIn(directory)) ? AuthoritiesOf(AdministratorIn(directory)) : [];

    public static void AddToAdministrator(ToolContext context, string directory, string authorityFile)
    {
        string[] trusted = OfAdministrator(directory);
        if (trusted is []) context.Say($"Add {authorityFile} to the administrator's truststore, beside the old CA.");
        else Write(context, AdministratorIn(directory), [.. trusted.Union(CertificateCheck.AuthoritiesIn(authorityFile))]);
    }

    private static string AdministratorIn(string directory) => Path.Combine(directory, $"{ServerProperties.Administrator}.properties");

    private static string[] AuthoritiesOf(string file) =>
        JavaProperties.ReadFile(file).TryGetValue(Property, out string? text) ? CertificateCheck.AuthoritiesOf(Property, text) : [];

    private static void RequireConnects(ToolContext context, string file, string[] authorities)
    {
        Dictionary<string, string> properties = new(ClientProperties.Read(context, file)) { [Property] = string.Concat(authorities) };
        ClientSettings settings = ClientProperties.Settings(context, properties.GetValueOrDefault("bootstrap.servers", ""), properties);
        using ClusterClient client = new(settings);
        try
        {
            foreach (var broker in client.Metadata("listNodes", []).Brokers) _ = client.Broker(broker.NodeId);
        }
        catch (AuthenticationException cause)
        {
            throw new ToolFailure(
                $"{file} still needs another CA: {cause.Message}\nFirst give every node its new certificate, as with kafka-broker "
                + "nodes renew FOLDER --step use. Nothing was changed.");
        }
    }

    private static void Write(ToolContext context, string file, string[] authorities)
    {
        string pem = string.Concat(authorities);
        string ofLibrdkafka = Path.ChangeExtension(file, NodeFolder.Authority);
        if (File.Exists(ofLibrdkafka)) Overwrite(ofLibrdkafka, pem);
        string others = PropertiesText.Without(JavaProperties.ReadText(file), [Property]).TrimEnd('\r', '\n');

        // A copy has the password until the file is written.
        string copy = PrivateFiles.WithTime(context, file);
        TokenFiles.WritePrivately(copy, File.ReadAllBytes(file));
        Overwrite(file, $"{others}\n{Property}={pem.Trim().ReplaceLineEndings("\\n\\\n  ")}\n");
        File.Delete(copy);
        context.Say($"{file} trusts {(authorities.Length == 1 ? "one CA" : $"{authorities.Length} CAs")}."
            + (File.Exists(ofLibrdkafka) ? $" So does {ofLibrdkafka}." : ""));
    }

    // In place, so that an application's file keeps its owner, mode and links. It first grows by empty lines, which a full disk refuses.
    private static void Overwrite(string path, string text)
    {
        byte[] content = PropertiesText.Encode(text);
        using FileStream file = new(path, FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0);
        file.Position = file.Length;
        file.Write(PropertiesText.Encode(new string('\n', (int)Math.Max(0, content.Length - file.Length))));
        file.Position = 0;
        file.Write(content);
        file.SetLength(content.Length);
        file.Flush(flushToDisk: true);
    }
}
