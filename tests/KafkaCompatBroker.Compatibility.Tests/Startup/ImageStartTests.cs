using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>How the image's start script handles older compose files and volumes.</summary>
public sealed class ImageStartTests : IDisposable
{
    private readonly UnpackedImage _image = new();

    private string[] WithZooKeeper =>
    [
        "KAFKA_BROKER_ID=1", "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181", $"KAFKA_ADVERTISED_LISTENERS=INSIDE://localhost:{_image.Port}",
        $"KAFKA_LISTENERS=INSIDE://localhost:{_image.Port}", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT",
        "KAFKA_INTER_BROKER_LISTENER_NAME=INSIDE",
    ];

    [BrokerExecutableFact]
    public async Task A_single_broker_for_ZooKeeper_becomes_its_own_controller_and_has_its_topics_when_it_is_ready()
    {
        string[] node = [.. WithZooKeeper, "KAFKA_CREATE_TOPICS=orders:3:1:,prices:1:1:compact,later:1:2"];
        foreach (int _ in Enumerable.Range(0, 2))
        {
            await using BrokerProcess broker = await _image.StartAsync(node);
            string topics = (await _image.TopicsAsync(_image.Port, [], "--describe")).Succeeded().Output;
            Assert.Matches("Topic: orders.*PartitionCount: 3", topics);
            Assert.Matches("Topic: prices.*cleanup.policy=compact", topics);
            await broker.StopAsync();
            Assert.Single(broker.Output, line => line.Contains("ZooKeeper", StringComparison.OrdinalIgnoreCase));
            Assert.Single(broker.Output, line => line.Contains("Topic later of create.topics", StringComparison.Ordinal));
        }
    }

    [BrokerExecutableFact]
    public async Task The_steps_of_Testcontainers_for_Python_end_with_the_line_that_it_awaits()
    {
        string steps = $"cd '{_image[UnpackedImage.Scripts]}'; export \"$@\"; . ./bash-config; ./configure; exec ./launch";

        await using BrokerProcess broker = await BrokerProcess.StartAsync("/bin/sh", ["-ec", steps, "sh", .. WithZooKeeper]);

        Assert.Contains(broker.Output, line => line.Contains("[KafkaServer id=1] started", StringComparison.Ordinal));
    }

    [BrokerExecutableFact]
    public async Task A_broker_for_ZooKeeper_with_others_beside_it_or_with_data_is_refused()
    {
        Assert.Matches("ZooKeeper.*several", await _image.RefusedAsync([.. WithZooKeeper, "KAFKA_BROKER_ID=2"]));
        Assert.Matches("ZooKeeper.*several", await _image.RefusedAsync([.. WithZooKeeper, "KAFKA_BROKER_ID=0"]));
        Assert.Matches("ZooKeeper.*several", await _image.RefusedAsync([.. WithZooKeeper, "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3"]));
        _image.Write("var/lib/kafka/data/meta.properties", "version=0\nbroker.id=1\n");
        Assert.Matches("ZooKeeper.*has the data", await _image.RefusedAsync(WithZooKeeper));
    }

    [BrokerExecutableFact]
    public async Task A_topic_that_needs_another_broker_is_created_when_that_one_has_started()
    {
        using UnpackedImage other = new();
        string[] common =
        [
            $"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:{_image.ControllerPort}", "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
        ];
        await using BrokerProcess first = await _image.StartAsync(
        [
            .. common, "KAFKA_NODE_ID=1", "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_CREATE_TOPICS=copied:1:2",
            $"KAFKA_LISTENERS=PLAINTEXT://localhost:{_image.Port},CONTROLLER://localhost:{_image.ControllerPort}",
        ]);
        Assert.Equal(1, (await CubAsync("2", "0")).ExitCode);

        await using BrokerProcess second = await other.StartAsync(
            [.. common, "KAFKA_NODE_ID=2", "KAFKA_PROCESS_ROLES=broker", $"KAFKA_LISTENERS=PLAINTEXT://localhost:{other.Port}"]);

        (await CubAsync("2", "120")).Succeeded();
        await UntilAsync(async () => (await _image.TopicsAsync(_image.Port, [], "--list")).Lines.Contains("copied"));
    }

    [BrokerExecutableFact]
    public async Task The_default_node_starts_under_empty_volumes_and_keeps_its_data_in_the_one_above_the_data_directory()
    {
        Directory.CreateDirectory(_image["opt/kafka/config"]);
        Directory.Delete(_image["var/lib/kafka/data"]);
        string listeners = $"PLAINTEXT://localhost:{_image.Port},CONTROLLER://localhost:{_image.ControllerPort}";

        await using BrokerProcess broker = await _image.StartAsync(
            $"KAFKA_LISTENERS={listeners}", $"KAFKA_ADVERTISED_LISTENERS={listeners}");

        Assert.True(File.Exists(_image["var/lib/kafka/data/meta.properties"]));
    }

    [BrokerExecutableFact]
    public async Task The_signal_for_a_thread_dump_is_logged_and_the_node_continues()
    {
        await using BrokerProcess broker = await _image.StartAsync(WithZooKeeper);

        foreach (int sent in Enumerable.Range(1, 2))
        {
            broker.Signal(3);
            await UntilAsync(() =>
                broker.HasExited || broker.Output.Count(static line => line.Contains("SIGQUIT", StringComparison.Ordinal)) == sent);
            Assert.False(broker.HasExited);
        }

        (await _image.TopicsAsync(_image.Port, [], "--list")).Succeeded();
        await broker.StopAsync();
    }

    [RootFact("setpriv")]
    public async Task A_volume_of_the_earlier_image_is_refused_with_the_step_that_fixes_it()
    {
        _image.Write("var/lib/kafka/data/meta.properties", "");
        (await CommandResult.RunAsync("sh", ["-ec", "chmod -R a+rX . && chown -R 1655 var"], workingDirectory: _image[""])).Succeeded();

        var result = await CommandResult.RunAsync(
            "setpriv", ["--reuid=1000", "--regid=1000", "--clear-groups", _image.Run, .. WithZooKeeper]);

        Assert.Equal(1, result.ExitCode);
        Assert.Matches("belongs to user 1655.*chown -R 1000", result.Errors);
    }

    public void Dispose() => _image.Dispose();

    private Task<CommandResult> CubAsync(params string[] arguments) =>
        CommandResult.RunAsync(_image[$"{UnpackedImage.Scripts}/cub"], ["kafka-ready", "-b", $"localhost:{_image.Port}", .. arguments]);
}
