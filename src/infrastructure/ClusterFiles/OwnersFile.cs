using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>The file that alone says what the other files in and below its directory own, so that no team can widen its share.</summary>
internal sealed class OwnersFile
{
    public const string Name = "kafka-owners.yaml";

    private const string UnmanagedKey = "unmanaged";

    // By the path from its directory. Null stands for a file of the platform.
    private readonly Dictionary<string, Ownership?> _files = [];

    public OwnersFile(string path, YamlValue root, List<FileError> errors)
    {
        (Location, Folder) = (path, Path.GetDirectoryName(Path.GetFullPath(path))!);
        YamlFields read = new(errors);
        Dictionary<string, YamlValue> fields = read.Of(root, ["platform", "teams", UnmanagedKey]);
        foreach (YamlValue name in read.Items(fields.GetValueOrDefault("platform"))) Add(name, null);
        foreach ((YamlValue name, YamlValue owns) in read.Entries(fields.GetValueOrDefault("teams")))
        {
            Add(name, Ownership.Read(read, name.Text!, owns));
        }

        string[] unmanaged = read.Names(UnmanagedKey, fields.GetValueOrDefault(UnmanagedKey));
        Unmanaged = [.. unmanaged.Select(static name => Grants.On(AclResourceType.Topic, name))];
        foreach (string name in unmanaged.Where(static name => name != "*" && !TopicName.IsValid(name[^1] == '*' ? name[..^1] : name)))
        {
            read.Fail(fields[UnmanagedKey], $"{name}: {UnmanagedKey} takes the names of topics, and prefixes such as 'connect-*'.");
        }

        void Add(YamlValue name, Ownership? owned)
        {
            // Without its file, nobody would revoke what a team had granted.
            if (name.Text is null || !File.Exists(Path.Join(Folder, name.Text))) read.Fail(name, "There is no such file.");
            else if (!_files.TryAdd(KeyOf(Path.Join(Folder, name.Text)), owned)) read.Fail(name, $"{name.Text} is named twice.");
        }
    }

    public string Location { get; }

    public string Folder { get; }

    /// <summary>The patterns of the topics that no file needs to list.</summary>
    public Acl[] Unmanaged { get; }

    public IEnumerable<Ownership> Teams => _files.Values.OfType<Ownership>();

    /// <summary>Those in the directory of a file and above it. If links lead to the file, also above its real place.</summary>
    public static IEnumerable<string> Above(string file)
    {
        string[] found = [.. Along(Path.GetFullPath(file))];
        return found is [] ? Along(LocalFiles.RealPath(file)) : found;

        static IEnumerable<string> Along(string path)
        {
            for (string? directory = path; (directory = Path.GetDirectoryName(directory)) is not null;)
            {
                if (File.Exists(Path.Join(directory, Name))) yield return Path.Join(directory, Name);
            }
        }
    }

    public bool TryFind(string file, out Ownership? owned) => _files.TryGetValue(FindKey(file), out owned);

    /// <summary>The files that it names and that are not among these.</summary>
    public IEnumerable<string> Lacking(IEnumerable<string> files) =>
        _files.Keys.Except(files.Select(FindKey)).Select(key => Path.Join(Folder, key));

    // A link from outside may lead to the file.
    private string FindKey(string file) =>
        KeyOf(file) is var key && !_files.ContainsKey(key) && key.StartsWith("..", StringComparison.Ordinal)
            ? KeyOf(LocalFiles.RealPath(file)) : key;

    private string KeyOf(string file) => Path.GetRelativePath(Folder, file);
}
