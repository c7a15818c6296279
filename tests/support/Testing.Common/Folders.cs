using System.Reflection;

namespace KafkaCompatBroker.Testing;

/// <summary>Finds the folders that tests use: by an environment variable, or else in their usual places.</summary>
public static class Folders
{
    public static string Repository { get; } = BuildProperty("RepositoryRoot");

    /// <summary>The Host that was built with the tests. It can be used like a published folder.</summary>
    public static string BuiltHost { get; } = BuildProperty("BuiltHost");

    /// <summary>The folder under test.</summary>
    public static string Broker { get; } = Variable("BROKER_HOME") ?? BuiltHost;

    /// <summary>Apache Kafka with its tools, or null.</summary>
    public static string? Kafka { get; } = FindKafka();

    /// <summary>Why tests of Apache Kafka's tools are skipped; null if they can run.</summary>
    public static string? NoKafka { get; } = Kafka is null ? "Apache Kafka is not here: set KAFKA_HOME, or run tests/download-kafka"
        : IsOnPath("java") ? null : "java is not installed";

    public static bool IsOnPath(string command) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Any(directory => File.Exists(Path.Combine(directory, command)));

    /// <summary>A script of a Kafka folder. Apache's scripts end with .sh, and those of some distributions do not.</summary>
    public static string Script(string home, string name)
    {
        string plain = Path.Combine(home, "bin", name);
        return File.Exists(plain + ".sh") || !File.Exists(plain) ? plain + ".sh" : plain;
    }

    // A variable that names a wrong folder does not fall back: the tests would silently use something else than the user meant.
    private static string? FindKafka()
    {
        string[] places = Variable("KAFKA_HOME") is { } named ? [named] : [Path.GetFullPath("../shared/kafka", Repository), .. Downloads()];
        return Array.Find(places, static folder => Directory.Exists(Path.Combine(folder, "libs")));
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } path ? Path.GetFullPath(path, Repository) : null;

    private static IEnumerable<string> Downloads()
    {
        string artifacts = Path.Combine(Repository, "artifacts");
        return Directory.Exists(artifacts) ? Directory.GetDirectories(artifacts, "kafka_*").OrderDescending(StringComparer.Ordinal) : [];
    }

    private static string BuildProperty(string key) =>
        typeof(Folders).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == key).Value!;
}
