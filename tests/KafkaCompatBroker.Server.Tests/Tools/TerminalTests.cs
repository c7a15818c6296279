using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Hints and progress for the person who runs a tool.</summary>
[Collection(nameof(ToolCluster))]
public sealed class TerminalTests(ToolCluster cluster)
{
    [Fact]
    public async Task A_broker_that_is_down_is_named_and_each_tool_keeps_its_own_timeout()
    {
        using Socket deaf = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        deaf.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Assert.DoesNotContain("Timed out", await ErrorsAsync(1, "broker-api-versions"));
        Assert.Contains("No record came for 1 ms", await ErrorsAsync(0, "console-consumer --topic t --timeout-ms 1"));
        Assert.Contains("not present in metadata after 1 ms", await ErrorsAsync(0, "console-producer --topic t --max-block-ms 1"));

        async Task<string> ErrorsAsync(int exitCode, string line)
        {
            CommandResult result = await ToolRun.ToEndAsync($"{line} --bootstrap-server {deaf.LocalEndPoint}", "record");
            Assert.Equal(exitCode, result.ExitCode);
            Assert.Contains($"{deaf.LocalEndPoint}: Connection refused", result.Errors);
            return result.Errors;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_terminal_gets_progress_and_aligned_fields(bool isTerminal)
    {
        string topic = await cluster.NewTopicAsync(replicas: string.Join(',', Enumerable.Repeat(1, 11)));
        CommandResult sent = await ToolRun.ToEndAsync(
            cluster.Line($"console-producer --topic {topic}"), "a\nb\n", isTerminal,
            new FakeTimeProvider(DateTimeOffset.UtcNow) { AutoAdvanceAmount = TimeSpan.FromSeconds(2) });
        Assert.Equal(isTerminal ? "\r\e[K0 lines read\r\e[K2 lines read\r\e[K" : "", sent.Errors);
        CommandResult described = await ToolRun.ToEndAsync(cluster.Line($"topics --describe --topic {topic}"), "", isTerminal);
        Assert.Contains(isTerminal ? "\tPartition: 9 \t" : "\tPartition: 9\t", described.Output);
    }

    [Theory]
    [InlineData("topics --create --partition 3", "partition is not a recognized option; did you mean --partitions?")]
    [InlineData("metadata-quorum describe --staus", "did you mean --status?")]
    [InlineData("features --comand-config file describe", "did you mean --command-config?")]
    public async Task A_mistyped_option_gets_the_nearest_one_as_a_suggestion(string line, string hint)
    {
        CommandResult result = await ToolRun.ToEndAsync(line);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(hint, result.Errors);
    }
}
