namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A directory that goes away with the test.</summary>
internal sealed class TestDirectory : IDisposable
{
    public TestDirectory() => Path = Directory.CreateTempSubdirectory("kcb-storage-").FullName;

    private TestDirectory(string parent) => Path = Directory.CreateDirectory($"{parent}/kcb-storage-{Guid.NewGuid():N}").FullName;

    public string Path { get; }

    public static TestDirectory InMemory() => Directory.Exists("/dev/shm") ? new("/dev/shm") : new();

    /// <summary>What a kill -9 at this moment leaves behind: the page cache as it is.</summary>
    /// <param name="source">The directory of a running store.</param>
    /// <param name="inMemory">For images by the hundred, whose syncs take minutes on a busy disk.</param>
    public static TestDirectory CrashImageOf(string source, bool inMemory = false)
    {
        TestDirectory image = inMemory ? InMemory() : new();
        Copy(source, image.Path);
        return image;
    }

    public static void Copy(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (string file in Directory.GetFiles(source))
        {
            string name = System.IO.Path.GetFileName(file);

            // Background work takes these away at any moment.
            bool isPassing = name.EndsWith(".tmp", StringComparison.Ordinal) || name.Contains(".unflushed.", StringComparison.Ordinal);
            if (name != ".lock" && !isPassing)
            {
                using var from = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                using FileStream to = File.Create(System.IO.Path.Combine(target, name));
                from.CopyTo(to);
            }
        }

        foreach (string directory in Directory.GetDirectories(source))
        {
            Copy(directory, System.IO.Path.Combine(target, System.IO.Path.GetFileName(directory)));
        }
    }

    /// <summary>The files of a partition that wait to be deleted; checksums only have their suffix.</summary>
    public static IEnumerable<string> DeletedFiles(string path) =>
        Directory.GetFiles(path, "*.deleted").Where(file => !file.EndsWith(".crc.deleted", StringComparison.Ordinal));

    /// <summary>An offset checkpoint as Apache Kafka would write it: without the entry that holds the checksum.</summary>
    public static string CheckpointText(string path)
    {
        string[] lines = File.ReadAllLines(path);
        Assert.Equal($"{lines.Length - 2}", lines[1]);
        Assert.Matches("^(#[0-9a-f]{8})?#crc32c 0 [0-9]{10}$", lines[^1]);
        return string.Join('\n', [lines[0], $"{lines.Length - 3}", .. lines[2..^1], ""]);
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
