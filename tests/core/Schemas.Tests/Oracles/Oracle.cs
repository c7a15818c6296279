using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Schemas.Tests.Oracles;

/// <summary>Runs an independent implementation from Debian's packages. ORACLE_PAIRS sets the number of generated pairs.</summary>
internal static class Oracle
{
    public const string PythonPackages = "/usr/lib/python3/dist-packages/";

    public static int Pairs { get; } = int.TryParse(Environment.GetEnvironmentVariable("ORACLE_PAIRS"), out int pairs) ? pairs : 2000;

    // Debian's Python has Debian's packages, whatever other Python comes first on the PATH.
    public static async Task<List<JsonNode>> GenerateAsync(string script, int? count = null) =>
        [.. (await RunAsync("/usr/bin/python3", [PathOf(script), $"{count ?? Pairs}"])).Select(static line => JsonNode.Parse(line)!)];

    public static Task<string[]> RunAvroAsync(IEnumerable<string> lines)
    {
        string[] jars = ["avro", "jackson-core-asl", "jackson-mapper-asl", "slf4j-api"];
        string classPath = Environment.GetEnvironmentVariable("AVRO_CLASSPATH")
            ?? string.Join(':', jars.Select(static name => $"/usr/share/java/{name}.jar"));
        return RunAsync("java", ["-cp", classPath, PathOf("AvroOracle.java")], string.Concat(lines));
    }

    public static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Oracles", file);

    public static string Text(this JsonNode node, string name) => (string)node[name]!;

    public static async Task<string[]> RunAsync(string program, string[] arguments, string input = "")
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            StandardOutputEncoding = Encoding.UTF8,
        })!;
        (Task<string> output, Task<string> errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, await errors);
        return (await output).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}

/// <summary>Skipped unless all the files or directories exist.</summary>
internal sealed class InstalledFactAttribute : FactAttribute
{
    public InstalledFactAttribute(params string[] paths) =>
        Skip = Array.Find(paths, static path => !Path.Exists(path)) is { } missing ? $"{missing} is not installed" : null;
}
