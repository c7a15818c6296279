using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>Reads files that a pull request may have written, and so may be huge, or links to any place.</summary>
internal static class LocalFiles
{
    private const int BytesMax = 16 << 20;
    private const int LinksMax = 40;

    /// <exception cref="IOException">It cannot be read. The message names it.</exception>
    public static string ReadText(string name, Func<Stream> open)
    {
        try
        {
            using Stream stream = open();
            using MemoryStream bytes = new();
            byte[] buffer = new byte[16 << 10];
            for (int count; bytes.Length <= BytesMax && (count = stream.Read(buffer)) > 0;) bytes.Write(buffer, 0, count);
            return bytes.Length <= BytesMax ? StrictText.DecodeFile(name: null, bytes.ToArray())
                : throw new FormatException($"it is larger than {BytesMax >> 20} MiB");
        }
        catch (Exception problem) when (problem is FileNotFoundException or DirectoryNotFoundException or ArgumentException)
        {
            throw new IOException($"Unable to read file {name}", problem);
        }
        catch (Exception problem) when (problem is FormatException or UnauthorizedAccessException)
        {
            throw new IOException($"Unable to read file {name}: {problem.Message}", problem);
        }
    }

    public static bool IsInside(string path, string directory) => RealPath(path).StartsWith(
        Path.TrimEndingDirectorySeparator(RealPath(directory)) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>The path without links in any of its parts. The library resolves only the last one.</summary>
    /// <exception cref="IOException">The links form a cycle.</exception>
    public static string RealPath(string path)
    {
        int links = 0;
        return Resolve(Path.GetFullPath(path));

        // A target's .. leaves the real directory, so a target is resolved part by part, and never shortened as text.
        string Resolve(string rooted)
        {
            string real = Path.GetPathRoot(rooted)!;
            foreach (string part in rooted[real.Length..].Split(['/', Path.DirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries))
            {
                string next = Path.GetFullPath(part, real);
                if (new FileInfo(next).LinkTarget is not { } target) real = next;
                else if (++links <= LinksMax) real = Resolve(Path.Combine(real, target));
                else throw new IOException($"{path} has too many links.");
            }

            return real;
        }
    }
}
