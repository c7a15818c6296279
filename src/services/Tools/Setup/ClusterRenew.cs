using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster renew: puts new certificates into the folders, and changes nothing in the cluster.</summary>
internal sealed class ClusterRenew(ToolContext context, GivenOptions given, ClusterDirectory directory)
{
    private static readonly Option NewAuthority = new("new-authority", null, "Replaces the CA and the keys of all nodes.");

    public static GroupCommand Command { get; } = new(
        "renew [HOST...]", "puts new certificates into the folders, by default into all", [.. ClusterDirectory.Options, NewAuthority],
        static (context, hosts, given) => new ClusterRenew(context, given, new(context, given)).Run(ClusterDirectory.Checked(hosts)));

    private void Run(string[] hosts)
    {
        bool isReplacing = given.Has(NewAuthority.Name);
        if (hosts is [] || isReplacing) hosts = [.. FindHosts().Union(hosts, StringComparer.OrdinalIgnoreCase)];
        if (hosts is []) throw new ToolFailure($"{directory.Root} has no folders of nodes. Name the cluster's --dir, or the hosts.");
        directory.CheckOptions(hosts);
        foreach (string host in directory.IsSecondSite ? hosts : []) directory.FirstSite.RequireUsable(directory[host]);
        bool followsFirstSite = given.Has(ClientAuthority.Source.Name) && directory.FirstSite.IsChanged;
        string step = isReplacing ? " --step trust" : followsFirstSite ? " --step use" : "";
        if (isReplacing) ReplaceAuthority();
        foreach (string host in hosts)
        {
            NodeFolder folder = directory[host];
            bool isNew = !Directory.Exists(folder.Root);
            if (isNew) PrivateFiles.CreateDirectory(folder.Root, unfinished => directory.Certify(new(unfinished), host));
            else directory.Certify(folder, host);
            if (isNew) context.Say($"{host} had no folder. If the name is mistyped, delete {folder.Root}: its key can act as a node.");
            X509Certificate2 renewed = CertificateCheck.Require(folder[NodeFolder.Key], folder[NodeFolder.Authority], host);
            bool keepsCompany = folder.Has(NodeFolder.CompanyKey) && !directory.CertifiesForClients;
            context.Say($"{host} has a certificate until {renewed.NotAfter:yyyy-MM-dd}."
                + (keepsCompany ? " That of your company is unchanged; --certificates replaces it." : ""));
        }

        context.Say($"Copy each folder to its machine, and run there: kafka-broker nodes renew FOLDER{step}");
        if (given.Has(NodeNames.ForClients.Name)) context.Say("Then give the node its folder's advertised.listeners, and restart it.");
    }

    private string[] FindHosts()
    {
        NodeFolder[] folders = directory.Folders;
        IEnumerable<string> withoutFolder =
            from broker in ClusterNodes.Ask(context, directory.Root)?.Brokers ?? []
            where NodeFolder.IsHost(broker.Host) && folders.All(folder => folder.NodeId != broker.BrokerId)
            select broker.Host;
        return [.. folders.Select(static folder => folder.Host).Union(withoutFolder, StringComparer.OrdinalIgnoreCase)];
    }

    private void ReplaceAuthority()
    {
        ClusterAuthority authority = directory.Authority;
        bool isSeenByClients = !File.Exists(Path.Combine(directory.Root, NodeFolder.CompanyAuthority));

        // Clients may have got the second authority already, and would not trust a third.
        if (isSeenByClients && authority.HasKey && ClientTrust.OfAdministrator(directory.Root).Length > 1)
        {
            throw new ToolFailure(
                "The last CA rotation is not finished: the administrator's file trusts several CAs. Continue with cluster renew, "
                + "nodes renew --step and cluster trust --only. To begin again, move ca.key away. Nothing was changed.");
        }

        authority.Replace(context);
        if (!isSeenByClients) return;
        ClientTrust.AddToAdministrator(context, directory.Root, authority.CertificatePath);
        context.Say("Before any node uses its new key, all clients need the new CA: kafka-broker cluster trust FILE...");
    }
}
