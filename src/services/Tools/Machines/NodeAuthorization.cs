using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Whether a node with these properties lets the other nodes in. It takes them to authenticate as it does itself.</summary>
internal sealed class NodeAuthorization(ToolContext context, BrokerConfig node, Membership membership)
{
    private const int TimeoutMs = 5_000;

    private readonly string[] _superUsers = StaticSecurity.SuperUsersIn(node.Given);

    private bool HasAuthorizer => !string.IsNullOrWhiteSpace(node.Values.Get(SecurityDefinitions.AuthorizerClassName));

    /// <summary>What the running node says of this node's identity; null if it is down or cannot tell.</summary>
    private Lazy<DescribeIdentityResponse?> Running => field ??= new(
        () => Ask(static own => own.Serves(ApiKey.DescribeIdentity) ? own.Call(new DescribeIdentityRequest()) : null));

    /// <summary>Whether the node runs with properties that refuse the nodes, which these have corrected.</summary>
    public bool IsRunningLockedOut => Running.Value is { HasAuthorizer: true, IsSuperUser: false }
        && Ask(static own => own.Call(new DescribeFindingsRequest()))?.ErrorCode == ErrorCode.ClusterAuthorizationFailed
        && (!HasAuthorizer || FindPrincipals().All(IsSuperUser));

    public void RequireNodesAllowed()
    {
        if (!HasAuthorizer) return;
        foreach (string principal in FindPrincipals().Where(principal => !IsSuperUser(principal)))
        {
            if (ReadClusterAcls() is not { } acls) return;
            bool isOpen = acls is [] && bool.TryParse(node.Given.GetValueOrDefault(StaticSecurity.AllowEveryone), out bool all) && all;
            string[] names = [.. NamesOf(principal), AclNames.AnyUser];
            bool hasAcl = acls.Any(acl => names.Contains(acl.Principal)
                && acl is { Permission: AclPermission.Allow, Operation: AclOperation.ClusterAction or AclOperation.All });
            if (isOpen || hasAcl) continue;
            throw new ToolFailure(
                $"These properties would lock the nodes out: they authenticate as {principal}, which is not in super.users and has no ACL "
                + "for CLUSTER_ACTION. Add it to super.users, separated by a semicolon. Nothing was changed.");
        }
    }

    private bool IsSuperUser(string principal) => NamesOf(principal).Intersect(_superUsers).Any();

    // The principal and its groups. Only the running node knows those of tokens and of dynamic lists.
    private IEnumerable<string> NamesOf(string principal)
    {
        yield return principal;
        IEnumerable<string> listed =
            from list in node.Given
            where AclGroupProperties.IsList(list.Key) && AclGroupProperties.MembersIn(list.Value).Contains(principal)
            select list.Key[AclGroupProperties.ListPrefix.Length..];
        string[] told = Running.Value is { } identity && identity.Principal == principal
            ? [.. identity.TokenGroups, .. identity.ListedGroups] : [];
        foreach (string group in listed.Union(told)) yield return GroupSet.PrincipalPrefix + group;
    }

    private string[] FindPrincipals() =>
    [
        .. ((string?[])
        [
            node.IsController ? PrincipalAt(node.ControllerListener, NodeIdentity.ForControllers(node)) : null,
            node.IsBroker ? PrincipalAt(node.InterBrokerListener, NodeIdentity.ForBrokers(node)) : null,
        ]).OfType<string>().Distinct(),
    ];

    /// <returns>Null if only a log-in would tell, and the node does not run.</returns>
    private string? PrincipalAt(string listener, Dictionary<string, string> client)
    {
        if (client["security.protocol"].StartsWith("SASL", StringComparison.Ordinal))
        {
            return client["sasl.mechanism"] is not (SaslMechanisms.Kerberos or SaslMechanisms.OAuth)
                && ClientFileCheck.LoginIn(client)?.Option("username") is { } user ? UserRules.PrincipalOf(user)
                : listener == NodeIdentity.ListenerOf(node, node.IsController).Name ? Running.Value?.Principal : null;
        }

        bool ignoresKeys = client.GetValueOrDefault("ssl.client.auth", "none").Equals("none", StringComparison.OrdinalIgnoreCase);
        if (client["security.protocol"] != "SSL" || ignoresKeys) return "User:ANONYMOUS";
        if (CertificateCheck.Open(ListenerProperties.OfClient(client)).Now().Keys is not [var own]) return null;
        string subject = DistinguishedName.Print(own.Certificate.SubjectName.RawData);
        return UserRules.PrincipalOf(new PrincipalRules(client.GetValueOrDefault("ssl.principal.mapping.rules", "")).NameOf(subject)
            ?? throw new ToolFailure(
                $"These properties would lock the nodes out: ssl.principal.mapping.rules has no rule for {subject}. Nothing was changed."));
    }

    /// <summary>Null if the controllers do not tell.</summary>
    private Acl[]? ReadClusterAcls()
    {
        try
        {
            using ClusterClient client = new(QuorumSurvey.SettingsOf(context, node) with { ApiTimeoutMs = TimeoutMs });
            _ = client.Any();
            DescribeAclsResponse response = client.Call("describeAcls", AclRequests.Describe(AclFilter.Any));
            return response.ErrorCode is not (ErrorCode.None or ErrorCode.SecurityDisabled) ? null
                : [.. AclRequests.Read(response).Where(static acl => acl.ResourceType == AclResourceType.Cluster)];
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return null;
        }
    }

    private T? Ask<T>(Func<ServerConnection, T?> call)
        where T : class
    {
        try
        {
            using ServerConnection own = membership.Open();
            return call(own);
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return null;
        }
    }
}
