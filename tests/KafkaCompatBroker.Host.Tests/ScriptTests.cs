using System.Runtime.Versioning;

namespace KafkaCompatBroker.Host.Tests;

/// <summary>The scripts that the build puts into the folder, and the one that runs the tests.</summary>
[SupportedOSPlatform("linux")]
public sealed class ScriptTests
{
    private static readonly string Scripts = Path.Combine(Folders.BuiltHost, "bin");

    [LinuxFact("needs Bash and the file modes of Linux")]
    public void Every_batch_file_has_a_script_and_every_tool_also_one_without_a_suffix()
    {
        string[] names = [.. Directory.GetFiles(Path.Combine(Scripts, "windows")).Select(static path => Path.GetFileName(path)[..^4])];
        IEnumerable<string> tools = names.Where(static name => name.StartsWith("kafka-", StringComparison.Ordinal));

        Assert.NotEmpty(tools);
        Assert.All(names.Select(static name => name + ".sh").Concat(tools), static name =>
        {
            Assert.StartsWith("#!/bin/bash\n", Read(name), StringComparison.Ordinal);
            Assert.True(File.GetUnixFileMode(Path.Combine(Scripts, name)).HasFlag(UnixFileMode.UserExecute));
        });
    }

    [LinuxFact("needs Bash and the file modes of Linux")]
    public void Each_copy_is_made_from_the_script_of_its_kind()
    {
        Assert.Equal(Read("kafka-topics.sh"), Read("kafka-acls.sh"));
        Assert.Equal(Read("kafka-topics.sh"), Read("kafka-acls"));
        Assert.Equal(Read("connect-standalone.sh"), Read("trogdor.sh"));
        Assert.Equal(Read("kafka-storage.sh"), Read("kafka-storage"));
        Assert.NotEqual(Read("kafka-topics.sh"), Read("kafka-storage.sh"));
    }

    [LinuxFact("needs Bash and the file modes of Linux")]
    public async Task The_test_runner_says_in_one_line_that_it_needs_Linux()
    {
        CommandResult result = await CommandResult.RunAsync(
            "bash", [Path.Combine(Folders.Repository, "tests", "run"), "NoSuchPart"],
            environment: new Dictionary<string, string> { ["OSTYPE"] = "darwin24" });

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Matches("^tests/run needs Linux.*dotnet test.*$", result.Errors);
    }

    private static string Read(string name) => File.ReadAllText(Path.Combine(Scripts, name));
}
