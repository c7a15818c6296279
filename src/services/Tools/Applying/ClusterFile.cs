using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>What a file of <c>apply</c> asks for.</summary>
internal sealed record ClusterFile(List<WantedTopic> Topics, List<WantedUser> Users, List<WantedQuotas> Quotas)
{
    public const string TopicsKey = "topics";
    public const string UsersKey = "users";
    public const string QuotasKey = "quotas";
    public const string PartitionsKey = "partitions";
    public const string FactorKey = "replication-factor";
    public const string PropertiesKey = "properties";

    /// <summary>Stands for the default user, client id or address of a quota.</summary>
    public const string DefaultName = "<default>";

    public static string Describe(QuotaEntity entity) =>
        string.Join(", ", entity.Parts.Select(static part => $"{part.Type} {part.Name ?? DefaultName}"));
}

/// <param name="Partitions">Null leaves the number to the cluster, and likewise for the replication factor.</param>
internal sealed record WantedTopic(
    string Name, long Line, int? Partitions, int? ReplicationFactor, Dictionary<string, (string Value, long Line)> Properties);

internal sealed record WantedUser(string Name, long Line, Acl[] Grants);

internal sealed record WantedQuotas(QuotaEntity Entity, long Line, Dictionary<string, double> Values);

/// <summary>A reason why a file cannot be applied.</summary>
/// <param name="IsDenial">Whether the cause is only a permission that the caller lacks.</param>
internal sealed record FileError(long Line, string Text, bool IsDenial = false);
