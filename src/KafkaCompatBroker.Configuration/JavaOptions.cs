namespace KafkaCompatBroker.Configuration;

/// <summary>The system properties that Apache Kafka's Java machine would have.</summary>
public static class JavaOptions
{
    /// <summary>What -DNAME= says among some options.</summary>
    public static string? Find(string? options, string name) => (options ?? "")
        .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        .LastOrDefault(option => option.StartsWith($"-D{name}=", StringComparison.Ordinal))?[$"-D{name}=".Length..]
        .Trim('"', '\'');

    /// <summary>One of KAFKA_OPTS, or one of those by which paths are written.</summary>
    public static string? OfProcess(string name) => Find(Environment.GetEnvironmentVariable("KAFKA_OPTS"), name) ?? name switch
    {
        "user.home" => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
        "user.dir" => Environment.CurrentDirectory,
        "user.name" => Environment.UserName,
        "/" or "file.separator" => Path.DirectorySeparatorChar.ToString(),
        _ => null,
    };
}
