using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;

namespace KafkaCompatBroker.Testing;

/// <summary>One folder of tests/recorded: directories that Apache Kafka wrote, and what it read from them.</summary>
public sealed class RecordedData(string name)
{
    public static string Root { get; } = Path.Combine(Folders.Repository, "tests", "recorded");

    public string ManifestFile => Path.Combine(Root, name, "manifest.json.gz");

    public JsonDocument ReadManifest()
    {
        using GZipStream text = new(File.OpenRead(ManifestFile), CompressionMode.Decompress);
        return JsonDocument.Parse(text);
    }

    /// <summary>The file with which Kafka ran. DATA_DIR stands for the place of the unpacked data.</summary>
    public string ReadProperties(int nodeId) => File.ReadAllText(Path.Combine(Root, name, $"node-{nodeId}.properties"));

    public void UnpackInto(string directory)
    {
        // .NET cannot extract sparse files.
        using Process tar = Process.Start("tar", ["-xzf", Path.Combine(Root, name, "data.tar.gz"), "-C", directory]);
        tar.WaitForExit();
        if (tar.ExitCode != 0) throw new IOException($"tar could not unpack the recorded data '{name}'.");
    }
}
