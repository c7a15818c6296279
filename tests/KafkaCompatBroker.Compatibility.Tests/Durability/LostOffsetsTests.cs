using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>A bit flips in the only copy of a record.</summary>
public sealed class LostOffsetsTests
{
    [BrokerExecutableFact]
    public async Task A_consumer_gets_every_other_record_and_the_command_the_log_the_metrics_and_the_console_name_the_offset()
    {
        int port = Ports.Next();
        await using var cluster = await StartAsync(Ours() with { Launcher = ["env", $"KAFKA_HTTP_LISTENER=127.0.0.1:{port}"] });
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1]);
        await cluster.StopAsync(1);
        Assert.EndsWith("no damage.", (await ScrubAsync(cluster.DataDirectory(1))).Succeeded().Lines[^1]);
        topic.Flip(1, 50);

        CommandResult check = await ScrubAsync(cluster.DataDirectory(1));
        Assert.Equal(1, check.ExitCode);
        Assert.Contains("t-0/00000000000000000000.log: offsets 50 to 50 are damaged", check.Output);

        await cluster.StartAsync(1);
        topic.AssertReadable(lost: 50);
        await topic.UntilLoggedAsync(1, "Offsets 50 to 50 of t-0 are lost");
        using HttpClient http = new() { BaseAddress = new($"http://127.0.0.1:{port}") };
        Assert.Contains(
            """kafka_log_damaged_range_offsets{topic="t",partition="0",first_offset="50",last_offset="50",state="lost"} 1""",
            await http.GetStringAsync("/metrics"));
        http.DefaultRequestHeaders.Add("X-Kafka-Console", "1");
        using HttpResponseMessage overview = await http.PostAsync("/console/api/overview", new StringContent("{}"));
        Assert.Contains("""{"topic":"t","partition":0,"first":50,"last":50,"isLost":true}""", await overview.Content.ReadAsStringAsync());
        Assert.Contains("offsets 50 to 50 were lost earlier", (await ScrubAsync(topic.Directory(1))).Succeeded().Output);
    }

    [BrokerExecutableFact]
    public async Task A_group_coordinator_loads_past_a_lost_commit()
    {
        await using var cluster = await StartAsync(Ours() with { Properties = ["offsets.topic.num.partitions=1"] });
        await new DamagedTopic(cluster).FillAsync([1]);
        TopicPartition partition = new(DamagedTopic.Name, 0);
        foreach (string group in (string[])["damaged-group", "intact-group"])
        {
            using var consumer = ConfluentClients.Consumer(cluster.Bootstrap(1), config => config.GroupId = group);
            await consumer.CommitAsync(new(partition, 7));
        }

        await cluster.StopAsync(1);
        DamagedTopic.Flip(Path.Combine(cluster.DataDirectory(1), "__consumer_offsets-0"), "damaged-group");
        await cluster.StartAsync(1);

        using var intact = ConfluentClients.Consumer(cluster.Bootstrap(1), config => config.GroupId = "intact-group");
        Assert.Equal(7, await intact.CommittedAsync(partition));
    }

    [KafkaToolsFact]
    public async Task The_Java_consumer_gets_past_damage_and_Apache_Kafka_starts_on_what_is_left()
    {
        await using var node = NodeCluster.OfOne();
        await using (var broker = await node.FormatAndLaunchAsync())
        {
            await ConfluentClients.CreateTopicAsync(node.Bootstrap(), "t");
            using var producer = ConfluentClients.Producer(node.Bootstrap());
            foreach (string value in (string[])["first", "second", "third", "fourth"])
            {
                await producer.ProduceAsync("t", new() { Value = value });
            }

            await broker.StopAsync();
        }

        // Damage at the very end of the log is truncated and set aside; damaged records before it are lost.
        string directory = Path.Combine(node.DataDirectory(), "t-0");
        DamagedTopic.Flip(directory, "second");
        DamagedTopic.Flip(directory, "fourth");
        foreach (string? home in (string?[])[null, Requirements.KafkaHome])
        {
            await using var broker = await node.LaunchAsync(1, home, "--override", "log.scrub.period.ms=100");
            CommandResult read = await KafkaTools.RunAsync(
                "kafka-console-consumer", "--bootstrap-server", node.Bootstrap(), "--topic", "t", "--partition", "0", "--offset", "0",
                "--max-messages", "2");
            Assert.Equal(["first", "third"], read.Lines);
            await UntilAsync(() => File.Exists(Path.Combine(node.DataDirectory(), ".kafka_scrub")));
            await broker.KillAsync();
            Assert.Single(Directory.GetFiles(directory, "*.cut"));
            Assert.Single(Directory.GetFiles(directory, "*.lost"));
        }
    }

    private static Task<CommandResult> ScrubAsync(string directory) =>
        CommandResult.RunAsync(Path.Combine(Requirements.BrokerHome, "kafka-broker"), ["scrub", directory]);
}
