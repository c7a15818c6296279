using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>kafka-broker nodes renew: installs the certificates of a folder, which a running node uses from its next connection.</summary>
internal static class CertificateRenewal
{
    private static readonly Option Step =
        new("step", "STEP", "For a CA rotation: trust, use or drop. Finish each step on all nodes before you start the next.");

    public static GroupCommand Command { get; } = new(
        "renew FOLDER", "on a node: installs the certificates of its folder from cluster renew, without a restart", [Step],
        static (context, folders, given) => Run(context, given, new(Path.GetFullPath(folders[0]))));

    private static void Run(ToolContext context, GivenOptions given, NodeFolder folder)
    {
        Machine machine = new(context);
        BrokerConfig node = machine.Unit.ReadConfig(context);
        NodeFolder installed = machine.Files;
        string host = NodeIdentity.ListenerOf(node, asController: !node.IsBroker).Advertise(0).Host;
        List<string> results = [Check(NodeFolder.Key, NodeFolder.Authority, host)];
        if (folder.Has(NodeFolder.CompanyKey))
        {
            results.Add(Check(NodeFolder.CompanyKey, NodeFolder.CompanyAuthority, folder.ClientName ?? host));
        }

        IEnumerable<string> files = NodeFolder.Certificates.Where(folder.Has);
        switch (given.Value(Step.Name))
        {
            case null:
                RequireSameAuthority(folder, installed);
                CheckClientAuthority(folder, installed, mayChange: false);
                break;
            case "trust":
                new AuthorityChange(context, machine, node, folder).Trust();
                return;
            case "use":
                new AuthorityChange(context, machine, node, folder).RequireMayUse();
                CheckClientAuthority(folder, installed, mayChange: true);
                files = files.Except([NodeFolder.Authority]);
                bool isChanging = !PrivateFiles.AreEqual(folder[NodeFolder.Authority], installed[NodeFolder.Authority]);
                if (isChanging) results.Add("When all nodes use their new keys, continue with --step drop.");
                break;
            case "drop":
                new AuthorityChange(context, machine, node, folder).Drop();
                return;
            default:
                throw given.Refuse("--step takes trust, use or drop");
        }

        foreach (string name in files) machine.Install(folder[name], installed[name]);
        machine.Check(needsDisks: false);
        foreach (string result in results) context.Say(result);

        string Check(string key, string authority, string name)
        {
            X509Certificate2 renewed = CertificateCheck.Require(folder[key], folder[authority], name);
            string result = $"{installed[key]} is valid until {renewed.NotAfter:yyyy-MM-dd}.";
            if (!node.Resolver.StaticConfigs.Values.Contains(installed[key])) return $"{result} The node's properties do not name it yet.";
            try
            {
                TlsStores stores = CertificateCheck.Open(CertificateCheck.StoresOf(installed[key], installed[authority]));
                RequireAdvertisedNames(node, stores.Now().Own!.Certificate, renewed);
                stores.CheckChange(CertificateCheck.StoresOf(folder[key], folder[authority]), isBetweenBrokers: false);
                return result;
            }
            catch (BrokerConfigException cause)
            {
                return $"{result} Run kafka-broker nodes restart, because a running node may not take it: {cause.Message}";
            }
        }
    }

    private static void RequireSameAuthority(NodeFolder folder, NodeFolder installed)
    {
        string trusted = installed[NodeFolder.Authority];
        if (!File.Exists(trusted) || PrivateFiles.AreEqual(folder[NodeFolder.Authority], trusted)) return;
        throw new ToolFailure(
            $"This node already trusts another CA. Give cluster renew the --dir that has {trusted}. To replace the CA, "
            + "give --step trust on all nodes, then --step use, and then --step drop. Nothing was changed.");
    }

    // Only for a second site. Operators change a company's authority by hand, and then renew without a step.
    private static void CheckClientAuthority(NodeFolder folder, NodeFolder installed, bool mayChange)
    {
        const string Authority = NodeFolder.CompanyAuthority;
        if (!folder.Has(NodeFolder.CompanyKey) || !installed.Has(Authority)) return;
        if (PrivateFiles.AreEqual(folder[Authority], installed[Authority])) return;
        var stores = CertificateCheck.Open(CertificateCheck.StoresOf(folder[NodeFolder.CompanyKey], folder[Authority])).Now();
        if (!stores.Own!.Certificate.Subject.Contains(ClusterAuthority.ServerUnit, StringComparison.Ordinal)) return;
        AuthorityChange.RequireNotOlder(
            CertificateCheck.AuthoritiesIn(folder[Authority]), CertificateCheck.AuthoritiesIn(installed[Authority]));
        if (mayChange) return;
        throw new ToolFailure(
            "The folder has a different CA for clients than this node has now. Once all clients trust it, by kafka-broker cluster "
            + "trust, repeat this with --step use. Nothing was changed.");
    }

    // The folder may be from an older copy of the cluster's directory.
    private static void RequireAdvertisedNames(BrokerConfig node, X509Certificate2 old, X509Certificate2 renewed)
    {
        string? lost = node.Listeners.Where(static listener => listener.HasTls).Select(static listener => listener.Advertise(0).Host)
            .FirstOrDefault(name => NodeFolder.IsHost(name) && old.MatchesHostname(name) && !renewed.MatchesHostname(name));
        if (lost is null) return;
        throw new ToolFailure(
            $"The new certificate does not name {lost}, which this node advertises. Give cluster renew --names. Nothing was changed.");
    }
}
