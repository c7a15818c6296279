using System.Diagnostics;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>A program of Apache Kafka that runs until it is disposed.</summary>
internal sealed class BackgroundTool : IAsyncDisposable
{
    private readonly Process _process;

    private BackgroundTool(Process process) => _process = process;

    public static BackgroundTool Start(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(Folders.Script(Requirements.KafkaHome!, program), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
        };
        start.Environment["KAFKA_HEAP_OPTS"] = "-Xmx256M";
        start.Environment["KAFKA_OPTS"] = Jvm.Options;
        start.Environment["KAFKA_LOG4J_OPTS"] = Jvm.LogOption("error");
        // Apache's scripts leave the file connectors off the class path.
        start.Environment["CLASSPATH"] =
            string.Join(':', Directory.GetFiles(Path.Combine(Requirements.KafkaHome!, "libs"), "connect-file-*.jar"));
        var process = Process.Start(start)!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new BackgroundTool(process);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
