using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>A checkout builds on other systems too, and the scripts for Windows keep up with the others.</summary>
public sealed partial class PortabilityTests
{
    private const string Scripts = "src/KafkaCompatBroker.Host/packaging/bin";

    // Git for Windows checks a link out as a file that holds the name of its target.
    [Fact]
    public void No_file_of_the_product_is_a_link() => Assert.DoesNotContain(
        Repository.FindFiles("*", "src").Concat(Directory.GetFiles(Path.Combine(Repository.Root, Scripts))),
        static path => new FileInfo(Path.Combine(Repository.Root, path)).LinkTarget is not null);

    // The SDK of a distribution calls its own platform ubuntu.24.04-x64, for which there is no compiler.
    [Fact]
    public void Projects_use_the_portable_name_of_the_platform() => Assert.DoesNotContain(
        Repository.FindFiles("*.csproj", "src", "tests").Concat(Repository.FindFiles("*.props", "src")),
        static path => Repository.Read(path).Contains("$(NETCoreSdkRuntimeIdentifier)", StringComparison.Ordinal));

    [Fact]
    public void Every_script_has_a_batch_file() => Assert.All(
        Directory.GetFiles(Path.Combine(Repository.Root, Scripts), "*.sh"),
        script => Assert.True(Repository.Exists($"{Scripts}/windows/{Path.GetFileNameWithoutExtension(script)}.bat")));

    [Fact]
    public void Every_batch_file_of_a_tool_turns_the_default_cluster_off() => Assert.Equal(
        ["kafka-server-start", "kafka-server-stop"],
        Directory.GetFiles(Path.Combine(Repository.Root, Scripts, "windows"), "kafka-*.bat")
            .Where(static script => !File.ReadAllText(script).Contains("kafka-broker.exe\" --require-server ", StringComparison.Ordinal))
            .Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));

    [Fact]
    public void Both_run_class_scripts_know_the_same_classes()
    {
        string batch = Repository.Read($"{Scripts}/windows/kafka-run-class.bat");
        MatchCollection classes = ToolClass().Matches(Repository.Read($"{Scripts}/kafka-run-class.sh"));

        Assert.NotEmpty(classes);
        Assert.All(classes, tool => Assert.Contains(
            $"\".{tool.Groups[1].Value}\" set \"command={tool.Groups[2].Value}\"", batch, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"(\w+)\) tool=([\w-]+) ;;")]
    private static partial Regex ToolClass();
}
