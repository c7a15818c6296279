using System.Text;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Host.Logging;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>server.log in LOG_DIR, which units that discard standard output rely on.</summary>
public sealed class ServerLogTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void The_file_is_rolled_by_size_and_the_oldest_is_deleted()
    {
        ServerLogFile log = new(_scratch["logs"], fileBytes: 5, rolledFiles: 2);
        foreach (int number in Enumerable.Range(1, 7)) Assert.Null(log.Append(Encoding.UTF8.GetBytes($"{number}\n")));
        Assert.Equal(
            ["server.log: 7\n", "server.log.1: 5\n6\n", "server.log.2: 3\n4\n"],
            Directory.GetFiles(_scratch["logs"]).Order().Select(file => $"{Path.GetFileName(file)}: {File.ReadAllText(file)}"));
    }

    [Fact]
    public void A_failure_is_reported_and_writing_resumes()
    {
        ServerLogFile log = new(_scratch.Write("logs", "a file in place of the directory"));
        Assert.StartsWith("Cannot write ", log.Append("a\n"u8));
        File.Delete(_scratch["logs"]);
        log.Append("c\n"u8);
        File.Move(_scratch["logs/server.log"], _scratch["rotated"]);
        log.Append("d\n"u8);
        Assert.Equal(("c\n", "d\n"), (File.ReadAllText(_scratch["rotated"]), File.ReadAllText(_scratch["logs/server.log"])));
    }

    [BrokerExecutableFact]
    public async Task A_node_logs_its_start_and_why_it_does_not_start()
    {
        await using var node = NodeCluster.OfOne([]);
        string[] start = [$"LOG_DIR={_scratch["logs"]}", NodeCluster.Script("kafka-server-start.sh"), node.PropertiesFile()];
        Assert.Equal(1, (await CommandResult.RunAsync("/usr/bin/env", start)).ExitCode);
        Assert.Contains("is not formatted", await File.ReadAllTextAsync(_scratch["logs/server.log"]));

        await node.FormatAsync();
        await using BrokerProcess broker = await BrokerProcess.StartAsync("/usr/bin/env", start);
        await broker.StopAsync();
        Assert.Matches("(?s)Kafka Server started.*Kafka Server stopped", await File.ReadAllTextAsync(_scratch["logs/server.log"]));
    }
}
