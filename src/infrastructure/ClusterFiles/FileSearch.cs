namespace KafkaCompatBroker.ClusterFiles;

/// <summary>Finds the files for which the paths of a run stand.</summary>
internal sealed class FileSearch
{
    private readonly string[] _directories;
    private readonly List<string> _links = [];

    public FileSearch(string[] paths)
    {
        _directories = Array.FindAll(paths, Directory.Exists);
        Files = [.. paths.SelectMany(path => Directory.Exists(path) ? Below(new(path), path) : [path]).DistinctBy(Path.GetFullPath)];
    }

    public List<string> Files { get; }

    /// <summary>The path of each owners' file that applies.</summary>
    public string[] FindOwners() =>
    [
        .. Files.Except([ClusterFileSet.StandardInput]).Concat(_directories.Select(static each => Path.Join(each, OwnersFile.Name)))
            .SelectMany(OwnersFile.Above).Distinct(),
    ];

    /// <summary>Adds the named files below the directories that are hidden, or behind a link as in a mounted ConfigMap.</summary>
    /// <exception cref="IOException">A directory has no file.</exception>
    public void AddNamed(OwnersFile? owners)
    {
        foreach (string directory in _directories)
        {
            foreach (string named in owners?.Lacking(Files).ToArray() ?? [])
            {
                string? rest = PathFrom(directory, named) ?? PathFrom(LocalFiles.RealPath(directory), named);
                if (rest is not null) Files.Add(Path.Join(directory, rest));
            }

            if (!Files.Exists(file => PathFrom(directory, file) is not null))
            {
                throw new IOException($"{directory} has no file that ends in .yaml or .yml.");
            }
        }
    }

    /// <summary>The links to directories with a YAML file that is not among <see cref="Files"/>.</summary>
    public string[] FindSkippedLinks()
    {
        HashSet<string> read = _links is [] ? [] : [.. Files.Select(LocalFiles.RealPath)];
        return [.. _links.Where(link => Directory.EnumerateFiles(link, "*", new EnumerationOptions()).Any(IsSkipped))];

        bool IsSkipped(string file) => IsYaml(file) && !read.Contains(LocalFiles.RealPath(file));
    }

    private static bool IsYaml(string file) => Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml";

    /// <summary>Null unless the file is below the directory. Links are not resolved.</summary>
    private static string? PathFrom(string directory, string file) =>
        Path.GetRelativePath(directory, file) is var path && !Path.IsPathRooted(path) && path.Split(Path.DirectorySeparatorChar)[0] != ".."
            ? path : null;

    // Hidden directories, such as .github, have YAML files for other programs.
    private IEnumerable<string> Below(DirectoryInfo directory, string path)
    {
        foreach (FileSystemInfo entry in directory.EnumerateFileSystemInfos().Where(static entry => !entry.Name.StartsWith('.'))
            .OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            string next = Path.Join(path, entry.Name);
            if (entry is DirectoryInfo { LinkTarget: not null }) _links.Add(next);
            IEnumerable<string> files = entry switch
            {
                DirectoryInfo { LinkTarget: null } below => Below(below, next),
                FileInfo when IsYaml(next) => [next],
                _ => [],
            };
            foreach (string file in files) yield return file;
        }
    }
}
