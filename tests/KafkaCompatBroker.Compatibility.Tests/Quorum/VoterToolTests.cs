using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Quorum;

/// <summary>Voters are added and removed with Apache Kafka's tools (KIP-853, KIP-996), and automatically.</summary>
public sealed class VoterToolTests
{
    [ToolSessionFact]
    public async Task Voters_are_added_and_removed_and_replace_themselves_after_the_loss_of_their_disk()
    {
        NodePlan voter = NodeCluster.Ours() with { HasDynamicQuorum = true };
        await using var cluster = await NodeCluster.StartAsync(voter, voter, voter);
        await using var tools = ToolSession.Start(cluster);
        await cluster.FormatLateNodeAsync(4);
        await cluster.StartAsync(4);
        Assert.Contains("Observer", (await ReplicaAsync(cluster, tools, 4)).Single(), StringComparison.Ordinal);
        string[] add = ["--command-config", cluster.PropertiesFile(4), "--bootstrap-controller", cluster.Controller(), "add-controller"];
        Assert.Contains(
            "Added controller 4 with directory id", (await tools.RunAsync("kafka-metadata-quorum", add)).Output, StringComparison.Ordinal);
        Assert.Contains("DuplicateVoterException", await tools.FailAsync("kafka-metadata-quorum", add), StringComparison.Ordinal);

        var first = await LeaderAsync(cluster, tools);
        Assert.Contains(
            "VoterNotFoundException",
            await tools.FailAsync("kafka-metadata-quorum", Remove(cluster, first, NodeCluster.DirectoryId(9))),
            StringComparison.Ordinal);
        await tools.RunAsync("kafka-metadata-quorum", Remove(cluster, first, NodeCluster.DirectoryId(first)));
        var second = await UntilAsync(() => LeaderAsync(cluster, tools), next => next != first);
        await UntilAsync(async () =>
            await ReplicaAsync(cluster, tools, first) is [var only] && only.Contains("Observer", StringComparison.Ordinal));
        await tools.RunAsync(
            "kafka-topics", "--bootstrap-server", cluster.Bootstrap(first), "--create", "--topic", "after-removal", "--replica-assignment",
            "4");

        // An emptied directory is refused until it is formatted; then it is another replica, which takes the place of the lost one.
        await cluster.StopAsync(4);
        var lost = await DirectoryIdAsync(cluster, 4);
        Directory.Delete(cluster.DataDirectory(4), recursive: true);
        var refused = await CommandResult.RunAsync(NodeCluster.Script("kafka-server-start.sh"), [cluster.PropertiesFile(4)]);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("is not formatted", refused.Errors, StringComparison.Ordinal);
        await cluster.FormatLateNodeAsync(4, "controller.quorum.auto.join.enable=true");
        await cluster.StartAsync(4);
        await UntilAsync(async () =>
            (await ReplicaAsync(cluster, tools, 4))
            .Any(line => !line.Contains(lost, StringComparison.Ordinal) && !line.Contains("Observer", StringComparison.Ordinal)));

        await tools.RunAsync("kafka-cluster", "unregister", "--bootstrap-server", cluster.Bootstrap(second), "--id", "4");
        Assert.DoesNotMatch(
            @"\n4\s",
            (await tools.RunAsync(
                "kafka-cluster", "list-endpoints", "--bootstrap-server", cluster.Bootstrap(second), "--include-fenced-brokers")).Output);
    }

    [ToolSessionFact]
    public async Task A_cluster_of_an_older_release_is_upgraded_to_recorded_voters()
    {
        NodePlan voter = NodeCluster.Ours() with { FormatOptions = ["--release-version", "4.0"] };
        await using var cluster = await NodeCluster.StartAsync(voter, voter, voter);
        await using var tools = ToolSession.Start(cluster);
        string[] features = ["--bootstrap-server", cluster.Bootstrap(2)];
        Assert.Matches(
            @"kraft\.version\s.*FinalizedVersionLevel: 0\s", (await tools.RunAsync("kafka-features", [.. features, "describe"])).Output);
        Assert.Contains(
            "UnsupportedVersionException",
            await tools.FailAsync("kafka-metadata-quorum", Remove(cluster, 1, NodeCluster.DirectoryId(1))), StringComparison.Ordinal);
        await UntilAsync(async () =>
            (await tools.TryAsync("kafka-features", [.. features, "upgrade", "--feature", "kraft.version=1"])).ExitCode == 0);
        await UntilPassesAsync(async () => Assert.Matches(
            @"kraft\.version\s.*FinalizedVersionLevel: 1\s", (await tools.RunAsync("kafka-features", [.. features, "describe"])).Output));

        await tools.RunAsync("kafka-features", [.. features, "upgrade", "--feature", "metadata.version=29"]);
        await tools.RunAsync("kafka-features", [.. features, "downgrade", "--feature", "metadata.version=27"]);
        await tools.RunAsync("kafka-features", [.. features, "upgrade", "--release-version", "4.4"]);
        Assert.Matches(
            @"metadata\.version\s.*FinalizedVersionLevel: 4\.4-IV2\s",
            (await tools.RunAsync("kafka-features", [.. features, "describe"])).Output);

        var leader = await LeaderAsync(cluster, tools);
        await tools.RunAsync("kafka-metadata-quorum", Remove(cluster, leader, await DirectoryIdAsync(cluster, leader)));
        await UntilAsync(() => LeaderAsync(cluster, tools), next => next != leader);
        await cluster.StopAsync(leader);
        await cluster.StartAsync(leader);
        await UntilAsync(async () =>
            await ReplicaAsync(cluster, tools, leader) is [var only] && only.Contains("Observer", StringComparison.Ordinal));
    }

    private static string[] Remove(NodeCluster cluster, int id, string directory) =>
        ["--bootstrap-server", cluster.Bootstrap(3), "remove-controller", "--controller-id", $"{id}", "--controller-directory-id",
            directory];

    private static async Task<string> DirectoryIdAsync(NodeCluster cluster, int id) =>
        (await File.ReadAllLinesAsync(Path.Combine(cluster.DataDirectory(id), "meta.properties")))
            .Single(static line => line.StartsWith("directory.id=", StringComparison.Ordinal))[13..];

    private static async Task<int> LeaderAsync(NodeCluster cluster, ToolSession tools)
    {
        var replicas = await ReplicationAsync(cluster, tools);
        return replicas.Lines.Single(static line => line.Contains("Leader  ", StringComparison.Ordinal))[0] - '0';
    }

    // The tool fails while there is no leader.
    private static Task<CommandResult> ReplicationAsync(NodeCluster cluster, ToolSession tools) => UntilAsync(
        () => tools.TryAsync("kafka-metadata-quorum", "--bootstrap-server", cluster.Bootstrap(3), "describe", "--replication"),
        static result => result.ExitCode == 0);

    /// <summary>The lines about a node, one for each of its directories.</summary>
    private static async Task<string[]> ReplicaAsync(NodeCluster cluster, ToolSession tools, int id)
    {
        var replicas = await ReplicationAsync(cluster, tools);
        return [.. replicas.Lines.Where(line => line.StartsWith($"{id} ", StringComparison.Ordinal))];
    }
}
