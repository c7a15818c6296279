namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>Apache Kafka's own command-line tools: those of administrators in a JVM that runs already, others in their own.</summary>
internal static class KafkaTools
{
    public static Task<CommandResult> RunAsync(string tool, params string[] arguments) =>
        ToolSession.CanRun(tool)
            ? ToolSession.RunInAnyAsync(tool, SuiteTarget.Secured(arguments)) : RunWithInputAsync(tool, null, arguments);

    /// <summary>
    /// Runs the metadata shell on a file until it shows a text: on a busy machine it may print results from only a part of the file. It
    /// gets its own JVM, because it sometimes hangs on a second run.
    /// </summary>
    public static Task<CommandResult> UntilShellShowsAsync(string text, string file, params string[] command) => UntilAsync(
        () => RunAsync("kafka-metadata-shell", ["--snapshot", file, .. command]),
        result => result.Output.Contains(text, StringComparison.Ordinal)
            && !result.Output.Contains("no such file", StringComparison.OrdinalIgnoreCase));

    public static async Task<CommandResult> RunWithInputAsync(string tool, string? input, params string[] arguments)
    {
        // With its defaults the tool drops records, and still exits with 0, when a broker takes 1.5 s to respond four times.
        if (tool == "kafka-console-producer")
        {
            arguments = [.. arguments, "--request-timeout-ms", "30000", "--message-send-max-retries", "1000"];
        }

        var script = Folders.Script(Requirements.KafkaHome!, tool);
        return (await (tool == "kafka-console-producer" ? Jvm.ArchivingAsync(Run) : Run(Jvm.Options))).Succeeded();

        Task<CommandResult> Run(string options)
        {
            Dictionary<string, string> environment = new() { ["KAFKA_HEAP_OPTS"] = "-Xmx256M", ["KAFKA_OPTS"] = options };
            environment["KAFKA_LOG4J_OPTS"] = Jvm.LogOption("error");
            // The shell refuses metadata with a feature level that its own release does not know.
            if (tool == "kafka-metadata-shell") environment["KAFKA_RELEASE"] = "4.4";
            return CommandResult.RunAsync(script, SuiteTarget.Secured(arguments), input, environment);
        }
    }
}
