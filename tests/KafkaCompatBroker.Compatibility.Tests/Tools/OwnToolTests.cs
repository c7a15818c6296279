using System.Text;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools;

namespace KafkaCompatBroker.Compatibility.Tests.Tools;

/// <summary>The folder's own tools as people and scripts use them, run in this process.</summary>
[Collection(BrokerCollection.Name)]
public sealed class OwnToolTests(RunningBroker broker)
{
    [BrokerExecutableFact]
    public void A_topic_is_created_described_grown_and_deleted()
    {
        string topic = broker.NewTopicName("own-tools");
        Assert.Equal((0, $"Created topic {topic}.\n"), Run("topics", "--create", "--topic", topic, "--config", "retention.ms=7200000"));
        Assert.Equal(1, Run("topics", "--create", "--topic", topic).ExitCode);
        Assert.Equal((0, ""), Run("topics", "--alter", "--topic", topic, "--partitions", "2"));
        string described = Run("topics", "--describe", "--topic", topic).Output;
        Assert.Matches(
            $@"^Topic: {topic}\tTopicId: \S{{22}}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: \S*retention\.ms=7200000\S*\n"
            + $@"\tTopic: {topic}\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \S*\tLastKnownElr: ", described);
        Assert.Equal((0, ""), Run("topics", "--delete", "--topic", topic));
        Assert.DoesNotContain(topic, Run("topics", "--list").Output.Split('\n'));
    }

    [BrokerExecutableFact]
    public void Lines_become_records_and_records_lines()
    {
        string topic = broker.NewTopicName("own-records");
        Run("topics", "--create", "--topic", topic);
        Assert.Equal((0, ""), RunWith("a:1\r\nb:größer\nc:", "console-producer", "--topic", topic, "--reader-property", "parse.key=true",
            "--reader-property", "key.separator=:"));
        Assert.Equal((0, $"{topic}:0:3\n"), Run("get-offsets", "--topic", topic));
        Assert.Equal((0, "a=1\nb=größer\n"), Run("console-consumer", "--topic", topic, "--from-beginning", "--max-messages", "2",
            "--formatter-property", "print.key=true", "--formatter-property", "key.separator=="));
    }

    [BrokerExecutableFact]
    public void A_group_goes_on_where_it_was_and_its_offsets_can_be_moved()
    {
        string topic = broker.NewTopicName("own-groups");
        string group = topic + "-readers";
        Run("topics", "--create", "--topic", topic);
        RunWith("1\n2\n3\n", "console-producer", "--topic", topic);
        Assert.Equal("1\n2\n", Consume("2"));
        Assert.Equal("3\n", Consume("1"));
        Assert.Matches(
            $@"^\nGROUP +TOPIC +PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG +CONSUMER-ID +HOST +CLIENT-ID\n{group} +{topic} +0 +3 +3 "
                + "+0 +- +- +-\n$",
            Run("consumer-groups", "--describe", "--group", group).Output);
        Run("consumer-groups", "--reset-offsets", "--group", group, "--topic", topic, "--to-offset", "1", "--execute");
        Assert.Equal("2\n", Consume("1"));

        string Consume(string count) =>
            Run("console-consumer", "--topic", topic, "--group", group, "--from-beginning", "--max-messages", count).Output;
    }

    [BrokerExecutableFact]
    public void Configs_are_set_shown_and_refused()
    {
        string topic = broker.NewTopicName("own-configs");
        Run("topics", "--create", "--topic", topic);
        Assert.Equal((0, $"Completed updating config for topic {topic}.\n"), Run(
            "configs", "--alter", "--topic", topic, "--add-config", "cleanup.policy=[compact,delete],retention.ms=60000"));
        Assert.Contains(
            "  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete",
            Run("configs", "--describe", "--topic", topic).Output, StringComparison.Ordinal);
        Assert.Equal(1, Run("configs", "--alter", "--topic", topic, "--add-config", "retention.ms=week").ExitCode);
    }

    [BrokerExecutableFact]
    public void A_mistyped_option_is_answered_with_the_nearest_one()
    {
        (int exitCode, string output, string errors) = RunAll("", "topics", "--create", "--topic", "x", "--partition", "3");
        Assert.Equal((1, ""), (exitCode, output));
        Assert.StartsWith("partition is not a recognized option; did you mean --partitions?", errors, StringComparison.Ordinal);
    }

    private (int ExitCode, string Output) Run(string tool, params string[] arguments) => RunWith("", tool, arguments);

    private (int ExitCode, string Output) RunWith(string input, string tool, params string[] arguments)
    {
        (int exitCode, string output, _) = RunAll(input, tool, ["--bootstrap-server", broker.Bootstrap, .. arguments]);
        return (exitCode, output);
    }

    private static (int ExitCode, string Output, string Errors) RunAll(string input, string tool, params string[] arguments)
    {
        using MemoryStream output = new();
        using MemoryStream errors = new();
        int? exitCode = Toolbox.Run(
            tool, arguments,
                () => new ToolContext(new MemoryStream(Encoding.UTF8.GetBytes(input)), output, errors, JavaProperties.ReadFile));
        return (exitCode!.Value, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(errors.ToArray()));
    }
}
