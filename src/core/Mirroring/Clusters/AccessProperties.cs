using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>The properties of a broker that decide about rights, beside the ACLs.</summary>
internal sealed class AccessProperties(IReadOnlyDictionary<string, string> properties)
{
    private const string AllowEveryone = StaticSecurity.AllowEveryone;

    /// <summary>As in Kafka, a broker shows that this property is set, but not its value.</summary>
    private bool MayBeOpen => properties.ContainsKey(AllowEveryone);

    /// <summary>Whether everybody may use a resource without ACLs; null if the cluster does not tell, as Kafka if that is set.</summary>
    public static bool? IsOpen(ICluster cluster) =>
        cluster.Mirrors.AreServed() && cluster.Mirrors.Describe().AllowsEveryone is >= 0 and var told ? told == 1
        : Read(cluster) is { MayBeOpen: false } ? false : null;

    /// <summary>Null if the user may not read them.</summary>
    public static AccessProperties? Read(ICluster cluster) =>
        cluster.Mirrors.DescribeBroker(static name => name == AllowEveryone || AclGroupProperties.IsList(name)) is { } found
            ? new(found) : null;

    /// <summary>The users in the list of a principal such as Group:shop; null if it has no list.</summary>
    public string[]? MembersOf(string group) =>
        properties.GetValueOrDefault(AclGroupProperties.ListPrefix + group.Split(':', 2)[1]) is { } list
            ? AclGroupProperties.MembersIn(list) : null;
}
