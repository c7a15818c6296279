using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>What kafka-broker user and the console both do when a user comes or goes.</summary>
public static class UserRules
{
    /// <summary>The name of the nodes of a cluster that cluster init has set up.</summary>
    public const string NodeUser = "node";

    /// <summary>Why no person may have this name, whose ACLs concern others; null for any other.</summary>
    public static string? CheckUnreserved(string user) =>
        user is NodeUser or "ANONYMOUS" or AclNames.Wildcard ? $"User:{user} is reserved. Choose another name." : null;

    /// <summary>Why a new user may not have this name, which is also written into file names and lists; null if it may.</summary>
    public static string? CheckNewName(string user) =>
        user is "" or ['.', ..] || !user.All(static letter => char.IsAsciiLetterOrDigit(letter) || "._-@".Contains(letter))
            ? "A user's name is also that of its files: use letters, digits and . _ - @, and no dot at the start." : null;

    public static string PrincipalOf(string user) => $"{Principal.UserType}:{user}";

    /// <summary>Why the caller may not take away its own password; null for another user.</summary>
    public static string? CheckOther(string user, string? callerPrincipal) => PrincipalOf(user) == callerPrincipal
        ? $"You are {user}, and may be the last administrator. Let another one do this." : null;

    /// <summary>Why a password may not be replaced or removed; null if the nodes do not use it.</summary>
    /// <param name="confirmation">How to replace it all the same; null for a removal.</param>
    public static string? CheckNoNode(string user, IEnumerable<string> nodeUsers, string? confirmation) => !nodeUsers.Contains(user) ? null
        : $"The nodes authenticate to each other as {user}, with the password in their JAAS configuration. Without it, they could not "
            + $"replicate after a restart. First give them another user{(confirmation is null ? "" : $", or {confirmation}")}.";

    /// <summary>Only a node itself knows its user. Null if all brokers have responded.</summary>
    public static string? WarnOfSilentNodes(string user, int[] brokers) => brokers is [] ? null
        : $"These brokers do not respond: {string.Join(", ", brokers.Order())}. If one of them authenticates to the other nodes as {user}, "
            + "it cannot rejoin the cluster without that password. Check their JAAS configuration first.";

    public static string OfSuperUser(string user) =>
        $"User {user} is a super user: nodes may use it, and its open connections would keep all permissions. "
        + $"First take it out of {StaticSecurity.SuperUsers} or its group there, and restart the nodes.";

    /// <summary>A place in a list may be left from an earlier user of that name.</summary>
    public static string OfListedName(string user, IEnumerable<string> lists, string confirmation) =>
        $"The name {user} is in {string.Join(", ", lists)}, so the new user would get the permissions of such a group. If that is "
        + $"meant, {confirmation}. Else take the name out, or choose another.";

    /// <summary>The ACLs that go with a user. Without its denials, its open connections or certificates could do more.</summary>
    public static Acl[] GrantsOf(string user, Acl[] all) =>
        Array.FindAll(all, acl => acl.Principal == PrincipalOf(user) && acl.Permission == AclPermission.Allow);

    /// <summary>Whoever has requested a token for another owner knows its secret too.</summary>
    public static bool HasToken(string user, DelegationTokenRecord token) =>
        token.Owner == PrincipalOf(user) || token.Requester == PrincipalOf(user);

    public static bool IsIn(string user, string property, string? value) =>
        AclGroupProperties.IsList(property) && AclGroupProperties.MembersIn(value ?? "").Contains(PrincipalOf(user));

    /// <summary>An empty list must be stored too, or that of a file would return.</summary>
    public static string Without(string user, string list) =>
        string.Join(';', AclGroupProperties.MembersIn(list).Except([PrincipalOf(user)]));
}
