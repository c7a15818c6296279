using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// Installed properties are valid only for a disk for which their <see cref="SharedProperties"/> were compared or accepted. This file
/// records that by the id of the installation; until then it says why the broker waits. It is on the disk, because a node cannot write
/// beside its properties, and so that it moves with the data.
/// </summary>
/// <param name="node">Names the disk, which is its metadata directory.</param>
/// <param name="installationId">Null for properties that no command has installed. They are valid for any disk.</param>
public sealed class AcceptedProperties(BrokerConfig node, string? installationId)
{
    private readonly LocalFileStore _files = new(node.MetadataDirectory);

    public string FilePath { get; } = PathOf(node);

    public bool IsPending => node.IsBroker && installationId is not null && Read() != installationId;

    public static string PathOf(BrokerConfig node) => Path.Combine(node.MetadataDirectory, "accepted-properties");

    public static string InstallationFileOf(string propertiesFile) =>
        Path.Combine(Path.GetDirectoryName(propertiesFile) ?? "", "installation-id");

    public static string? ReadInstallationId(string? propertiesFile) =>
        propertiesFile is not null && InstallationFileOf(propertiesFile) is var file && File.Exists(file) ? File.ReadAllText(file) : null;

    public void Accept() => _files.Replace(FilePath, Encoding.UTF8.GetBytes($"{installationId}"), durable: true);

    public void WriteProblem(ComparisonProblem problem) =>
        _files.Replace(FilePath, Encoding.UTF8.GetBytes($"{problem.Verdict}\n{problem.Text}"), durable: false);

    /// <param name="since">An older problem may be that of an earlier start, with other properties.</param>
    public ComparisonProblem? ReadProblem(DateTimeOffset since) =>
        File.GetLastWriteTimeUtc(FilePath) > since && Read()?.Split('\n', 2) is [var name, var text]
            && Enum.TryParse(name, out ComparisonVerdict verdict) ? new(verdict, text) : null;

    private string? Read() => File.Exists(FilePath) ? File.ReadAllText(FilePath) : null;
}
