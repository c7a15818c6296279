using System.Diagnostics;
using System.Globalization;
using System.Xml.Linq;
using KafkaCompatBroker.Suite.Targets;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Suite.Clients;

/// <summary>Runs tests with real clients. Their SuiteTarget reads the variables that name the target.</summary>
/// <param name="target">The cluster under test.</param>
/// <param name="commandConfig">The properties file for Java clients.</param>
/// <param name="kafkaHome">The folder that has Apache Kafka's tools.</param>
/// <param name="log">The file for the runner's output.</param>
internal sealed class ClientRun(Target target, string? commandConfig, string? kafkaHome, string log)
{
    private const string Project = "KafkaCompatBroker.Compatibility.Tests";
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    public List<Result> Run(ClientTest[] tests, Action<int> progress, CancellationToken token)
    {
        using ScratchDirectory scratch = new();
        string? untranslated = LibrdkafkaProperties.TryWrite(target.Client, scratch);
        ClientTest[] wanted = [.. tests.Where(test => WhyNot(test, untranslated) is null)];
        List<Result> results =
            [.. tests.Except(wanted).Select(test => test.ResultOf(test.Test, Outcome.Skipped, WhyNot(test, untranslated)!))];
        if (wanted.Length == 0) return results;

        IEnumerable<string> excluded = ClientTest.All.Where(test => test.NeedsFolder && target.Own is null)
            .Select(test => $"&FullyQualifiedName!~{test.Selector}");
        string filter = $"({string.Join('|', wanted.Select(test => $"FullyQualifiedName~{test.Selector}"))}){string.Concat(excluded)}";
        Execute(filter, scratch, progress, token);

        List<XElement> ended = File.Exists(scratch["results.trx"])
            ? [.. XDocument.Load(scratch["results.trx"]).Descendants(Trx + "UnitTestResult")] : [];
        results.AddRange(ended.Select(Read));
        // A runner that crashed, or a test that was renamed, must not look like a success.
        results.AddRange(wanted
            .Where(test => !ended.Any(result => NameOf(result).Contains(test.Test, StringComparison.Ordinal)))
            .Select(test => test.ResultOf(test.Test, Outcome.Failed, $"the test runner reported no result; see {log}")));
        return results;
    }

    private static string NameOf(XElement result) => (string)result.Attribute("testName")!;

    private static Result Read(XElement result)
    {
        Outcome outcome = (string?)result.Attribute("outcome") switch
        {
            "Passed" => Outcome.Passed,
            "NotExecuted" => Outcome.Skipped,
            _ => Outcome.Failed,
        };
        string detail = outcome == Outcome.Passed ? ""
            : (result.Descendants(Trx + "Message").FirstOrDefault() ?? result.Descendants(Trx + "StdOut").FirstOrDefault())?.Value ?? "";
        return ClientTest.Of(NameOf(result))!.ResultOf(NameOf(result), outcome, detail.Trim()) with
        {
            Duration = TimeSpan.Parse((string?)result.Attribute("duration") ?? "0", CultureInfo.InvariantCulture),
        };
    }

    // The tests of Java's tools prepare their topics with librdkafka, so they need its properties too.
    private string? WhyNot(ClientTest test, string? untranslated) =>
        test.NeedsFolder && target.Own is null ? Target.NeedsFolder : untranslated;

    private void Execute(string filter, ScratchDirectory scratch, Action<int> progress, CancellationToken token)
    {
        // The suite runs from the output of its own project or of the tests, and each has the same path within its project.
        string ownOutput = AppContext.BaseDirectory[(AppContext.BaseDirectory.LastIndexOf("/bin/", StringComparison.Ordinal) + 1)..];
        string assembly = Path.Combine(Folders.Repository, "tests", Project, ownOutput, Project + ".dll");
        // In a process group of its own, so that an interruption ends every client at once, before the clean-up begins.
        ProcessStartInfo start = new(
            "setsid",
            [
                "dotnet", "test", assembly, "--nologo", "--filter", filter, "--results-directory", scratch.Path,
                "--logger", "trx;LogFileName=results.trx", "--logger", "console;verbosity=normal",
                "--blame-hang", "--blame-hang-timeout", "5m", "--blame-hang-dump-type", "none",
            ])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["DOTNET_CLI_UI_LANGUAGE"] = "en",
                ["SUITE_BOOTSTRAP"] = target.Client.Bootstrap,
                ["SUITE_PREFIX"] = target.Prefix,
                ["SUITE_JAVA_PROPERTIES"] = commandConfig,
                ["SUITE_LIBRDKAFKA_PROPERTIES"] = scratch[LibrdkafkaProperties.FileName],
                ["SUITE_CONTROLLER"] = target.Own?.Controller.Bootstrap,
                ["SUITE_DATA_DIRECTORY"] = target.Own?.DataDirectory,
            },
        };
        if (kafkaHome is not null) start.Environment["KAFKA_HOME"] = kafkaHome;
        using Process runner = Process.Start(start)!;
        using CancellationTokenRegistration kill =
            token.Register(() => Process.Start("/bin/sh", ["-c", $"kill -KILL -{runner.Id}"]).Dispose());
        using StreamWriter output = new(log) { AutoFlush = true };
        Task<string> errors = runner.StandardError.ReadToEndAsync(CancellationToken.None);
        for (int done = 0; runner.StandardOutput.ReadLine() is { } line;)
        {
            output.WriteLine(line);
            if (line.TrimStart().Split(' ') is ["Passed" or "Failed" or "Skipped", _, ..]) progress(++done);
        }

        output.Write(errors.Result);
        runner.WaitForExit();
        token.ThrowIfCancellationRequested();
    }
}
