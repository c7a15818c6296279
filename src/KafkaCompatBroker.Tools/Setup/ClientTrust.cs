using System.Security.Authentication;
using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster trust: changes the authorities in the <see cref="ClientFiles"/> of users, and nothing else.</summary>
internal static class ClientTrust
{
    private const string Property = "ssl.truststore.certificates";

    /// <param name="dropsOthers">Whether the files are to trust no other authority.</param>
    /// <param name="next">Authorities that the nodes are yet to show.</param>
    public static void Run(ToolContext context, string directory, string[] files, bool dropsOthers, string[] next)
    {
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

        foreach (string file in files)
        {
            string[] authorities = dropsOthers ? current : [.. AuthoritiesOf(file).Union(current).Union(next)];
            Write(context, file, authorities);
            if (dropsOthers || authorities.Length > 1 || source == ofCompany) continue;
            context.Say($"{source} has no new CA for it. If you are replacing that CA, name the latest copy of the directory with --dir.");
        }
    }

    /// <summary>More than one while the authority is being replaced.</summary>
    public static string[] OfAdministrator(string directory) =>
        File.Exists(AdministratorIn(directory)) ? AuthoritiesOf(AdministratorIn(directory)) : [];

    public static void AddToAdministrator(ToolContext context, string directory, string authorityFile)
    {
        string[] trusted = OfAdministrator(directory);
        if (trusted is []) context.Say($"Add {authorityFile} to the administrator's trust store, beside the old authority.");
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
                $"{file} still needs another authority: {cause.Message}\nFirst give every node its new certificate, as with kafka-broker "
                + "nodes renew FOLDER --step use. Nothing was changed.");
        }
    }

    private static void Write(ToolContext context, string file, string[] authorities)
    {
        string pem = string.Concat(authorities);
        string ofLibrdkafka = Path.ChangeExtension(file, NodeFolder.Authority);
        if (File.Exists(ofLibrdkafka)) Overwrite(ofLibrdkafka, pem);
        string others = PropertiesText.Without(File.ReadAllText(file, Encoding.Latin1), [Property]).TrimEnd('\r', '\n');

        // A copy has the password until the file is written.
        string copy = PrivateFiles.WithTime(context, file);
        TokenFiles.WritePrivately(copy, File.ReadAllBytes(file));
        Overwrite(file, $"{others}\n{Property}={pem.Trim().ReplaceLineEndings("\\n\\\n  ")}\n");
        File.Delete(copy);
        context.Say($"{file} trusts {(authorities.Length == 1 ? "one authority" : $"{authorities.Length} authorities")}."
            + (File.Exists(ofLibrdkafka) ? $" So does {ofLibrdkafka}." : ""));
    }

    // In place, so that an application's file keeps its owner, mode and links. It first grows by empty lines, which a full disk refuses.
    private static void Overwrite(string path, string text)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0);
        file.Position = file.Length;
        file.Write(Encoding.Latin1.GetBytes(new string('\n', (int)Math.Max(0, text.Length - file.Length))));
        file.Position = 0;
        file.Write(Encoding.Latin1.GetBytes(text));
        file.SetLength(text.Length);
        file.Flush(flushToDisk: true);
    }
}
