using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Tests;

public sealed class ScrubTests : IDisposable
{
    private const string First = "00000000000000000000";
    private const string Mark = "0123456789abcdef0123456789abcdef";

    private readonly ScratchDirectory _scratch = new();

    public ScrubTests() => WriteValue("orders-0", $"{First}.log", "other"u8);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Json_names_the_damaged_files_and_the_offsets_that_were_lost_earlier()
    {
        string damaged = _scratch.Write($"orders-0/{First}.log", new string('x', 100));
        _scratch.Write("orders-0/00000000000000000007.log", "");
        _scratch.Write("orders-0/00000000000000000002.3.lost", "");

        CommandResult run = await ToolRun.ToEndAsync($"scrub {_scratch.Path} --json");

        JsonNode result = JsonNode.Parse(run.Output)!;
        JsonNode finding = Assert.Single(result["findings"]!.AsArray())!;
        Assert.Equal((1, 1), (run.ExitCode, (int)result["partitions"]!));
        Assert.Equal(Path.GetFullPath(damaged), Path.GetFullPath((string)finding["path"]!));
        Assert.Equal("""[{"position":0,"bytes":100,"startOffset":0,"endOffset":7}]""", finding["damage"]!.ToJsonString());
        Assert.Equal((2, 4), ((int)result["lostEarlier"]![0]!["startOffset"]!, (int)result["lostEarlier"]![0]!["endOffset"]!));
    }

    [Theory]
    [InlineData("my.users-0", ".log")]
    [InlineData("my.users-0", ".log.deleted")]
    [InlineData("my.users-0", ".log.cleaned")]
    [InlineData("my.users-0", ".log.swap")]
    [InlineData("my.users-0", ".repair.deleted")]
    [InlineData("my.users-0", ".copy.deleted")]
    [InlineData("my.users-0", ".0.lost")]
    [InlineData("my.users-0", ".1700000000000.cut")]
    [InlineData($"my.users-0.{Mark}-delete", ".log")]
    [InlineData($"my.users-0.{Mark}-stray", ".log")]
    [InlineData($"my.users-0.{Mark}-future", ".log")]
    public async Task A_key_is_found_wherever_a_broker_keeps_records(string directory, string suffix)
    {
        string path = WriteValue(directory, First + suffix, "anna"u8);
        _scratch.Write($"{directory}/{First}.index", "no batch");

        CommandResult found = await ToolRun.ToEndAsync($"scrub {_scratch.Path} --topics my.users --find-key anna");

        Assert.Equal((1, $"{path} has a value of the key, at offset 0"), (found.ExitCode, found.Lines[0]));
        Assert.Contains("Searched 1 files: none", await ToolRun.OutputAsync($"scrub {_scratch.Path} --topics orders --find-key anna"));
        Assert.Contains("Searched 2 files: none", await ToolRun.OutputAsync($"scrub {_scratch.Path} --find-key bob"));
    }

    [Theory]
    [InlineData("--topics ordres --find-key anna", 0)]
    [InlineData("--topics orders,ordres", 1)]
    [InlineData("--topics ordres", 1)]
    public async Task A_missing_topic_is_named_and_fails_a_check_but_not_a_search(string options, int exitCode)
    {
        CommandResult result = await ToolRun.ToEndAsync($"scrub {_scratch.Path} {options}");

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Contains("no log of ordres", result.Errors);
    }

    private string WriteValue(string directory, string name, ReadOnlySpan<byte> key)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions { Codec = CompressionType.Lz4 });
        batch.Append(1_000, key.ToArray(), "value"u8.ToArray(), []);
        string path = Path.Combine(Directory.CreateDirectory(_scratch[directory]).FullName, name);
        File.WriteAllBytes(path, batch.Build());
        return path;
    }
}
