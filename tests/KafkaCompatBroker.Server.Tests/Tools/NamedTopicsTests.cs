using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The law: a legal topic name means only that topic, and a pattern never means one of the cluster's own.</summary>
public sealed class NamedTopicsTests : IAsyncLifetime
{
    private CopiedCluster _cluster = null!;

    private string[] Topics => [.. _cluster.Node.Server.Metadata.Image.TopicsById.Values.Select(static topic => topic.Name).Order()];

    public async Task InitializeAsync() => _cluster = await CopiedCluster.StartAsync("kafkastore.topic=all.schemas");

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public void A_list_of_legal_names_means_exactly_those_topics_also_beside_an_expression()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            string[] all = [.. Enumerable.Range(0, 20).Select(_ => $"t{new string(random.GetItems<char>("a._-", 2))}").Distinct()];
            string[] named = all[..random.Next(1, 4)];
            string text = string.Join(',', random.Next(2) == 0 ? named : named.Append("x{1,2}.*"));
            CopyFilter filter = new(new Dictionary<string, string> { ["topics.exclude"] = text });

            Assert.Equal((seed, string.Join(' ', named)), (seed, string.Join(' ', all.Where(new TopicPattern(text).Matches))));
            Assert.Equal((seed, string.Join(' ', named)), (seed, string.Join(' ', all.Where(name => !filter.HasTopic(name)))));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_period_in_a_name_changes_and_deletes_no_other_topic(bool isOwnCommand)
    {
        foreach (string name in (string[])["audit.events", "audit-events"]) await _cluster.Node.CreateTopicAsync(name);

        // Only the script of Apache Kafka still lists the other one.
        Assert.Equal(isOwnCommand ? 1 : 2, (await RunAsync("topics --list --topic audit.events")).Succeeded().Lines.Count);
        Assert.Equal(isOwnCommand ? 1 : 2, (await RunAsync("get-offsets --topic audit.events")).Succeeded().Lines.Count);
        Assert.DoesNotContain("audit-events", (await RunAsync("balance --topic audit.events --replication-factor 1")).Succeeded().Output);
        (await RunAsync("topics --alter --topic audit.events --partitions 4")).Succeeded();
        (await RunAsync("topics --delete --topic audit.events")).Succeeded();
        await UntilAsync(() => !Topics.Contains("audit.events"));
        (await RunAsync("topics --delete --topic audit.events --if-exists")).Succeeded();

        Assert.Contains("exact name if you mean audit-events.", (await RunAsync("topics --delete --topic audit.events")).Output);
        Assert.Single(_cluster.Node.Server.Metadata.Image.Topic("audit-events")!.Partitions);

        Task<CommandResult> RunAsync(string line) =>
            isOwnCommand ? ToolRun.AsOwnCommandAsync(_cluster.Line(line)) : ToolRun.ToEndAsync(_cluster.Line(line));
    }

    [Fact]
    public async Task A_mistyped_name_in_a_list_fails_the_command_before_it_changes_anything()
    {
        foreach (string name in (string[])["orders", "a-eu", "kafka"]) await _cluster.Node.CreateTopicAsync(name);
        string[] commands = ["topics --alter --partitions 2 --topic", "balance --replication-factor 1 --topic", "topics --delete --topic"];

        foreach (string list in (string[])["orders,paymnets", "ord.*,paymnets"])
        {
            foreach (string command in commands.Append("balance --adopt"))
            {
                CommandResult refused = await ToolRun.AsOwnCommandAsync(_cluster.Line($"{command} {list}"));
                Assert.Equal((command, 1), (command, refused.ExitCode));
                Assert.Contains("describe them: paymnets. Nothing was changed", refused.Output + refused.Errors);
            }
        }

        Assert.Single(_cluster.Node.Server.Metadata.Image.Topic("orders")!.Partitions);
        foreach (string command in commands) await SucceedsAsync($"{command} orders,paymnets --if-exists");
        await SucceedsAsync("topics --delete --topic (a,b,c)-eu,none.*");
        (await ToolRun.ToEndAsync(_cluster.Line("topics --delete --topic kafka,paymnets"))).Succeeded();
        await UntilAsync(() => !Topics.Intersect(["orders", "a-eu", "kafka"]).Any());

        async Task SucceedsAsync(string line) => (await ToolRun.AsOwnCommandAsync(_cluster.Line(line))).Succeeded();
    }

    [Fact]
    public async Task Only_its_exact_name_deletes_a_topic_of_the_cluster_itself()
    {
        string[] own = [.. OwnTopics.OfBrokers.Except([TopicName.ClusterMetadata]).Append("all.schemas").Order()];
        foreach (string name in own.Concat(["orders", "_schemas"])) await _cluster.Node.CreateTopicAsync(name);

        CommandResult refused = await ToolRun.AsOwnCommandAsync(_cluster.Line("topics --delete --topic __consumer.*"));
        Assert.Equal((1, true), (refused.ExitCode, refused.Output.Contains("if you mean __consumer_offsets.", StringComparison.Ordinal)));
        Assert.EndsWith(": _schemas, orders\n", (await _cluster.RunAsync("balance --topic .* --replication-factor 1")).Output);
        Assert.DoesNotContain("all.schemas", (await _cluster.RunAsync("apply --export")).Output);
        (await ToolRun.AsOwnCommandAsync(_cluster.Line("topics --delete --topic .*"))).Succeeded();
        await UntilAsync(() => Topics.SequenceEqual(own));

        (await ToolRun.AsOwnCommandAsync(_cluster.Line("topics --delete --topic other.*,all.schemas"))).Succeeded();
        await UntilAsync(() => Topics.SequenceEqual(own.Except(["all.schemas"])));
    }
}
