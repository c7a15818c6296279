using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Reads files that a running broker may write, rename or delete meanwhile. On Windows the runtime's default sharing would make the
/// broker's call fail.
/// </summary>
public static class SharedFile
{
    private const FileShare Everything = FileShare.ReadWrite | FileShare.Delete;

    public static SafeFileHandle OpenRead(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.Read, Everything);

    public static byte[] ReadAllBytes(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, Everything, bufferSize: 0);
        if (!file.CanSeek || file.Length > Array.MaxLength) throw new IOException($"{path} is not a regular file of less than 2 GiB.");
        byte[] bytes = new byte[file.Length];
        int count = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return count == bytes.Length ? bytes : bytes[..count];
    }
}
