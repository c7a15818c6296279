using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Points;

/// <summary>What a point has that belongs to no topic.</summary>
public sealed record ClusterSettings
{
    public IReadOnlyList<Acl> Acls { get; init; } = [];

    public IReadOnlyList<Quota> Quotas { get; init; } = [];

    public IReadOnlyList<NamedProperties> GroupProperties { get; init; } = [];

    /// <summary>Dynamic properties by broker id; the empty name has those of all brokers.</summary>
    public IReadOnlyList<NamedProperties> BrokerProperties { get; init; } = [];

    /// <summary>What the brokers' files share; null if no broker has told it, as before 0.6.0.</summary>
    public FileProperties? FileProperties { get; init; }

    /// <summary>Only the names, because passwords cannot be read.</summary>
    public IReadOnlyList<string> ScramUsers { get; init; } = [];
}

/// <summary>One quota of one entity.</summary>
public sealed record Quota(IReadOnlyList<QuotaEntityPart> Entity, string Name, double Value)
{
    /// <summary>The entity and the name, which identify the quota.</summary>
    public override string ToString()
    {
        IEnumerable<string> parts = Entity.Select(static part => part.Name is null ? $"default {part.Type}" : $"{part.Type}={part.Name}");
        return $"{Name} of {string.Join(", ", parts.Order(StringComparer.Ordinal))}";
    }
}

/// <summary>A user, client id or address; without a name, the default of that type.</summary>
public sealed record QuotaEntityPart(string Type)
{
    public string? Name { get; init; }
}

public sealed record NamedProperties(string Name, IReadOnlyDictionary<string, string> Properties);

/// <summary>Properties from the files and variables of brokers, without those of one machine.</summary>
/// <param name="Properties">With the variables of config providers unresolved.</param>
/// <param name="Secrets">The names of those whose values no node tells.</param>
public sealed record FileProperties(IReadOnlyDictionary<string, string> Properties, IReadOnlyList<string> Secrets);

/// <summary>A subject of a schema registry. The empty name stands for the whole registry, and has only a config.</summary>
public sealed record Subject(string Name, IReadOnlyList<SubjectVersion> Versions)
{
    /// <summary>The JSON of its own config, if it has one.</summary>
    public string? Config { get; init; }
}

/// <summary>A version with the JSON that the registry returns for it.</summary>
public sealed record SubjectVersion(int Version, int Id, bool IsDeleted, string Json);
