using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Tools.CommandLine;
using Right = KafkaCompatBroker.Coordination.Security.AclOperation;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>The resources of a command line, and the rights on each; no rights stand for all of them.</summary>
internal sealed record AclSelection(IReadOnlyList<AclResource> Resources, IReadOnlyList<(AclResource Resource, AclLine[] Lines)> Lines)
{
    private static readonly (string Option, AclResourceType Type)[] Named =
    [
        ("topic", AclResourceType.Topic), ("group", AclResourceType.Group), ("transactional-id", AclResourceType.TransactionalId),
        ("delegation-token", AclResourceType.DelegationToken), ("user-principal", AclResourceType.User),
    ];

    /// <exception cref="UsageException">The options do not fit together.</exception>
    /// <exception cref="ToolFailure">A principal is not one.</exception>
    public static AclSelection Read(GivenOptions given)
    {
        string word = given.Value("resource-pattern-type") ?? "literal";
        AclPatternType pattern = ValueOf<AclPatternType>(word);
        if (pattern == AclPatternType.Unknown) throw given.Unreadable("resource-pattern-type");
        List<AclResource> resources =
            [.. Named.SelectMany(kind => given.Values(kind.Option).Select(name => new AclResource(kind.Type, name.Trim(), pattern)))];
        if (given.Has("idempotent") || (given.Has("cluster") && pattern == AclPatternType.Literal))
            resources.Add(new AclResource(AclResourceType.Cluster, AclNames.Cluster, AclPatternType.Literal));
        if (given.Has("list")) return new AclSelection(resources, []);
        if (resources.Count == 0)
        {
            throw given.Refuse(
                "You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token "
                + "<Delegation Token ID>");
        }

        List<(AclResource Resource, AclLine[] Lines)> lines =
        [
            .. from resource in resources.Distinct()
               let operations = Operations(given, resource.Type)
               where operations.Length > 0
               select (resource, operations.SelectMany(one => LinesOf(given, one)).Distinct().ToArray()),
        ];
        if (given.Has("add") && pattern is AclPatternType.Any or AclPatternType.Match)
            throw given.Refuse($"A '--resource-pattern-type' value of '{word.ToUpperInvariant()}' is not valid when adding acls.");
        if (given.Has("add") && lines.Exists(static one => one.Lines.Length == 0))
            throw given.Refuse("You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.");
        return new AclSelection(resources, lines);
    }

    /// <summary>A word in any case, with or without underscores; Unknown when it is none.</summary>
    private static T ValueOf<T>(string word)
        where T : struct, Enum => Array.Find(
            Enum.GetValues<T>(),
            one => $"{one}".Equals(word.Trim().Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase));

    private static Right[] Operations(GivenOptions given, AclResourceType type)
    {
        Right[] producing = given.Has("producer") ? OfProducer(type, given.Has("idempotent")) : [];
        if (given.Has("consumer")) return [.. producing, .. OfConsumer(type)];
        if (given.Has("producer")) return producing;
        Right[] named = [.. given.Values("operation").Select(ValueOf<Right>).DefaultIfEmpty(Right.All)];
        Right[] supported = [.. SupportedBy(type), Right.All];
        return !named.Except(supported).Any() ? named : throw given.Refuse(
            $"ResourceType {AclNames.Of(type)} only supports operations {JavaText.List(supported.Select(AclNames.Of))}");
    }

    private static Right[] OfProducer(AclResourceType type, bool isIdempotent) => type switch
    {
        AclResourceType.Topic => [Right.Write, Right.Describe, Right.Create],
        AclResourceType.TransactionalId => [Right.Write, Right.Describe],
        AclResourceType.Cluster when isIdempotent => [Right.IdempotentWrite],
        _ => [],
    };

    private static Right[] OfConsumer(AclResourceType type) => type switch
    {
        AclResourceType.Topic => [Right.Read, Right.Describe],
        AclResourceType.Group => [Right.Read],
        _ => [],
    };

    private static Right[] SupportedBy(AclResourceType type) => type switch
    {
        AclResourceType.Topic =>
            [Right.Read, Right.Write, Right.Create, Right.Describe, Right.Delete, Right.Alter, Right.DescribeConfigs, Right.AlterConfigs],
        AclResourceType.Group => [Right.Read, Right.Describe, Right.Delete, Right.DescribeConfigs, Right.AlterConfigs],
        AclResourceType.Cluster =>
        [
            Right.Create, Right.ClusterAction, Right.DescribeConfigs, Right.AlterConfigs, Right.IdempotentWrite, Right.Alter,
            Right.Describe,
        ],
        AclResourceType.TransactionalId => [Right.Describe, Right.Write, Right.TwoPhaseCommit],
        AclResourceType.User => [Right.CreateTokens, Right.DescribeTokens],
        _ => [Right.Describe],
    };

    private static IEnumerable<AclLine> LinesOf(GivenOptions given, Right operation) =>
        from side in new[] { (Word: "allow", Permission: AclPermission.Allow), (Word: "deny", Permission: AclPermission.Deny) }
        from principal in given.Values($"{side.Word}-principal")
        from host in given.Values($"{side.Word}-host").DefaultIfEmpty(AclNames.Wildcard)
        select new AclLine($"{PrincipalName.Read(principal)}", host.Trim(), operation, side.Permission);
}
