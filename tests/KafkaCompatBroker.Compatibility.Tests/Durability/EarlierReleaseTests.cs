using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>Opens the data directory that each release has written. The script Releases/write says what it holds.</summary>
public sealed class EarlierReleaseTests
{
    private static readonly string Archives =
        Path.Combine(Requirements.RepositoryRoot, "tests", "KafkaCompatBroker.Compatibility.Tests", "Durability", "Releases");

    public static TheoryData<string> Releases => [.. Directory.GetFiles(Archives, "*.tar.gz").Select(path => Path.GetFileName(path))];

    [BrokerExecutableTheory]
    [MemberData(nameof(Releases))]
    public async Task The_data_of_a_release_opens_whole_and_takes_new_records(string archive)
    {
        using ScratchDirectory scratch = new();
        (await CommandResult.RunAsync("tar", ["-xzf", Path.Combine(Archives, archive), "-C", scratch.Path])).Succeeded();
        // The committed offset gets older with every run.
        await using var node = NodeCluster.OfOne([$"offsets.retention.minutes={int.MaxValue}"], scratch["data"]);
        await using BrokerProcess process = await node.LaunchAsync();

        await ToolAsync("console-producer --topic orders", input: "10\n");

        Assert.Equal("2\n3\n4\n5\n6\n7\n8\n9\n10\n", await ToolAsync("console-consumer --topic orders --from-beginning --max-messages 9"));
        Assert.Equal("3\n", await ToolAsync("console-consumer --topic orders --group shop --max-messages 1"));
        Assert.Matches(
            @"^([A-Z]{10}\n){3}$",
            await ToolAsync("console-consumer --topic payments --from-beginning --isolation-level read_committed --max-messages 3"));
        Assert.Matches(@"\ntill\s.*\sCompleteCommit", await ToolAsync("transactions list"));
        Assert.Contains("retention.ms=-1", await ToolAsync("topics --describe --topic orders"), StringComparison.Ordinal);
        Assert.Contains(
            "SCRAM-SHA-256", await ToolAsync("configs --describe --entity-type users --entity-name ann"), StringComparison.Ordinal);
        await process.StopAsync();

        async Task<string> ToolAsync(string command, string? input = null)
        {
            string[] words = command.Split(' ');
            CommandResult result = await CommandResult.RunAsync(
                Path.Combine(Requirements.BrokerHome, "kafka-broker"),
                [words[0], "--bootstrap-server", node.Bootstrap(), .. words[1..]],
                input);
            return result.Succeeded().Output;
        }
    }

    private sealed class BrokerExecutableTheoryAttribute : TheoryAttribute
    {
        public BrokerExecutableTheoryAttribute() => Skip = Requirements.NoBrokerExecutable;
    }
}
