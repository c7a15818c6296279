using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>What one file asks for, or several together.</summary>
public sealed record ClusterFile(
    List<WantedTopic> Topics, List<WantedUser> Users, List<WantedQuotas> Quotas, List<WantedSchema> Schemas)
{
    public const string OwnsKey = "owns";
    public const string TopicsKey = "topics";
    public const string UsersKey = "users";
    public const string PrincipalsKey = "principals";
    public const string QuotasKey = "quotas";
    public const string SchemasKey = "schemas";
    public const string PartitionsKey = "partitions";
    public const string FactorKey = "replication-factor";
    public const string PropertiesKey = "properties";
    public const string AclsKey = "acls";
    public const string DeletedKey = "deleted";

    /// <summary>Stands for the default user, client id or address of a quota.</summary>
    public const string DefaultName = "<default>";

    /// <summary>Null for a file that does not say, which is the platform's.</summary>
    public Ownership? Owns { get; init; }

    public static string Describe(QuotaEntity entity) =>
        string.Join(", ", entity.Parts.Select(static part => $"{part.Type} {part.Name ?? DefaultName}"));

    /// <summary>Grants add up. All else may be defined only once, and a later definition is left out.</summary>
    public static ClusterFile Unite(IReadOnlyList<ClusterFile> files, List<FileError> errors)
    {
        List<WantedUser> users = [.. files.SelectMany(static file => file.Users)];
        errors.AddRange(
            from deleted in users
            where deleted.IsDeleted
            join other in users on deleted.Principal equals other.Principal
            where other.Acls.Any(static each => each is { IsDeleted: false, Acl.Permission: AclPermission.Allow })
            select new FileError(other.Place, $"{other.Name} gets permissions here, but is deleted in {deleted.Place.From(other.Place)}."));
        ILookup<bool, WantedAcl> acls = users.SelectMany(static user => user.Acls).ToLookup(static each => each.IsDeleted);
        errors.AddRange(
            from deleted in acls[true]
            join other in acls[false] on deleted.Acl equals other.Acl
            select new FileError(other.Place, $"This ACL is deleted in {deleted.Place.From(other.Place)}."));
        return new(
            Once(static file => file.Topics, static topic => (TopicName.CollisionKey(topic.Name), topic.Name, topic.Place)),
            users,
            Once(static file => file.Quotas, static each => (each.Entity, $"The quota of {Describe(each.Entity)}", each.Place)),
            Once(static file => file.Schemas, static schema => (schema.Subject, schema.Subject, schema.Place)));

        List<T> Once<T>(Func<ClusterFile, List<T>> partOf, Func<T, (object Key, string Name, Place Place)> describe)
        {
            Dictionary<object, (object Key, string Name, Place Place)> seen = [];
            return [.. files.SelectMany(partOf).Where(item => IsFirst(describe(item)))];

            bool IsFirst((object Key, string Name, Place Place) item)
            {
                if (seen.TryAdd(item.Key, item)) return true;
                (_, string name, Place place) = seen[item.Key];
                errors.Add(new(item.Place, name == item.Name ? $"{name} is also in {place.From(item.Place)}."
                    : $"{item.Name} differs from {name} in {place.From(item.Place)} only in periods and underscores."));
                return false;
            }
        }
    }
}

/// <summary>A line of a file.</summary>
public readonly record struct Place(string File, long Line)
{
    /// <summary>How a message about another place names this one.</summary>
    public string From(Place other) => other.File == File ? $"line {Line}" : $"{File}, line {Line}";

    public override string ToString() => $"{File}: line {Line}";
}

/// <param name="Partitions">Null leaves the number to the cluster, and likewise for the replication factor.</param>
public sealed record WantedTopic(
    string Name, Place Place, int? Partitions, int? ReplicationFactor, Dictionary<string, (string Value, Place Place)> Properties)
{
    public bool IsDeleted { get; init; }
}

/// <summary>One file's entry for a principal.</summary>
public sealed record WantedUser(string Principal, Place Place, WantedAcl[] Acls)
{
    public bool IsDeleted { get; init; }

    /// <summary>Whether the entry has the word consume, which is of little use without a group.</summary>
    public bool Consumes { get; init; }

    /// <summary>The application ids that follow the word streams.</summary>
    public string[] Streams { get; init; } = [];

    /// <summary>The name of a user; null for a principal of another type.</summary>
    public string? User => UserOf(Principal);

    public string Name => User ?? Principal;

    public static string? UserOf(string principal) =>
        principal.StartsWith(UserRules.PrincipalOf(""), StringComparison.Ordinal) ? principal.Split(':', 2)[1] : null;
}

public sealed record WantedAcl(Acl Acl, Place Place, bool IsDeleted = false);

public sealed record WantedQuotas(QuotaEntity Entity, Place Place, Dictionary<string, double> Values);

/// <summary>A reason why the files cannot be applied.</summary>
/// <param name="IsDenial">Whether the cause is only a permission that the caller lacks.</param>
public sealed record FileError(Place Place, string Text, bool IsDenial = false)
{
    public static IEnumerable<string> Lines(IEnumerable<FileError> errors) => errors.Distinct()
        .OrderBy(static error => error.Place.File, StringComparer.Ordinal).ThenBy(static error => error.Place.Line)
        .Select(static error => $"{error.Place}: {error.Text}");
}
