using System.Globalization;
using System.Text;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// meta.properties of a log directory (version 1): which cluster and node it belongs to and its own id. A directory without one is not
/// formatted.
/// </summary>
public sealed record MetaProperties(string ClusterId, int NodeId, Uuid? DirectoryId)
{
    public const string FileName = "meta.properties";

    /// <summary>A number that the file in a directory has under every name, and that a copy lacks; null where there is none.</summary>
    public static long? BirthIn(string directory) => FileIdentity.BirthOf(Path.Combine(directory, FileName));

    private const string VersionKey = "version";
    private const string ClusterIdKey = "cluster.id";
    private const string NodeIdKey = "node.id";
    private const string DirectoryIdKey = "directory.id";

    /// <summary>Null when the directory is not formatted.</summary>
    /// <exception cref="InvalidDataException">The file exists, but its content is invalid.</exception>
    public static MetaProperties? Read(IFileStore store) => Read(store, out _);

    /// <summary>A file that does not match its checksum is taken as it is, because operators edit it.</summary>
    internal static MetaProperties? Read(IFileStore store, out Integrity integrity)
    {
        string path = Path.Combine(store.Root, FileName);
        byte[]? written = store.ReadAll(path);
        byte[] content = [.. written ?? []];
        integrity = Checksums.CheckLine(content);
        if (written is null) return null;

        MetaProperties meta = From(content, path);
        if (integrity != Integrity.Corrected || NodeIdIn(written) is not { } nodeId || nodeId == meta.NodeId) return meta;

        // An edited node id may differ in a single bit too. A start compares it with the configured one.
        integrity = Integrity.Damaged;
        return meta with { NodeId = nodeId };
    }

    private static int? NodeIdIn(byte[] content)
    {
        try
        {
            return From(content, FileName).NodeId;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static MetaProperties From(byte[] content, string path)
    {
        Dictionary<string, string> values = Parse(content, path);
        string version = Required(values, VersionKey, path);
        if (version != "1")
        {
            throw new InvalidDataException($"{path}: {VersionKey}={version}, only 1 is known");
        }

        string nodeId = Required(values, NodeIdKey, path);
        if (!int.TryParse(nodeId, NumberStyles.None, CultureInfo.InvariantCulture, out int node))
        {
            throw new InvalidDataException($"{path}: {NodeIdKey}={nodeId} is not a node id");
        }

        Uuid? directoryId = null;
        if (values.TryGetValue(DirectoryIdKey, out string? text))
        {
            directoryId = Uuid.TryParse(text, out Uuid id)
                ? id : throw new InvalidDataException($"{path}: {DirectoryIdKey}={text} is not an id");
        }

        return new MetaProperties(Required(values, ClusterIdKey, path), node, directoryId);
    }

    public void Write(IFileStore store, DateTimeOffset writtenAt)
    {
        string directory = DirectoryId is { } id ? $"{DirectoryIdKey}={id}\n" : "";
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"#\n#{writtenAt.ToUniversalTime():ddd MMM dd HH:mm:ss 'UTC' yyyy}\n"
            + $"{NodeIdKey}={NodeId}\n{directory}{VersionKey}=1\n{ClusterIdKey}={ClusterId}\n");
        store.Replace(Path.Combine(store.Root, FileName), Checksums.WithLine(text), durable: true);
    }

    private static Dictionary<string, string> Parse(byte[] content, string path)
    {
        try
        {
            // Operators edit this file by hand, and leave blanks behind values.
            return JavaProperties.Parse(Encoding.UTF8.GetString(content)).ToDictionary(entry => entry.Key, entry => entry.Value.TrimEnd());
        }
        catch (FormatException cause)
        {
            throw new InvalidDataException($"{path}: {cause.Message}", cause);
        }
    }

    private static string Required(Dictionary<string, string> values, string key, string path)
        => values.TryGetValue(key, out string? value) && value.Length > 0
            ? value : throw new InvalidDataException($"{path}: {key} is missing");
}
