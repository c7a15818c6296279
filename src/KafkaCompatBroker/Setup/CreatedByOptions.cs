using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Setup;

/// <summary>
/// The file that lists the credentials and ACLs that options have created in a DataDirectory. The metadata cannot tell them from those of
/// clients. A credential is listed by its salt, so one that a client has replaced no longer matches.
/// </summary>
internal sealed class CreatedByOptions(string dataDirectory)
{
    private readonly string _path = Path.GetFullPath(Path.Combine(dataDirectory, "created-by-options"));

    public static string LineOf(ReadOnlySpan<byte> salt) => $"credential {Convert.ToHexString(salt)}";

    public static string LineOf(Acl acl) => $"acl {acl.Permission} {Uri.EscapeDataString(acl.Principal)} {Uri.EscapeDataString(acl.Host)} "
        + $"{acl.Operation} {acl.ResourceType} {acl.PatternType} {Uri.EscapeDataString(acl.ResourceName)}";

    /// <summary>Null if there is no file.</summary>
    public HashSet<string>? Read() => File.Exists(_path) ? [.. File.ReadLines(_path)] : null;

    public void Write(IEnumerable<string> lines)
    {
        LocalFileStore files = new(dataDirectory);
        files.CreateDirectory(files.Root);
        files.Replace(_path, Encoding.UTF8.GetBytes(string.Join('\n', lines)), durable: true);
    }
}
