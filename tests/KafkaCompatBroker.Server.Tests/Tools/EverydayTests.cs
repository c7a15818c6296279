namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Topics, records, groups and configuration: what is typed every day.</summary>
[Collection(nameof(ToolCluster))]
public sealed class EverydayTests(ToolCluster cluster)
{
    [Fact]
    public async Task A_topic_is_created_described_grown_and_deleted()
    {
        Assert.Equal("Created topic daily.\n", await cluster.RunAsync("topics --create --topic daily --config retention.ms=7200000"));
        Assert.Equal(1, (await ToolRun.ToEndAsync(cluster.Line("topics --create --topic daily"))).ExitCode);
        await cluster.UntilShownAsync("topics --list", "daily");
        Assert.Equal("", await cluster.RunAsync("topics --alter --topic daily --partitions 2"));
        Assert.Matches(
            @"^Topic: daily\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: \S*retention\.ms=7200000\S*\n"
            + @"\tTopic: daily\tPartition: 0\tLeader: (\d)\tReplicas: \1\tIsr: \1\tElr: \S*\tLastKnownElr: ",
            await cluster.UntilShownAsync("topics --describe --topic daily", "Partition: 1"));
        Assert.Equal("", await cluster.RunAsync("topics --delete --topic daily"));
        await UntilAsync(() => cluster.RunAsync("topics --list --topic daily"), left => left == "\n");
    }

    [Fact]
    public async Task Lines_become_records_and_records_lines()
    {
        string topic = await cluster.NewTopicAsync();
        Assert.Equal("", await cluster.RunAsync(
            $"console-producer --topic {topic} --reader-property parse.key=true --reader-property key.separator=:", "a:1\r\nb:größer\nc:"));
        Assert.Equal($"{topic}:0:3\n", await cluster.RunAsync($"get-offsets --topic {topic}"));
        Assert.Equal("a=1\nb=größer\n", await cluster.RunAsync(
            $"console-consumer --topic {topic} --from-beginning --max-messages 2 --formatter-property print.key=true "
            + "--formatter-property key.separator=="));
    }

    [Fact]
    public async Task A_refused_record_does_not_fail_the_others()
    {
        await cluster.RunAsync("topics --create --topic small --config max.message.bytes=1000");
        string large = new('x', 70_000);
        CommandResult sent = await ToolRun.ToEndAsync(cluster.Line("console-producer --topic small"), $"a\n{large}\nb\n{large}\nc\n");
        Assert.Equal(2, sent.Succeeded().Errors.Split('\n').Count(line => line.Contains("RecordTooLargeException")));
        Assert.Equal("a\nb\nc\n", await cluster.RunAsync("console-consumer --topic small --from-beginning --max-messages 3"));
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task A_group_resumes_from_its_offsets_and_they_can_be_reset(string protocol)
    {
        string topic = await cluster.NewTopicAsync("1\n2\n3\n");
        string read = $"console-consumer --topic {topic} --group {topic} --command-property group.protocol={protocol} --from-beginning";
        Assert.Equal("1\n2\n", await cluster.RunAsync($"{read} --max-messages 2"));
        Assert.Equal("3\n", await cluster.RunAsync($"{read} --max-messages 1"));
        Assert.Matches(
            @"^\nGROUP +TOPIC +PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG +CONSUMER-ID +HOST +CLIENT-ID\n"
            + $"{topic} +{topic} +0 +3 +3 +0 +- +- +-\n$",
            await cluster.RunAsync($"consumer-groups --describe --group {topic}"));
        await cluster.RunAsync($"consumer-groups --reset-offsets --group {topic} --topic {topic} --to-offset 1 --execute");
        Assert.Equal("2\n", await cluster.RunAsync($"{read} --max-messages 1"));
    }

    [Fact]
    public async Task Features_that_can_be_switched_off_are_described_too() => Assert.Matches(
        @"Feature: group\.version +SupportedMinVersion: 0 +SupportedMaxVersion: 1 ", await cluster.RunAsync("features describe"));

    [Fact]
    public async Task Configs_are_set_shown_and_refused()
    {
        string topic = await cluster.NewTopicAsync();
        string alter = $"configs --alter --topic {topic} --add-config";
        Assert.Equal(
            $"Completed updating config for topic {topic}.\n",
            await cluster.RunAsync($"{alter} cleanup.policy=[compact,delete],retention.ms=60000"));
        await cluster.UntilShownAsync(
            $"configs --describe --topic {topic}",
            "  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete");
        Assert.Equal(1, (await ToolRun.ToEndAsync(cluster.Line($"{alter} retention.ms=week"))).ExitCode);
    }
}
