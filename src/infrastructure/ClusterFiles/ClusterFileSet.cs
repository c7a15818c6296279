using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>The files of one run: what they ask for together, and how far they are complete.</summary>
public sealed class ClusterFileSet
{
    public const string StandardInput = "-";

    private readonly List<Ownership> _allTeams;
    private readonly HashSet<string> _ofPlatform;
    private readonly HashSet<Acl> _deleted;
    private readonly string[] _applications;

    /// <param name="absentTeams">Those whose files are not part of this run.</param>
    public ClusterFileSet(IReadOnlyList<ClusterFile> files, IEnumerable<Ownership> absentTeams, List<FileError> errors)
    {
        Teams = [.. files.Select(static file => file.Owns).OfType<Ownership>()];
        _allTeams = [.. Teams.Union(absentTeams)];
        Platform = [.. files.Where(static file => file.Owns is null)];
        _ofPlatform = [.. Platform.SelectMany(static file => file.Users).Select(static user => user.Principal)];
        All = ClusterFile.Unite(files, errors);
        _deleted = [.. from user in All.Users from each in user.Acls where each.IsDeleted select each.Acl];
        _applications = [.. All.Users.SelectMany(static user => user.Streams).Distinct()];
        errors.AddRange(files.SelectMany(static file => file.Owns?.FindExcesses(file.Quotas) ?? []));
        errors.AddRange(Ownership.FindOverlaps(_allTeams));
        errors.AddRange(files.SelectMany(FindTrespasses));

        // A group may be another team's to grant.
        if (_allTeams is not []) return;
        HashSet<string> inGroups =
        [
            .. from user in All.Users
               from each in user.Acls
               where each.Acl.ResourceType == AclResourceType.Group
               select user.Principal,
        ];
        errors.AddRange(
            from user in All.Users
            where user.Consumes && !inGroups.Contains(user.Principal)
            select new FileError(user.Place, "consume needs group, the group.id of the consumers"));
    }

    public ClusterFile All { get; }

    /// <summary>What the teams' files of this run own.</summary>
    public IReadOnlyList<Ownership> Teams { get; }

    /// <summary>The other files of this run.</summary>
    public IReadOnlyList<ClusterFile> Platform { get; }

    /// <summary>Whether the run has the owners' file and all files that it names, which together describe the whole cluster.</summary>
    public bool IsWhole { get; private init; }

    /// <summary>The links to directories whose files were not read.</summary>
    public IReadOnlyList<string> SkippedLinks { get; private init; } = [];

    private Acl[] Unmanaged { get; init; } = [];

    /// <param name="paths">Files, directories, and <see cref="StandardInput"/>.</param>
    /// <param name="variable">The value of a variable; null if it has none.</param>
    /// <param name="errors">Gets all mistakes in files that are YAML.</param>
    /// <exception cref="IOException">A file cannot be read, or is not YAML, or is not allowed here.</exception>
    public static ClusterFileSet Load(
        IEnumerable<string> paths, Func<string, string?> variable, List<FileError> errors, Func<Stream>? openInput = null)
    {
        FileSearch search = new([.. paths]);
        OwnersFile? owners = search.FindOwners() switch
        {
            [] => null,
            [var only] => new(only, Parse(only, variables: null), errors),
            var several => throw new IOException($"Only one {OwnersFile.Name} may apply, but there are {string.Join(" and ", several)}."),
        };
        search.AddNamed(owners);
        ILookup<bool, string> isOwners = search.Files.ToLookup(static file => Path.GetFileName(file) == OwnersFile.Name);
        return new([.. isOwners[false].Select(Read)], owners?.Teams ?? [], errors)
        {
            IsWhole = isOwners.Contains(true) && owners?.Lacking(search.Files).Any() == false,
            Unmanaged = owners?.Unmanaged ?? [],
            SkippedLinks = search.FindSkippedLinks(),
        };

        ClusterFile Read(string path)
        {
            Ownership? owned = null;
            if (owners is not null && !owners.TryFind(path, out owned)) throw new IOException($"{owners.Location} does not name {path}.");
            if (owners is not null && !LocalFiles.IsInside(path, owners.Folder))
            {
                throw new IOException($"{path} leads out of {owners.Folder}.");
            }

            string directory = Path.GetDirectoryName(Path.GetFullPath(path))!;
            string root = owners?.Folder
                ?? paths.FirstOrDefault(each => Directory.Exists(each) && LocalFiles.IsInside(path, each)) ?? directory;
            ClusterFile file = new ClusterFileReader(errors).Read(Parse(path, new(variable, errors)), new(directory, root));
            if (owners is null) return file;
            if (file.Owns is { } own) errors.Add(new(own.Place, $"Only {owners.Location} says what this file owns."));
            return file with { Owns = owned };
        }

        YamlValue Parse(string path, Variables? variables)
        {
            string text = LocalFiles.ReadText(path, path == StandardInput && openInput is not null ? openInput : () => File.OpenRead(path));
            try
            {
                return YamlValue.Parse(path, text, variables);
            }
            catch (FormatException problem)
            {
                throw new IOException($"{path}: {problem.Message}.", problem);
            }
        }
    }

    /// <summary>
    /// Whether the files are complete for an ACL, so that it should exist only if they list it. A team's file is complete for what it owns,
    /// and any other for the principals that it names, except on what a team owns.
    /// </summary>
    public bool Governs(Acl acl) => !AclPlaceholders.IsOne(acl)
        && (Teams.Any(team => team.Contains(acl)) || (_ofPlatform.Contains(acl.Principal) && OwnerOf(acl) is null));

    /// <summary>Whether an ACL that the files do not list is removed. The end of a denial grants, so it must be spelled out.</summary>
    public bool Revokes(Acl acl) => _deleted.Contains(acl) || (acl.Permission == AclPermission.Allow && Governs(acl));

    /// <summary>Whether a topic needs no entry, because the owners' file says so, or an application of Kafka Streams creates it.</summary>
    public bool IsUnmanaged(string topic) => Array.Exists(Unmanaged, pattern => pattern.Matches(topic))
        || Array.Exists(_applications, id => StreamsTopics.IsInternal(id, topic));

    /// <summary>Also if that team's file is not part of this run.</summary>
    public Ownership? OwnerOf(Acl acl) => _allTeams.Find(team => team.Contains(acl));

    private IEnumerable<FileError> FindTrespasses(ClusterFile file) =>
        (from claim in Ownership.ClaimsOf(file)
         let text = Judge(file.Owns, claim.Resource)
         where text is not null
         select new FileError(claim.Place, text)).DistinctBy(static error => error.Place);

    private string? Judge(Ownership? team, Acl? resource) =>
        resource is null ? team is null ? null : "A team's file may set only the quotas of users that it owns."
        : team?.Contains(resource) == true ? null
        : OwnerOf(resource) is { } owner ? $"{owner.File} owns {Ownership.Describe(resource)}, so only that file may name it."
        : team is null ? null : $"This file does not own {Ownership.Describe(resource)}.";
}
