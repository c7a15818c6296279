using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The tools for applications of Kafka Streams delete what is the application's own, and nothing else.</summary>
[Collection(nameof(ToolCluster))]
public sealed class StreamsToolTests(ToolCluster cluster)
{
    [Fact]
    public async Task An_application_is_reset_but_not_by_a_dry_run()
    {
        string input = await cluster.NewTopicAsync("a\nb\n", name: "shop-input-changelog");
        await cluster.NewTopicAsync(name: "shop-counts-changelog");
        await cluster.NewTopicAsync(name: "shopping-counts-changelog");
        await cluster.RunAsync($"consumer-groups --reset-offsets --group shop --topic {input} --to-latest --execute");
        string reset = $"streams-application-reset --application-id shop --input-topics {input}";
        const string Offsets = "consumer-groups --reset-offsets --group shop --all-topics --to-current --dry-run --export";
        await cluster.RunAsync($"{reset} --dry-run");
        Assert.Equal($"{input},0,2\n\n", await cluster.RunAsync(Offsets));
        Assert.EndsWith("Deleting inferred internal topics [shop-counts-changelog]\nDone.\n", await cluster.RunAsync(reset));
        Assert.Equal($"{input},0,0\n\n", await cluster.RunAsync(Offsets));
        await UntilAsync(() => cluster.RunAsync("topics --list --topic shop.*"), left => left == $"{input}\nshopping-counts-changelog\n");
    }

    [Fact]
    public async Task A_streams_group_is_described_while_it_runs_and_reset_and_deleted_afterwards()
    {
        string input = await cluster.NewTopicAsync("a\nb\nc\n");
        string store = await cluster.NewTopicAsync(name: "words-counts-changelog");
        using ClusterClient client = cluster.Connect();
        await UntilAsync(() => StreamsMember.Heartbeat(client, "words", StreamsMember.Joining(input, store)).ActiveTasks is [_]);
        Assert.EndsWith("ACTIVE: 0:[0]; \n", await cluster.RunAsync("streams-groups --describe --group words --members"));
        Assert.Matches($@"\nwords +{input} +0 +3\n$", await cluster.RunAsync("streams-groups --describe --group words"));
        const string Delete = "streams-groups --delete --group words --delete-all-internal-topics";
        Assert.Contains("is not EMPTY", await cluster.RunAsync(Delete));
        Assert.Equal(1, (await ToolRun.ToEndAsync(cluster.Line("streams-application-reset --application-id words --force"))).ExitCode);

        StreamsMember.Heartbeat(client, "words", new() { MemberEpoch = -1 });
        GroupOffsets.Alter(client, "words", new Dictionary<TopicPartition, long> { [new(input, 0)] = 3 });
        await cluster.RunAsync("streams-groups --reset-offsets --group words --all-input-topics --shift-by -2 --execute");
        Assert.Equal(1, Assert.Single(GroupOffsets.Of(client, "words")).Value);
        Assert.EndsWith("internal topics of the streams groups ('words') was successful.\n", await cluster.RunAsync(Delete));
        await UntilAsync(() => cluster.RunAsync($"topics --list --topic {input},{store}"), left => left == $"{input}\n");
    }
}
