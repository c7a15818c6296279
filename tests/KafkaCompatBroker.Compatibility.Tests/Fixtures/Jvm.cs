namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>
/// Options for Java programs that live for seconds and spend them on loading and compiling classes. The first console producer to run
/// leaves its classes in an archive, which halves the start of every later tool.
/// </summary>
internal static class Jvm
{
    private const string ShortLived = "-XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData -Xlog:disable "
        + "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dlog4j2.disableJmx=true";

    private static readonly string Archive = Path.Combine(AppContext.BaseDirectory, "kafka-tools.jsa");
    private static int _isArchiveClaimed;

    /// <summary>The value of KAFKA_OPTS. A JVM ignores an archive that does not match it.</summary>
    public static string Options => File.Exists(Archive) ? $"{ShortLived} -XX:SharedArchiveFile={Archive}" : ShortLived;

    /// <summary>
    /// The value of KAFKA_LOG4J_OPTS. With the settings of Apache's download, tools print warnings between their results, and servers
    /// write logs into the download's folder.
    /// </summary>
    public static string LogOption(string level) =>
        $"-Dlog4j2.configurationFile={Path.Combine(Folders.Repository, "tests/runner/kafka-log4j2.properties")} -Dkafka.log.level={level}";

    /// <summary>Runs a tool with the given options; the first to come here writes the archive.</summary>
    public static async Task<CommandResult> ArchivingAsync(Func<string, Task<CommandResult>> run)
    {
        // Kafka's scripts split the options at blanks.
        if (File.Exists(Archive) || Archive.Contains(' ') || Interlocked.Exchange(ref _isArchiveClaimed, 1) != 0) return await run(Options);
        string unfinished = Archive + ".part";
        CommandResult result = await run($"{ShortLived} -XX:ArchiveClassesAtExit={unfinished}");
        if (File.Exists(unfinished)) File.Move(unfinished, Archive, overwrite: true);
        return result;
    }
}
