using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>
/// The steps of "Before you upgrade" in the changelog that a node's properties, its disks or its cluster can show. Each release replaces
/// this file.
/// </summary>
/// <param name="own">What the node tells; null if it is down.</param>
/// <param name="connect">Returns the same client each time, or throws why there is none.</param>
internal sealed class UpgradeSteps(BrokerConfig node, DescribeFindingsResponse? own, Func<ClusterClient> connect)
{
    public static readonly Version Previous = new(0, 10, 0);
    public static readonly Version Current = new(0, 11, 0);

    private const int NamedMax = 20;
    private const string OAuthJaas = "oauthbearer.sasl.jaas.config";

    public static UpgradeAdvice OfProperties(BrokerConfig node, DescribeFindingsResponse? own) => new(
    [
        .. FindRefusingListeners(node, own).Select(static each =>
            $"{each.Condition} listener {each.Name} will refuse every OAUTHBEARER token, because {each.Reason}"),
    ], []);

    /// <param name="running">The oldest release of the nodes that have responded.</param>
    public UpgradeAdvice Forth(Version? running)
    {
        UpgradeAdvice advice = OfProperties(node, own);
        if ((running ?? Previous) < Previous) advice.Steps.Add($"A node runs {running}. Roll to {Previous} first, or stop all nodes.");
        ExamineAcls(
            advice, "an ACL will start to match its host",
            static acl => $"This ACL will start to match, because hosts are now compared as addresses: {Describe(acl)}. "
                + $"Remove it unless that host should be {(acl.Permission == AclPermission.Deny ? "denied" : "allowed")}.");
        advice.Notes.Add(
            $"A node cannot see what scripts and applications need. For them, read \"Before you upgrade\" of {Current} in CHANGELOG.md.");
        return advice;
    }

    public UpgradeAdvice Back()
    {
        UpgradeAdvice advice = new([], []);
        advice.Steps.AddRange(FindRefusingListeners(node, own).Select(static each =>
            $"{each.Condition} listener {each.Name} refuses every OAUTHBEARER token now, but {Previous} will accept unsigned ones for any "
            + "user. Give it an issuer, or remove OAUTHBEARER from its sasl.enabled.mechanisms."));
        ExamineAcls(
            advice, $"{Previous} will ignore an ACL because of its host",
            static acl => $"{Previous} will ignore this ACL, because it compares hosts as text: {Describe(acl)}. "
                + $"Replace it with one for the host {PreviousSpelling(acl.Host)}.");
        return advice;
    }

    private static string Describe(Acl acl) =>
        $"{acl.Permission} {acl.Operation} for {acl.Principal} from {acl.Host} on {acl.ResourceType} {acl.ResourceName}"
        + (acl.PatternType == AclPatternType.Prefixed ? "*" : "");

    // The previous release compared a host with the client's address as Java prints it, and a link-local address has a zone there.
    private static string PreviousSpelling(string host) => ClientAddress.Of(host) is { IsAddress: true, Text: var text }
        ? text + (text.StartsWith("fe80:", StringComparison.Ordinal) ? "/128" : "") : host;

    private static IEnumerable<(string Condition, string Name, string Reason)> FindRefusingListeners(
        BrokerConfig node, DescribeFindingsResponse? own)
    {
        DynamicBrokerConfigs dynamic = new(ReadDynamic(PropertySource.Broker), ReadDynamic(PropertySource.Cluster));
        return from listener in node.ListenersWith(dynamic)
               where listener.HasSasl
               let properties = new ListenerProperties(listener.Name, node.Resolver, () => dynamic)
               let reason = UnsignedTokens.FindRefusal(properties, listener.IsLoopback)
               where reason is not null
               let isSecret = dynamic.OfBroker.ContainsKey(properties.JaasProperty("OAUTHBEARER"))
               select (isSecret ? $"Unless its dynamic {OAuthJaas} has an unsecured... option, the" : "The", listener.Name, reason!);

        // A node does not tell the value of a JAAS property, so it counts as a login module without options.
        Dictionary<string, string> ReadDynamic(PropertySource source) => (own?.Settings ?? []).Where(each => each.Source == (sbyte)source)
            .Where(static each => each.Value is not null || each.Name.EndsWith(OAuthJaas, StringComparison.Ordinal))
            .ToDictionary(static each => each.Name, static each => each.Value ?? "OAuthBearerLoginModule required;");
    }

    private void ExamineAcls(UpgradeAdvice advice, string question, Func<Acl, string> describeStep)
    {
        if (!node.IsBroker || string.IsNullOrWhiteSpace(node.Values.Get(SecurityDefinitions.AuthorizerClassName))) return;
        try
        {
            DescribeAclsResponse all = connect().Call(
                "describeAcls", AclRequests.Describe(AclFilter.Any), static response => (response.ErrorCode, response.ErrorMessage));
            string[] steps =
            [
                .. AclRequests.Read(all).Where(static acl => PreviousSpelling(acl.Host) != acl.Host)
                    .Select(acl => ShellText.OneLine(describeStep(acl))).Order(StringComparer.Ordinal),
            ];
            advice.Steps.AddRange(steps.Take(NamedMax));
            if (steps.Length > NamedMax)
            {
                advice.Steps.Add($"The same applies to {steps.Length - NamedMax} more ACL(s). List all with kafka-broker acls --list.");
            }
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            // After a stop of all nodes nothing can be read, and that restart needs no answer to bring the cluster back.
            (own is null ? advice.Notes : advice.Steps).Add($"It is unknown whether {question}; see CHANGELOG.md. {cause.Message}");
        }
    }
}
