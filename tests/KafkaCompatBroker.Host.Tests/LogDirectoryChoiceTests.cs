using System.Collections;
using KafkaCompatBroker.Host.Configuration;

namespace KafkaCompatBroker.Host.Tests;

public sealed class LogDirectoryChoiceTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();
    private readonly Findings _findings = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("log.dirs", null, "named")]
    [InlineData("log.dir", "named", "named")]
    [InlineData("log.dirs", "named", "named")]
    [InlineData("log.dirs", "default", "default")]
    [InlineData("unrelated", null, "default")]
    public void The_unit_obeys_log_dirs_unless_only_its_own_directory_has_data(string property, string? withData, string used)
    {
        Format("named");
        if (withData is not null) Fill(withData);

        Assert.Equal(_scratch[used], StartByUnit($"{property}={Escaped("named")}"));
        Assert.Empty(_findings.Errors);
        Assert.Equal(withData == "default", _findings.Warnings.Count == 1);
    }

    [Theory]
    [InlineData("server")]
    [InlineData("broker")]
    [InlineData("controller")]
    public void The_unit_keeps_no_data_in_the_directory_of_a_shipped_file(string name)
    {
        Fill("default");
        string file = Path.Combine(Folders.Repository, "src", "KafkaCompatBroker.Host", "packaging", "config", $"{name}.properties");

        string used = StartByUnit(File.ReadLines(file).Single(static line => line.StartsWith("log.dirs=", StringComparison.Ordinal)));

        Assert.Equal(_scratch["default"], used);
        Assert.Empty(_findings.Errors.Concat(_findings.Warnings));
    }

    [Fact]
    public void A_link_to_log_dirs_is_no_second_directory_with_data()
    {
        Fill("named");
        Directory.CreateSymbolicLink(_scratch["default"], _scratch["named"]);

        Assert.Equal(_scratch["named"], StartByUnit($"log.dirs={Escaped("named")}"));
        Assert.Empty(_findings.Errors);
    }

    [Fact]
    public void The_unit_does_not_choose_between_two_directories_with_data()
    {
        Fill("named");
        Fill("default");

        StartByUnit($"log.dirs={Escaped("named")}");

        Assert.Contains("have data", Assert.Single(_findings.Errors));
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(2, false, false)]
    public void An_override_formats_no_directory_in_place_of_one_with_the_data_of_the_node(int nodeId, bool isFormatted, bool isRefused)
    {
        Fill("named");
        if (isFormatted) Format("other");

        Start($"log.dirs={Escaped("named")}", "--auto-format", $"--override=log.dirs={_scratch["other"]}", $"--override=node.id={nodeId}");

        Assert.Equal(isRefused, _findings.Errors.Any(error => error.Contains(_scratch["named"], StringComparison.Ordinal)));
    }

    private string Escaped(string name) => _scratch[name].Replace(@"\", @"\\", StringComparison.Ordinal);

    private string StartByUnit(string line)
    {
        string command = File.ReadLines(Path.Combine(Folders.Repository, "src", "KafkaCompatBroker.Host", "deploy", "kafka-broker.service"))
            .Single(static each => each.StartsWith("ExecStart=", StringComparison.Ordinal));
        IEnumerable<string> arguments =
            command.Split(' ')[3..].Select(word => word.Replace("/var/lib/kafka/data", _scratch["default"], StringComparison.Ordinal));
        return Start(line, [.. arguments]);
    }

    private string Start(string line, params string[] arguments)
    {
        HostOptions options = HostOptions.Parse(["start", _scratch.Write("server.properties", $"node.id=1\n{line}"), .. arguments]);
        Dictionary<string, string> properties = NodeProperties.Load(options, new Hashtable(), _findings);
        return properties.GetValueOrDefault("log.dirs") ?? properties["log.dir"];
    }

    private void Format(string name)
    {
        Directory.CreateDirectory(_scratch[name]);
        File.WriteAllText(
            Path.Combine(_scratch[name], "meta.properties"),
            $"version=1\ncluster.id=MkU3OEVBNTcwNTJENDM2Qg\nnode.id=1\ndirectory.id={name.PadRight(22, 'A')}\n");
    }

    private void Fill(string name)
    {
        Format(name);
        string partition = Directory.CreateDirectory(Path.Combine(_scratch[name], "orders-0")).FullName;
        File.WriteAllText(Path.Combine(partition, "00000000000000000000.log"), "");
    }
}
