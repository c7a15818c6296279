using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using static System.FormattableString;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>
/// What one team's file owns, as resources of ACLs: a subject is a topic resource with a slash, and a user is the resource of its tokens.
/// </summary>
public sealed class Ownership
{
    private const string CapsKey = "max-quotas";

    private static readonly string[] Suffixes = ["-key", "-value"];

    private readonly Acl[] _patterns;
    private readonly Dictionary<string, double> _caps = [];

    private Ownership(string file, Place place, Acl[] patterns) => (File, Place, _patterns) = (file, place, patterns);

    /// <summary>The team's file.</summary>
    public string File { get; }

    /// <summary>Where this is stated.</summary>
    public Place Place { get; }

    public IEnumerable<Acl> Topics =>
        _patterns.Where(static pattern => pattern.ResourceType == AclResourceType.Topic && !Grants.IsOfSubject(pattern));

    /// <summary>Whether everything that an ACL can match is this team's.</summary>
    public bool Contains(Acl acl) => Array.Exists(_patterns, pattern => Reaches(pattern, acl))
        && (acl is not { Permission: AclPermission.Deny, PatternType: AclPatternType.Prefixed } || CompletedSubjects(acl).All(Contains));

    public bool HasTopic(string name) => Contains(Grants.On(AclResourceType.Topic, name));

    /// <summary>Why the team cannot have these topics beside one of the cluster's own; null if it can.</summary>
    public string? FindOwnTopic(string name) => Topics.FirstOrDefault(pattern => pattern.Matches(name)) is { } wide
        ? $"{Grants.PatternOf(wide)} would include {name}, which belongs to the cluster." : null;

    internal static Ownership Read(YamlFields read, string file, YamlValue value)
    {
        Dictionary<string, YamlValue> fields = read.Of(value, ["topics", "groups", "transactional-ids", "subjects", "users", CapsKey]);
        string[] topics = Names("topics");
        Ownership owned = new(file, value.Place,
        [
            .. Patterns(AclResourceType.Topic, [.. topics, .. topics.SelectMany(Grants.SubjectsOf)]),
            .. Patterns(AclResourceType.Topic, Names("subjects").Select(static name => Grants.Subjects + name)),
            .. Patterns(AclResourceType.Group, Names("groups")),
            .. Patterns(AclResourceType.TransactionalId, Names("transactional-ids")),
            .. Patterns(AclResourceType.User, Names("users").Select(UserRules.PrincipalOf)),
        ]);
        foreach (string problem in topics.Select(static name => TopicName.FindProblem(name.TrimEnd('*')))
            .Concat(OwnTopics.OfBrokers.Append(OwnTopics.DefaultRegistry).Select(owned.FindOwnTopic)).OfType<string>().Take(1))
        {
            read.Fail(fields["topics"], problem);
        }

        Dictionary<string, YamlValue> caps = fields.GetValueOrDefault(CapsKey) is { } all ? read.Of(all, [.. QuotaTable.AllNames]) : [];
        foreach ((string name, YamlValue given) in caps)
        {
            if (read.Positive(name, given) is { } cap) owned._caps[name] = cap;
        }

        return owned;

        string[] Names(string key)
        {
            ILookup<bool, string> isRight =
                read.Names(key, fields.GetValueOrDefault(key)).ToLookup(static name => name != "*" && !name[..^1].Contains('*'));
            foreach (string name in isRight[false]) read.Fail(fields[key], $"{name}: a team owns names, and prefixes such as 'shop.*'.");
            return [.. isRight[true]];
        }

        static IEnumerable<Acl> Patterns(AclResourceType type, IEnumerable<string> names) => names.Select(name => Grants.On(type, name));
    }

    /// <summary>A cap limits the sum, because a team could otherwise repeat a quota for any number of client ids.</summary>
    internal IEnumerable<FileError> FindExcesses(List<WantedQuotas> quotas)
    {
        foreach ((string name, double cap) in _caps)
        {
            List<WantedQuotas> capped = quotas.FindAll(each => each.Values.ContainsKey(name));
            double sum = capped.Sum(each => each.Values[name]);
            string rule = Invariant($"{CapsKey} in {Place.File} limits the team's {name} to {cap} in all");
            if (capped.Find(static each => each.Entity.Parts.Contains(("client-id", null))) is { } open)
            {
                yield return new(open.Place, $"{rule}, but every new client id would get this quota anew. Name the client id, or none.");
            }
            else if (sum > cap)
            {
                yield return new(capped.MaxBy(each => each.Values[name])!.Place, Invariant($"{rule}, but this file sets {sum}."));
            }
        }
    }

    /// <summary>What each pair of teams both own.</summary>
    internal static IEnumerable<FileError> FindOverlaps(IReadOnlyList<Ownership> teams) =>
        from first in teams.Index()
        from second in teams.Skip(first.Index + 1)
        let shared = first.Item._patterns.FirstOrDefault(second.Contains) ?? second._patterns.FirstOrDefault(first.Item.Contains)
        where shared is not null
        select new FileError(second.Place, $"Both {first.Item.File} and {second.File} own {Describe(shared)}.");

    /// <summary>All that a file defines or grants rights on, each with the line that does.</summary>
    /// <returns>No resource for a quota that is not that of one named user.</returns>
    internal static IEnumerable<(Acl? Resource, Place Place)> ClaimsOf(ClusterFile file) =>
    [
        .. file.Topics.Select(static topic => (Named(AclResourceType.Topic, topic.Name), topic.Place)),
        .. file.Schemas.Select(static schema => (Named(AclResourceType.Topic, Grants.Subjects + schema.Subject), schema.Place)),
        .. file.Users.SelectMany(static user => user.Acls).Select(static each => (each.Acl, each.Place)),
        .. file.Users.Where(static user => user.IsDeleted).Select(static user => (Named(AclResourceType.User, user.Principal), user.Place)),
        .. from quotas in file.Quotas
           let user = quotas.Entity.Parts.FirstOrDefault(static part => part.Type == "user").Name
           select (user is null ? null : Named(AclResourceType.User, UserRules.PrincipalOf(user)), quotas.Place),
    ];

    internal static Acl Named(AclResourceType type, string name) =>
        Grants.On(type, name) with { ResourceName = name, PatternType = AclPatternType.Literal };

    internal static string Describe(Acl acl) => Grants.IsOfSubject(acl) ? $"the subject {Grants.PatternOf(acl)[Grants.Subjects.Length..]}"
        : acl.ResourceType == AclResourceType.Cluster ? "the cluster"
        : $"the {AclWords.Resources.First(each => each.Value == acl.ResourceType).Key} {Grants.PatternOf(acl)}";

    // The prefix billing- has the subjects of the topics that begin with it, and so not billing-value.
    private static bool Reaches(Acl owned, Acl acl) => owned.Spans(acl)
        && !(Grants.IsOfSubject(acl) && (owned.PatternType, acl.PatternType) is (AclPatternType.Prefixed, AclPatternType.Literal)
            && owned.ResourceName.Length > SubjectRights.AllowingPrefixMax(acl.ResourceName));

    // But a denial of that prefix does match billing-value.
    private static IEnumerable<Acl> CompletedSubjects(Acl prefix) =>
        from suffix in Grants.IsOfSubject(prefix) ? Suffixes : []
        let start = prefix.ResourceName.LastIndexOf('-')
        where start >= 0 && suffix.StartsWith(prefix.ResourceName[start..], StringComparison.Ordinal)
        select Named(AclResourceType.Topic, prefix.ResourceName[..start] + suffix);
}
