using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Reassignment;
using KafkaCompatBroker.Tools.Setup;
using Listed = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>A topic as the cluster has it.</summary>
/// <param name="ReplicationFactor">Once its reassignments are complete; null if its partitions differ.</param>
internal sealed record ExistingTopic(Uuid Id, int Partitions, int? ReplicationFactor)
{
    /// <summary>The properties that it sets itself.</summary>
    public Dictionary<string, string> Own { get; init; } = [];

    /// <summary>The value that each property would have if the topic did not set it.</summary>
    public Dictionary<string, string> Inherited { get; init; } = [];

    public bool IsMoving { get; init; }

    /// <summary>Why <c>apply</c> cannot change it; null if it can.</summary>
    public string? Obstacle { get; init; }

    public bool IsMirrored { get; init; }

    /// <summary>A reassignment sets and removes these.</summary>
    public static bool IsThrottle(string property) => property.EndsWith(".throttled.replicas", StringComparison.Ordinal);
}

/// <summary>What a cluster has of the things that files of <c>apply</c> can name.</summary>
/// <param name="Acls">Null if the cluster has no authorizer.</param>
internal sealed record ClusterState(
    Dictionary<string, ExistingTopic> Topics, Acl[]? Acls, Dictionary<QuotaEntity, Dictionary<string, double>> Quotas)
{
    /// <summary>A name that only an ACL for all topics is likely to match.</summary>
    public const string AnyTopic = "0.any-topic";

    private const int TopicsAtOnce = 500;
    private const int NameLengthMax = 249;

    /// <summary>Whether everybody may perhaps use a resource without ACLs.</summary>
    public Lazy<bool> MayBeOpen { get; init; } = new(static () => false);

    /// <summary>Null if it is unknown.</summary>
    public Lazy<Requester?> Caller { get; init; } = new(static () => null);

    /// <summary>Whether <see cref="Acls"/> is empty only because the caller may not read them, and the files do not need them.</summary>
    public bool AreAclsDenied { get; private init; }

    /// <summary>The topics that exist, of those that the files name, grant rights on or own. All, if the files are whole.</summary>
    public HashSet<string> Names { get; private init; } = [];

    /// <summary>The names that the caller may not describe. Such a topic may exist.</summary>
    public HashSet<string> Denied { get; private init; } = [];

    /// <summary>Whether the files are whole, and the list of all topics may lack some that the caller may not describe.</summary>
    public bool AreTopicsHidden { get; private init; }

    /// <summary>Whether <see cref="Quotas"/> is empty only because the caller may not read them, and the files set none.</summary>
    public bool AreQuotasDenied { get; private init; }

    /// <summary>The topics that are being mirrored or restored.</summary>
    public Lazy<HashSet<string>> Mirrored { get; private init; } = new(static () => []);

    public Lazy<string> RegistryTopic { get; private init; } = new(OwnTopics.DefaultRegistry);

    /// <summary>A list of all topics silently lacks those that the caller may not describe. Asking for this name tells.</summary>
    public static string ProbeOf(Acl pattern) => pattern.PatternType == AclPatternType.Literal ? pattern.ResourceName
        : $"{pattern.ResourceName}{AnyTopic}"[..Math.Min(NameLengthMax, pattern.ResourceName.Length + AnyTopic.Length)];

    public static IEnumerable<string> TopicsOf(IEnumerable<Acl> acls) =>
        from acl in acls
        where acl is { ResourceType: AclResourceType.Topic, PatternType: AclPatternType.Literal } && TopicName.IsValid(acl.ResourceName)
        select acl.ResourceName;

    /// <param name="files">Only what they name is read, so that a team needs no permissions for the rest. Null reads all.</param>
    public static ClusterState Read(ClusterAccess cluster, ClusterFileSet? files)
    {
        Dictionary<string, WantedTopic>? wanted = files?.All.Topics.ToDictionary(static topic => topic.Name);
        string[] names = files is null ? [AnyTopic] :
        [
            .. wanted!.Keys.Union(TopicsOf(from user in files.All.Users from each in user.Acls select each.Acl))
                .Union(files.Teams.SelectMany(static team => team.Topics).Select(ProbeOf)),
        ];
        Listed[] asked = names is [] ? [] : cluster.Admin.Metadata("describeTopics", names).Topics;
        Listed[] existing =
        [
            .. asked.Concat(files is { Teams: [], IsWhole: false } ? [] : cluster.ListTopics()).DistinctBy(static topic => topic.Name)
                .Where(static topic => topic.ErrorCode is ErrorCode.None or ErrorCode.LeaderNotAvailable),
        ];
        Acl[]? acls = [];
        bool needsAcls = files is not { Teams: [], All.Users: [] };
        if (needsAcls) acls = cluster.Settings.ReadAcls();
        bool areAclsDenied =
            !needsAcls && (wanted!.Count > 0 || files!.IsWhole) && UnlessDenied(() => acls = cluster.Settings.ReadAcls() ?? []) is null;
        Lazy<HashSet<string>> mirrored = new(() => !cluster.Mirrors.AreServed() ? []
            : [.. from note in UnlessDenied(() => cluster.Mirrors.Describe())?.Topics ?? [] where !note.IsStopped select note.Name]);
        var allQuotas = files is not { All.Quotas: [] } ? cluster.Settings.ReadQuotas()
            : files.IsWhole ? UnlessDenied(cluster.Settings.ReadQuotas) : [];
        var quotas = (allQuotas ?? [])
            .GroupBy(static quota => new QuotaEntity(quota.Entity.Select(static part => (part.Type, part.Name))))
            .ToDictionary(static same => same.Key, static same => same.ToDictionary(static each => each.Name, static each => each.Value));
        return new(wanted is { Count: 0 } ? [] : ReadTopics(cluster, existing, wanted, mirrored.Value), acls, quotas)
        {
            AreAclsDenied = areAclsDenied,
            AreQuotasDenied = allQuotas is null,
            AreTopicsHidden = files is { IsWhole: true } && HidesTopics(cluster, files, acls ?? []),
            Mirrored = mirrored,
            Names = [.. existing.Select(static topic => topic.Name!)],
            Denied = [.. from topic in asked where ClusterAccess.IsDenied(topic.ErrorCode) select topic.Name],
            RegistryTopic = new(() => cluster.RegistryTopic),
        };
    }

    // The broker decides which denials apply to the caller.
    private static bool HidesTopics(ClusterAccess cluster, ClusterFileSet files, Acl[] acls)
    {
        IEnumerable<string> denied =
            from acl in acls
            where acl is { ResourceType: AclResourceType.Topic, Permission: AclPermission.Deny }
            where acl.Operation is AclOperation.Describe or AclOperation.All
            let name = ProbeOf(acl)
            where TopicName.IsValid(name) && !files.IsUnmanaged(name)
            select name;
        return cluster.Admin.Metadata("describeTopics", [.. denied.Union([AnyTopic])]).Topics
            .Any(static topic => ClusterAccess.IsDenied(topic.ErrorCode));
    }

    private static Dictionary<string, ExistingTopic> ReadTopics(
        ClusterAccess cluster, Listed[] existing, Dictionary<string, WantedTopic>? wanted, HashSet<string> copied)
    {
        var listed = existing.Where(topic => wanted?.ContainsKey(topic.Name!) != false).ToDictionary(static topic => topic.Name!);
        var moves = UnlessDenied(() => new ClusterMoves(cluster.Admin).Ongoing()) ?? [];
        Dictionary<string, ExistingTopic> topics = [];
        InheritedValues inherited = new(cluster.Admin);
        foreach (string[] some in listed.Keys.Chunk(TopicsAtOnce))
        {
            DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Topic, some);
            request.IncludeSynonyms = true;
            foreach (var result in cluster.Admin.Call("describeConfigs", request).Results)
            {
                string name = result.ResourceName;
                if (result.ErrorCode == ErrorCode.UnknownTopicOrPartition) continue;
                int[] factors = listed[name].Partitions.ToArray(partition => partition.ReplicaNodes
                    .Except(moves.GetValueOrDefault(new(name, partition.PartitionIndex))?.RemovingReplicas ?? []).Count());
                topics[name] = new(listed[name].TopicId, factors.Length, factors.Distinct().ToArray() is [var factor] ? factor : null)
                {
                    IsMoving = listed[name].Partitions.Any(partition => moves.ContainsKey(new(name, partition.PartitionIndex))),
                    Own = result.Configs.Where(InheritedValues.IsOwn)
                        .ToDictionary(static config => config.Name, static config => config.Value ?? ""),
                    Inherited = result.Configs.ToDictionary(
                        static config => config.Name,
                        config => inherited.Of(config, mayAskBroker: wanted?[name].Properties.ContainsKey(config.Name) == false)),
                    IsMirrored = copied.Contains(name),
                    Obstacle = copied.Contains(name) ? $"{name} is being mirrored or restored, and gets its properties from its source."
                        : result.ErrorCode == ErrorCode.None ? null
                        : cluster.Explain(result.ErrorCode, result.ErrorMessage, $"DESCRIBE_CONFIGS on the topic {name}"),
                };
            }
        }

        return topics;
    }

    // These need a permission on the cluster, which the owner of some topics may lack.
    private static T? UnlessDenied<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception refusal) when (
            refusal is CommandFailure { IsDenied: true } or ServerErrorException { Code: ErrorCode.ClusterAuthorizationFailed })
        {
            return null;
        }
    }
}
