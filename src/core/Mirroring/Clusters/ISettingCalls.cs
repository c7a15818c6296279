using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>The properties of a topic, a group or a broker, or why they cannot be read.</summary>
public sealed record DescribedProperties(Dictionary<string, string> Properties, string? Problem)
{
    /// <summary>The names of those that are not set on the resource itself; null if unknown.</summary>
    public IReadOnlyList<string>? Inherited { get; init; }
}

/// <summary>
/// Reads and changes properties, ACLs, quotas and users. A cluster that is too old for one of them has none. A refusal is a <see
/// cref="CommandFailure"/>.
/// </summary>
public interface ISettingCalls
{
    /// <summary>The properties that are set on each resource, and the defaults that <paramref name="alsoDefault"/> accepts.</summary>
    Dictionary<string, DescribedProperties> Describe(
        ConfigResourceType type, IEnumerable<string> names, Func<string, string, bool>? alsoDefault = null);

    /// <summary>Sets properties, and removes those whose value is null.</summary>
    void Alter(ConfigResourceType type, string name, Dictionary<string, string?> changes);

    /// <summary>Null if the cluster has no authorizer.</summary>
    Acl[]? ReadAcls();

    void Apply(AclStep step);

    Quota[] ReadQuotas();

    void Set(Quota quota);

    string[] ReadScramUsers();

    NamedProperties[] ReadGroupProperties(CopyFilter filter);

    NamedProperties[] ReadBrokerProperties();

    /// <summary>For each broker, the properties that are set for it, in its file or dynamically. Fails while one is down.</summary>
    Dictionary<string, string>[] ReadBrokerConfigs();

    /// <summary>Those of one running broker; null if none tells them.</summary>
    FileProperties? ReadFileProperties();

    /// <summary>The recorded values of another cluster that a running broker here does not have.</summary>
    FileProperties FindDifferences(FileProperties recorded);

    /// <summary>Those of the resources that have properties of their own.</summary>
    NamedProperties[] ReadProperties(ConfigResourceType type, IEnumerable<string> names);
}
