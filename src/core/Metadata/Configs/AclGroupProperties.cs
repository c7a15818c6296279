namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>The properties that put users into the groups that ACLs name.</summary>
public static class AclGroupProperties
{
    public const string ListPrefix = "acl.group.";
    public const string Claim = "sasl.oauthbearer.groups.claim.name";
    public const string ClaimPrefix = "sasl.oauthbearer.groups.prefix";

    public static bool IsList(string name) => name.StartsWith(ListPrefix, StringComparison.Ordinal);

    /// <summary>Whether it is one of the two for tokens, with or without the prefix of a listener.</summary>
    public static bool IsOfTokens(string name) => name.Split('.', 4) is ["listener", "name", _, var rest] ? IsOfTokens(rest)
        : name is Claim or ClaimPrefix or $"oauthbearer.{Claim}" or $"oauthbearer.{ClaimPrefix}";

    public static bool AreSetIn(IReadOnlyDictionary<string, string> properties) =>
        properties.Any(static property => (IsList(property.Key) || IsOfTokens(property.Key)) && !string.IsNullOrWhiteSpace(property.Value));

    internal static ConfigDefinition? FindList(string name) => IsList(name)
        ? new(name, ConfigType.String, null, ConfigImportance.Medium, ConfigUpdateMode.ClusterWide, new Validator())
        {
            Meaning = "The members of a group that ACLs may name, such as User:alice;User:bob.",
            MustMatch = true,
        }
        : null;

    public static string[] MembersIn(string list) =>
        list.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    internal static string? FindMistake(string name, string list) => name == ListPrefix ? $"expected {ListPrefix}NAME"
        : Array.Find(MembersIn(list), static member => !IsOne("User", member)) is { } wrong
            ? $"expected single users such as User:alice, separated by semicolons, not '{wrong}'" : null;

    // The name of a certificate has commas and blanks, but none before a further type.
    internal static bool IsOne(string type, string principal) =>
        principal.Split(':', 2) is [var given, not ("" or "*" or [' ', ..]) and var name] && given == type
        && !name.Split(',', ' ', '\t', '\n').Skip(1).Any(static word => word.Split(':') is ["User" or "Group", _, ..]);

    private sealed class Validator : ConfigValidator
    {
        public override string Description => "";

        public override string? Check(ConfigDefinition definition, object? value) =>
            value is string text && FindMistake(definition.Name, text) is { } mistake ? definition.Invalid(text, mistake) : null;
    }
}
