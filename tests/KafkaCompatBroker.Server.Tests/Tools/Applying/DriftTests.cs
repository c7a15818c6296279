using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Applying;

/// <summary>A clean check of the whole directory means that the cluster equals the files.</summary>
public sealed class DriftTests : IAsyncLifetime
{
    private const string Owners = """
        platform: [platform.yaml]
        unmanaged: ['connect-*', shop.scratch]
        teams:
          shop.yaml: { topics: ['shop*'], groups: ['shop*'], transactional-ids: ['shop*'], users: ['shop*'] }
        """;

    private readonly ScratchDirectory _files = new();
    private CopiedCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        _cluster = new(await SecuredBroker.StartAsync());
        _files.Write("kafka-owners.yaml", Owners);
        _files.Write("platform.yaml", "{ topics: { audit: }, users: { boss: { admin: true } } }");
        _files.Write("shop.yaml", "{ topics: { shop.orders: }, users: { shop: { produce: 'shop.*', streams: shop-app } } }");
        await _cluster.RunAsync($"apply {_files.Path}");
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task Any_topic_acl_or_quota_that_is_added_by_hand_fails_the_check()
    {
        Random random = new(1);
        IReadOnlyList<string> before = await CheckAsync(exitCode: 0);
        for (int round = 0; round < 15; round++)
        {
            string name = Any("shop.x", "shop-app-x", "shop-changelog", "other", "_x", "connect") + round;
            string user = Any("shop", "boss", "intern", "shop-2");
            if (round % 3 == 0)
            {
                await _cluster.Node.CreateTopicAsync(name);
            }
            else if (round % 3 == 1)
            {
                string kind = Any("allow", "deny");
                await _cluster.RunAsync(
                    $"acls --add --{kind}-principal {Any($"User:{user}", "Group:ops")} --{kind}-host {Any("*", "10.0.0.7")} "
                    + $"--operation {Any("All", "Describe")} --{Any("topic", "group", "transactional-id")} {name} "
                    + $"--resource-pattern-type {Any("literal", "prefixed")} --force");
            }
            else
            {
                string entity = Any($"--user {name}", $"--client {name}", $"--user {user} --client {name}");
                await _cluster.RunAsync($"configs --alter {entity} --add-config producer_byte_rate=7");
            }

            await UntilAsync(async () => (await CheckAsync(exitCode: null)).Except(before).Any(line => line.Contains(name)));
            before = await CheckAsync(exitCode: 2);
        }

        T Any<T>(params T[] choices) => choices[random.Next(choices.Length)];
    }

    [Fact]
    public async Task An_administrator_and_a_team_without_a_file_are_only_reported_and_only_for_the_whole_directory()
    {
        await _cluster.Node.AllowAsync("User:intern", AclOperation.All, AclResourceType.Cluster, "kafka-cluster");
        await UntilAsync(async () => (await CheckAsync(exitCode: null)).Any(static line => line.StartsWith("Drift: No file lists this")));
        CommandResult part = await _cluster.RunAsync($"apply {_files["platform.yaml"]} {_files["shop.yaml"]} --fail-on-drift");
        int acls = _cluster.Node.Server.Metadata.Image.Acls.Count;
        File.Delete(_files["shop.yaml"]);
        _files.Write("kafka-owners.yaml", "platform: [platform.yaml]");

        IReadOnlyList<string> lines = (await _cluster.RunAsync($"apply {_files.Path} --yes")).Lines;

        Assert.Contains("Note: Only what the applied files name or own was compared.", part.Output);
        Assert.Contains("Drift: No file lists this for User:intern: Allow on Cluster kafka-cluster: All", lines);
        Assert.Contains("Drift: No file lists this for User:shop: Allow on Group shop-app: Read", lines);
        Assert.Contains("Drift: No file lists the topic shop.orders.", lines);
        Assert.Equal(("No differences.", acls), (lines[0], _cluster.Node.Server.Metadata.Image.Acls.Count));
    }

    [Fact]
    public async Task The_topics_of_Streams_of_the_cluster_and_of_the_unmanaged_list_are_no_drift()
    {
        string[] names =
        [
            "shop-app-counts-changelog", "shop-app-KSTREAM-KEY-SELECT-0000000001-repartition", "shop-app-j-subscription-response-topic",
            "shop-app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic", "connect-offsets", "shop.scratch", "_schemas",
        ];
        foreach (string name in names) await _cluster.Node.CreateTopicAsync(name);

        Assert.Equal(["No differences."], await CheckAsync(exitCode: 0));
        await _cluster.RunAsync($"apply {_files["shop.yaml"]} --fail-on-drift");
        await _cluster.Node.CreateTopicAsync("shop-app-dump");
        await _cluster.Node.CreateTopicAsync("shop-other-counts-changelog");
        Assert.Equal(2, (await CheckAsync(exitCode: 2)).Count(static line => line.StartsWith("Drift: shop.yaml owns the topic")));
    }

    [Fact]
    public async Task Values_for_another_cluster_are_refused_and_an_unused_name_is_reported()
    {
        using ScratchDirectory values = new();
        _files.Write("platform.yaml", "topics: { audit:, t: { properties: { retention.ms: '${MS:-1}' } } }");
        string id = _cluster.Node.Server.ClusterId;

        await _cluster.FailsAsync($"apply {_files.Path} --values {values.Write("a", "cluster.id=staging")}", $"this one's ID is {id}");
        await _cluster.FailsAsync($"apply {_files.Path} --values {values.Write("a", "export KAFKA_CLUSTER_ID=")}", "another cluster");
        Assert.Null(_cluster.Node.Server.Metadata.Image.Topic("t"));
        string own = values.Write("a", $"cluster.id={id}\nexport MS=30\nSM=40");
        IReadOnlyList<string> lines = (await _cluster.RunAsync($"apply {_files.Path} --values {own}")).Lines;

        Assert.Equal("+ topic t: retention.ms=30", lines[0]);
        Assert.Equal(["Note: No file uses the variable SM."], lines.Where(static line => line.StartsWith("Note")));
        Assert.Contains("has no values", (await _cluster.RunAsync($"apply {_files.Path} --values {values.Write("a", "")} --yes")).Output);
    }

    private async Task<IReadOnlyList<string>> CheckAsync(int? exitCode)
    {
        CommandResult result = await ToolRun.ToEndAsync(_cluster.Line($"apply {_files.Path} --dry-run --fail-on-drift"));
        Assert.True(result.ExitCode == (exitCode ?? result.ExitCode) && result.Output != "", $"{result}");
        return result.Lines;
    }
}
