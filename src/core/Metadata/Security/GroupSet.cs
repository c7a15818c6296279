namespace KafkaCompatBroker.Metadata.Security;

/// <summary>Groups of a user. ACLs name each as <c>Group:NAME</c>. Immutable, and equal to any set of the same groups.</summary>
public sealed class GroupSet(IEnumerable<string> names) : IEquatable<GroupSet>
{
    public const string PrincipalPrefix = "Group:";

    public static GroupSet Empty { get; } = new([]);

    public int Count => Principals.Count;

    /// <summary>Without the type, in order.</summary>
    public string[] Names => [.. Principals.Select(static group => group[PrincipalPrefix.Length..]).Order(StringComparer.Ordinal)];

    internal HashSet<string> Principals { get; } = [.. names.Select(static name => PrincipalPrefix + name)];

    public static bool IsGroup(string principal) => principal.StartsWith(PrincipalPrefix, StringComparison.Ordinal);

    public bool Equals(GroupSet? other) => other is not null && Principals.SetEquals(other.Principals);

    public override bool Equals(object? obj) => Equals(obj as GroupSet);

    public override int GetHashCode() => Count;
}
