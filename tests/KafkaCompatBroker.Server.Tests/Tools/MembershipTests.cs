using System.Text.Json;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The tools as members of groups, among themselves and beside another client.</summary>
[Collection(nameof(ToolCluster))]
public sealed class MembershipTests(ToolCluster cluster)
{
    private const string Heartbeat = "\nheartbeat.interval.ms=50";
    private const string Classic = "partition.assignment.strategy=org.apache.kafka.clients.consumer.";

    [Theory]
    [InlineData("group.protocol=consumer", "uniform")]
    [InlineData(Classic + "RangeAssignor", "range")]
    [InlineData(Classic + "RoundRobinAssignor", "roundrobin")]
    [InlineData(Classic + "StickyAssignor", "sticky")]
    [InlineData(Classic + "CooperativeStickyAssignor", "cooperative-sticky")]
    public async Task Members_divide_a_topic_take_over_and_read_each_record_once(string property, string assignor)
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2,1,2");
        using ScratchDirectory files = new();
        string line = Member(files, topic, property);
        await using ToolRun first = new(line);
        await UntilAsync(() => Owned(first) == 4, () => first.Output);
        ToolRun second = new(line);
        await using (second)
        {
            await UntilAsync(() => Owned(first) == 2 && Owned(second) == 2, () => first.Output + second.Output);
            await cluster.UntilShownAsync($"consumer-groups --describe --state --group {topic}", $" {assignor} ");
            await cluster.RunAsync($"verifiable-producer --topic {topic} --max-messages 40 --repeating-keys 40 --value-prefix 1");
            await UntilAsync(() => Values(first).Count + Values(second).Count >= 40);
        }

        await UntilAsync(() => Owned(first) == 4, () => first.Output);
        await cluster.RunAsync($"verifiable-producer --topic {topic} --max-messages 40 --repeating-keys 40 --value-prefix 2");
        await UntilAsync(() => Values(first).Union(Values(second)).Count() == 80);
        Assert.NotEmpty(Values(second));
        Assert.Equal(80, Values(first).Count + Values(second).Count);
    }

    [Fact]
    public async Task A_tool_that_leads_the_group_assigns_partitions_to_librdkafka()
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2,1,2");
        using ScratchDirectory files = new();
        await using ToolRun tool = new(Member(files, topic, Classic + "CooperativeStickyAssignor"));
        await UntilAsync(() => Owned(tool) == 4, () => tool.Output);
        using IConsumer<Ignore, Ignore> other = new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig
        {
            BootstrapServers = cluster.Servers,
            GroupId = topic,
            HeartbeatIntervalMs = 100,
            PartitionAssignmentStrategy = PartitionAssignmentStrategy.CooperativeSticky,
        }).Build();
        other.Subscribe(topic);
        await UntilAsync(() => other.Consume(10) is null && other.Assignment.Count == 2);
        Assert.Equal(2, Owned(tool));
        other.Close();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_share_group_redelivers_released_records_and_not_rejected_ones()
    {
        string topic = await cluster.NewTopicAsync("a\nb\nc\n");
        string read = $"console-share-consumer --topic {topic} --group {topic} --formatter-property print.delivery=true --max-messages";
        string rewind = $"share-groups --reset-offsets --group {topic} --topic {topic} --to-earliest --execute";
        await cluster.UntilShownAsync(rewind, "NEW-OFFSET");
        Assert.Equal("Delivery:1\ta\n", await cluster.RunAsync($"{read} 1 --release"));
        Assert.Equal("Delivery:2\ta\n", await cluster.RunAsync($"{read} 1 --reject"));
        Assert.Equal("Delivery:3\tb\nDelivery:3\tc\n", await cluster.RunAsync($"{read} 2"));
        Assert.Matches($@"\n{topic} +{topic} +0 +\d +0\n$", await cluster.RunAsync($"share-groups --describe --group {topic}"));
        await cluster.RunAsync($"console-producer --topic {topic}", "d\ne\n");
        Assert.Contains(
            "\"offsets\":[3,4]}],\"success\":true",
            await cluster.RunAsync($"verifiable-share-consumer --topic {topic} --group-id {topic} --max-messages 2"));
        await cluster.RunAsync($"console-producer --topic {topic}", "f\ng\nh\n");
        string measure = $"share-consumer-perf-test --topic {topic} --group {topic} --num-records 3 --threads 2 --timeout 80000";
        Assert.Matches(@", 3, \d+\n$", await cluster.RunAsync(measure));
        Assert.EndsWith("was successful.\n", await cluster.RunAsync($"share-groups --delete --group {topic}"));
    }

    [Fact]
    public async Task A_renewed_record_is_returned_again_and_gets_the_next_acknowledgement_type()
    {
        string topic = await cluster.NewTopicAsync("a\nb\n");
        await cluster.UntilShownAsync($"share-groups --reset-offsets --group {topic} --topic {topic} --to-earliest --execute", "NEW-");
        string events = await cluster.RunAsync(
            $"verifiable-share-consumer --topic {topic} --group-id {topic} --max-messages 3 --ack-pattern renew,accept");
        Assert.Contains("[0,1]}],\"success\":true,\"ackTypeCounts\":{\"RENEW\":1,\"ACCEPT\":1}", events);
        Assert.Contains("[0]}],\"success\":true,\"ackTypeCounts\":{\"ACCEPT\":1}", events);
    }

    private static IEnumerable<JsonElement> Events(ToolRun run, string name) => run.Output.Split('\n').SkipLast(1)
        .Select(line => JsonElement.Parse(line))
        .Where(element => element.GetProperty("name").GetString()!.StartsWith(name, StringComparison.Ordinal));

    private static int Owned(ToolRun run) => Events(run, "partitions_")
        .Sum(element => element.GetProperty("partitions")
        .GetArrayLength() * (element.GetProperty("name").ValueEquals("partitions_assigned") ? 1 : -1));

    private static List<string> Values(ToolRun run) =>
        [.. Events(run, "record_data").Select(element => element.GetProperty("value").GetString()!)];

    private string Member(ScratchDirectory files, string topic, string property) => cluster.Line(
        $"verifiable-consumer --topic {topic} --group-id {topic} --verbose "
        + $"--command-config {files.Write("consumer.properties", property + (property.StartsWith(Classic) ? Heartbeat : ""))}");
}
