using System.Text.RegularExpressions;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>
/// Runs the blocks of a page of the manual that are marked as bash, as they stand and in one shell. Blocks marked as sh need other machines
/// or build the product, and are not run.
/// </summary>
public sealed partial class ManualTests
{
    // The pages use the usual ports, and their stop script stops every node that it can see.
    private static readonly string[] OwnNamespaces = ["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"];

    [ManualTheory]
    [InlineData("start/getting-started.md")]
    [InlineData("start/three-nodes.md")]
    [InlineData("start/secured-broker.md")]
    [InlineData("how-to/back-up.md")]
    [InlineData("how-to/mirror.md how-to/disaster-recovery.md")]
    [InlineData("how-to/topics.md")]
    [InlineData("how-to/consumer-groups.md")]
    [InlineData("how-to/retention.md")]
    [InlineData("how-to/erase.md")]
    [InlineData("how-to/apply.md")]
    [InlineData("how-to/large-messages.md")]
    [InlineData("how-to/quotas.md")]
    public async Task The_commands_of_a_page_print_what_the_page_shows(string pages)
    {
        string text = string.Concat(pages.Split(' ').Select(static page => File.ReadAllText($"{Requirements.RepositoryRoot}/docs/{page}")));
        string commands = string.Concat(BashBlock().Matches(text).Select(block => block.Groups[1].Value));
        using var scratch = new ScratchDirectory();
        string script = scratch.Write("page.sh", $"set -e -o pipefail\nip link set lo up\n{commands}");
        string path = $"{Requirements.BrokerHome}:{Requirements.BrokerHome}/bin:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin";

        CommandResult result = await CommandResult.RunAsync(
            "unshare", [.. OwnNamespaces, "bash", script], environment: new Dictionary<string, string> { ["PATH"] = path },
            workingDirectory: scratch.Path);

        string printed = $"{result.Succeeded().Output}\n{result.Errors}";
        string[] shown = [.. OutputBlock().Matches(text).SelectMany(block => block.Groups[1].Value.TrimEnd().Split('\n'))];
        Assert.NotEmpty(shown);
        Assert.All(shown, line => Assert.Matches($"(?m)^{string.Join(".*", line.Split("...").Select(Regex.Escape))} *$", printed));
    }

    [GeneratedRegex("^```bash\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex BashBlock();

    [GeneratedRegex("^```text\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex OutputBlock();

    private sealed class ManualTheoryAttribute : TheoryAttribute
    {
        public ManualTheoryAttribute() =>
            Skip = Requirements.NoBrokerExecutable ?? Requirements.NoKcat ?? Requirements.NoNamespaces(OwnNamespaces);
    }
}
