namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// Security properties that a node reads only at its start and that Kafka does not define. Undefined names are otherwise accepted as
/// dynamic properties, and the operator would believe that a change had tightened security.
/// </summary>
public static class StaticSecurity
{
    public const string AuthorizerClass = "authorizer.class.name";
    public const string SuperUsers = "super.users";
    public const string AllowEveryone = "allow.everyone.if.no.acl.found";

    private static readonly string[] OfAuthorizer = [SuperUsers, AllowEveryone, AuthorizerClass];

    private static readonly string[] Prefixes =
    [
        "java.security.", "javax.net.ssl.", "com.sun.net.ssl.", "console.", "http.", "metrics.topics.", "metrics.groups.", "metrics.login.",
        "metrics.listener", "audit.",
    ];

    /// <summary>Whether only the node that gets a dynamic property can tell if it is usable, with its own files and listeners.</summary>
    public static bool IsValidatedByItsNode(string name) => name is "listeners" or "listener.security.protocol.map"
        || $".{name}".Contains(".ssl.", StringComparison.Ordinal) || $".{name}".Contains(".sasl.", StringComparison.Ordinal);

    public static string[] SuperUsersIn(IReadOnlyDictionary<string, string> properties) =>
        AclGroupProperties.MembersIn(properties.GetValueOrDefault(SuperUsers, ""));

    public static bool Contains(string name) => Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))
        || AclGroupProperties.IsOfTokens(name)
        || OfAuthorizer.Any(property => name == property || name.EndsWith($".{property}", StringComparison.Ordinal));
}
