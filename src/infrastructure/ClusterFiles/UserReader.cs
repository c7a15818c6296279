using KafkaCompatBroker.Metadata.Security;
using static KafkaCompatBroker.ClusterFiles.ClusterFile;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>Reads an entry of the section users or principals.</summary>
internal sealed class UserReader(YamlFields read)
{
    private static readonly string[] Words = [.. Grants.Lists, .. Grants.Flags, AclsKey, DeletedKey];

    private static readonly string[] AclFields =
        [AclWords.Allow, AclWords.Deny, .. AclWords.Resources.Keys, AclWords.Host, AclWords.Literal, DeletedKey];

    private static readonly AclOperation[] Operations = [.. Enum.GetValues<AclOperation>().Where(static each => each >= AclOperation.All)];

    public WantedUser ReadUser(YamlValue key, YamlValue value)
    {
        if (AclWords.CheckUser(key.Text!) is { } problem) read.Fail(key, problem);
        return Read(UserRules.PrincipalOf(key.Text!), key, value);
    }

    public WantedUser ReadPrincipal(YamlValue key, YamlValue value)
    {
        if (!key.Text!.Contains(':', StringComparison.Ordinal)) read.Fail(key, "A principal begins with its type, as in Group:ops.");
        WantedUser user = Read(key.Text, key, value);
        if (user.IsDeleted) read.Fail(key, $"Only an entry of {UsersKey} can be deleted. Keep this one without any permissions.");
        return user;
    }

    private WantedUser Read(string principal, YamlValue key, YamlValue value)
    {
        Dictionary<string, YamlValue> fields = read.Of(value, Words);
        var lists = Grants.Lists.ToDictionary(static word => word, word => read.Names(word, fields.GetValueOrDefault(word)));
        string[] flags = [.. Grants.Flags.Where(word => read.Flag(fields, word))];
        string? problem = Grants.FindProblem(word => lists[word]);
        if (problem is not null) read.Fail(key, problem);
        WantedAcl[] acls =
        [
            .. (problem is null ? Grants.Of(principal, word => lists[word], flags.Contains) : [])
                .Select(acl => new WantedAcl(acl, key.Place)),
            .. read.Items(fields.GetValueOrDefault(AclsKey)).SelectMany(item => ReadAcls(principal, item)),
        ];
        return new(principal, key.Place, acls)
        {
            IsDeleted = read.Flag(fields, DeletedKey),
            Consumes = lists["consume"] is not [],
            Streams = lists["streams"],
        };
    }

    private WantedAcl[] ReadAcls(string principal, YamlValue item)
    {
        int errorsBefore = read.ErrorCount;
        Dictionary<string, YamlValue> fields = read.Of(item, AclFields);
        if (fields.Keys.Intersect([AclWords.Allow, AclWords.Deny]).ToArray() is not [var permission]
            || fields.Keys.Intersect(AclWords.Resources.Keys).ToArray() is not [var type])
        {
            if (read.ErrorCount > errorsBefore) return [];
            read.Fail(item, $"An ACL needs {AclWords.Allow} or {AclWords.Deny}, and one of {string.Join(", ", AclWords.Resources.Keys)}.");
            return [];
        }

        if (read.Text(fields, type) is not { } name) return [];
        Acl acl = Grants.On(AclWords.Resources[type], name) with
        {
            Principal = principal,
            Host = read.Text(fields, AclWords.Host) ?? AclNames.Wildcard,
            Permission = permission == AclWords.Allow ? AclPermission.Allow : AclPermission.Deny,
        };
        if (read.Flag(fields, AclWords.Literal)) acl = acl with { ResourceName = name, PatternType = AclPatternType.Literal };
        if (acl is { ResourceType: AclResourceType.Cluster, ResourceName: not AclNames.Cluster })
        {
            read.Fail(item, $"The cluster's name is {AclNames.Cluster}.");
        }

        AclOperation[] operations = [.. read.Names(permission, fields[permission]).Select(OperationOf)];
        if (read.ErrorCount == errorsBefore && (operations is [] || operations.Contains(AclOperation.Unknown)))
        {
            read.Fail(fields[permission], $"{permission} takes these operations: {string.Join(", ", Operations)}.");
        }

        bool isDeleted = read.Flag(fields, DeletedKey);
        return read.ErrorCount > errorsBefore ? []
            : [.. operations.Select(operation => new WantedAcl(acl with { Operation = operation }, item.Place, isDeleted))];
    }

    // Kafka's tools print DESCRIBE_CONFIGS, and take DescribeConfigs.
    private static AclOperation OperationOf(string word) => Array.Find(
        Operations, each => $"{each}".Equals(word.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase));
}
