using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>How a node starts, says so, and stops.</summary>
public sealed class LifecycleTests
{
    private const int HangUp = 1;
    private const int Interrupt = 2;
    private const int Terminate = 15;

    [BrokerExecutableFact]
    public async Task Zero_configuration_formats_an_empty_directory_and_reuses_it()
    {
        using var scratch = new ScratchDirectory();
        var cluster = await RunInAsync(scratch);
        Assert.Equal(cluster, await RunInAsync(scratch));
    }

    [BrokerExecutableFact]
    public async Task Zero_configuration_ends_its_start_with_a_command_that_can_be_repeated_and_with_the_console()
    {
        using var scratch = new ScratchDirectory();
        int http = Ports.Next();
        await using var broker = await StartWithoutFileAsync(scratch, Ports.Next(), $"KAFKA_HTTP_LISTENER=127.0.0.1:{http}");
        string Hints() => string.Join('\n', broker.Output.SkipWhile(static line => !line.Contains(" Next: ", StringComparison.Ordinal)));

        await UntilAsync(() => Hints().Contains($"Open the console at http://127.0.0.1:{http}/", StringComparison.Ordinal));
        string command = Hints().Split(" Next: ")[1].Split("  #")[0];
        (await CommandResult.RunAsync("bash", ["-c", $"{command} && {command}"])).Succeeded();
    }

    [BrokerExecutableFact]
    public async Task Standard_output_holds_the_lines_that_harnesses_wait_for_one_event_a_line()
    {
        await using var node = NodeCluster.OfOne();
        await using var broker = await node.FormatAndLaunchAsync();
        await broker.StopAsync();
        Assert.Contains(broker.Output, line => line.Contains("Transitioning from RECOVERY to RUNNING", StringComparison.Ordinal));
        Assert.Contains(broker.Output, line => line.Contains("[KafkaRaftServer nodeId=1] Kafka Server started", StringComparison.Ordinal));
        Assert.All(
            broker.Output, line => Assert.Matches(@"^\[\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\] (DEBUG|INFO|WARN|ERROR) .+ \(\S+\)$", line));
        Assert.Empty(broker.Errors);
    }

    [BrokerExecutableFact]
    public async Task An_unknown_property_warns_and_overrides_win_over_the_file()
    {
        await using var node = NodeCluster.OfOne(["no.such.property=1", "node.id=7"]);
        await node.FormatAsync();
        await using var broker = await node.LaunchAsync(1, null, "--override", "num.partitions=3");
        await broker.StopAsync();
        Assert.Contains(
            broker.Output, line => line.Contains(" WARN ", StringComparison.Ordinal)
            && line.Contains("no.such.property", StringComparison.Ordinal));
        Assert.Contains(broker.Output, line => line.Contains("nodeId=7", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Terminate)]
    [InlineData(Interrupt)]
    [InlineData(HangUp)]
    public async Task A_signal_causes_a_clean_shutdown(int signal)
    {
        await using var node = NodeCluster.OfOne();
        await using var broker = await node.FormatAndLaunchAsync();
        await broker.StopAsync(signal);
        Assert.True(File.Exists(Path.Combine(node.DataDirectory(), ".kafka_cleanshutdown")));
    }

    [BrokerExecutableFact]
    public async Task A_signal_ends_a_node_that_waits_for_a_quorum()
    {
        var voters = string.Join(',', Enumerable.Range(1, 3).Select(static id => $"{id}@localhost:{Ports.Next()}"));
        await using var node = NodeCluster.OfOne([$"controller.quorum.voters={voters}"], staticVoters: true);
        (await CommandResult.RunAsync(
            NodeCluster.Script("kafka-storage.sh"), ["format", "-t", NodeCluster.ClusterId, "-c", node.PropertiesFile()])).Succeeded();
        await using var broker = await BrokerProcess.StartAsync(
            NodeCluster.Script("kafka-server-start.sh"), [node.PropertiesFile()], awaited: "Transition from STARTING to STARTED");
        await broker.StopAsync();
        Assert.Contains(broker.Output, static line => line.Contains("Kafka Server stopped", StringComparison.Ordinal));
        Assert.DoesNotContain(broker.Output, static line => line.Contains(" ERROR ", StringComparison.Ordinal));
    }

    [BrokerExecutableFact]
    public async Task The_daemon_starts_in_the_background_and_the_stop_script_finds_it_by_node()
    {
        // The script looks at all processes; a port is a number that no other run on this machine has.
        var id = Ports.Next();
        await using var node = NodeCluster.OfOne([$"node.id={id}"]);
        await node.FormatAsync();
        using var logs = new ScratchDirectory();
        var start = await CommandResult.RunAsync(
            NodeCluster.Script("kafka-server-start.sh"), ["-daemon", node.PropertiesFile()],
            environment: new Dictionary<string, string> { ["LOG_DIR"] = logs.Path });
        start.Succeeded();
        await WaitForLineAsync(logs["kafkaServer.out"], "Kafka Server started");

        var other = await CommandResult.RunAsync(NodeCluster.Script("kafka-server-stop.sh"), [$"--node-id={Ports.Next()}"]);
        Assert.Equal((1, "No kafka server to stop\n"), (other.ExitCode, other.Output));
        (await CommandResult.RunAsync(NodeCluster.Script("kafka-server-stop.sh"), ["--node-id", $"{id}"])).Succeeded();
        await WaitForLineAsync(logs["kafkaServer.out"], "Kafka Server stopped");
    }

    private static Task<BrokerProcess> StartWithoutFileAsync(ScratchDirectory scratch, int port, params string[] variables)
    {
        int controller = Ports.Next();
        return BrokerProcess.StartAsync("/usr/bin/env",
            [
                $"KAFKA_LISTENERS=PLAINTEXT://localhost:{port},CONTROLLER://localhost:{controller}",
                $"KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:{port}",
                $"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:{controller}",
                .. variables,
                Path.Combine(Requirements.BrokerHome, "kafka-broker"),
            ],
            scratch.Path);
    }

    private static async Task<string> RunInAsync(ScratchDirectory scratch)
    {
        int port = Ports.Next();
        await using var broker = await StartWithoutFileAsync(scratch, port);
        await broker.StopAsync();
        Assert.DoesNotContain(broker.Output, static line => line.Contains("Open the console", StringComparison.Ordinal));
        Assert.Contains(
            broker.Output, line => line.Contains($"localhost:{port}", StringComparison.Ordinal)
            && line.Contains(scratch["data"], StringComparison.Ordinal));
        return (await File.ReadAllLinesAsync(Path.Combine(scratch["data"], "meta.properties")))
            .Single(line => line.StartsWith("cluster.id=", StringComparison.Ordinal));
    }

    private static Task<string> WaitForLineAsync(string file, string text) => UntilAsync(
        async () => File.Exists(file) ? await File.ReadAllTextAsync(file) : "no file",
        log => log.Contains(text, StringComparison.Ordinal),
        log => $"'{text}' does not come:\n{log}");
}
