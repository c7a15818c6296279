using System.Globalization;
using System.Text.Json.Nodes;
using static KafkaCompatBroker.Tools.Tests.Nodes.Commands;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>What metrics and the audit log show of the balancer and of other changes to the cluster.</summary>
[Trait("Group", "Slow")]
public sealed class ObservationTests
{
    private static readonly Dictionary<string, string> Properties = new()
    {
        ["balance.disk.percent"] = "100",
        ["http.listener"] = "127.0.0.1:0",
        ["audit.log.file"] = "{directory}/audit.log",
    };

    [Fact]
    public async Task Metrics_show_planned_steps_and_maintenance()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, Properties);
        TestBroker first = quorum.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --partitions 6 --replication-factor 2");
        await RunAsync(first, "producer-perf-test --topic orders --num-records 1000 --record-size 1000 --throughput -1");
        Assert.Equal(0, await GaugeAsync(quorum, "moves_left"));

        await RunAsync(first, "balance --pause");
        await RunAsync(first, "balance --topic orders --replication-factor 3 --no-wait");
        await Eventually.UntilAsync(async () => await GaugeAsync(quorum, "moves_left") == 6);
        await Eventually.UntilAsync(async () => await GaugeAsync(quorum, "bytes_left") >= 1_000_000);
        await RunAsync(first, "balance --resume");
        await RunAsync(first, "balance --topic orders --replication-factor 3");
        await RunAsync(first, "nodes maintenance 2");

        await Eventually.UntilAsync(async () => await GaugeAsync(quorum, "moves_left") == 0);
        await Eventually.UntilAsync(async () => await GaugeAsync(quorum, "brokers_in_maintenance") == 1);
    }

    [Fact]
    public async Task Lowering_the_replication_factor_to_the_minimum_in_sync_gives_a_warning()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        TestBroker first = cluster.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --replication-factor 3 --config min.insync.replicas=2");
        await RunAsync(first, "topics --create --topic prices --replication-factor 3 --config min.insync.replicas=1");

        string output = await RunAsync(first, "balance --topic orders,prices --replication-factor 2 --no-wait");

        Assert.Contains("Going from 3 to 2 replicas of orders stops writes", output);
        Assert.DoesNotContain("replicas of prices", output);
    }

    [Fact]
    public async Task The_audit_log_tells_commands_of_users_from_decisions_of_the_balancer()
    {
        await using var quorum = await TestCluster.StartVotersAsync(4, isDynamic: true, Properties);
        TestBroker first = quorum.Brokers[0];
        await RunAsync(first, "topics --create --topic orders --replica-assignment 4:1");
        await RunAsync(first, "topics --create --topic prices --replica-assignment 1:2");
        string plan = Path.Combine(first.Directory, "plan.json");
        await File.WriteAllTextAsync(plan, """{"partitions":[{"topic":"prices","partition":0,"replicas":[2,1]}]}""");

        await RunAsync(first, $"reassign-partitions --execute --reassignment-json-file {plan}");
        await RunAsync(first, "leader-election --election-type preferred --topic prices --partition 0");
        await RunAsync(first, "features disable --feature streams.version");
        await RunAsync(first, "configs --alter --broker-defaults --add-config policy.all.require=[replication.factor>=2]");
        await RunAsync(first, "balance --topic orders --replication-factor 1", exitCode: 1);
        await RunAsync(first, "nodes decommission 4");

        string[] expected =
        [
            "User:ANONYMOUS reassign topic:prices success", "User:ANONYMOUS elect-leader topic:prices success",
            "User:ANONYMOUS update-feature feature:streams.version success",
            "User:ANONYMOUS AlterBalance balancer:replication-factor policy-violation", "User:ANONYMOUS balance balancer:node.4 success",
            " reassign topic:orders success", " remove-voter controller:4 success",
        ];
        await Eventually.UntilAsync(() => Task.FromResult(string.Join('\n', expected.Except(quorum.Brokers.SelectMany(AuditLines)))),
            static missing => missing.Length == 0);
    }

    private static IEnumerable<string> AuditLines(TestBroker node)
    {
        using StreamReader reader =
            new(File.Open(Path.Combine(node.Directory, "audit.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd().Split('\n').SkipLast(1).Select(static text => JsonNode.Parse(text)!)
            .Select(static line => $"{line["principal"]} {line["action"]} {line["resource"]} {line["outcome"]}");
    }

    // Only the active controller has the progress, and any node may be that.
    private static async Task<double> GaugeAsync(TestCluster quorum, string name)
    {
        using HttpClient http = new();
        var pages = await Task.WhenAll(quorum.Brokers.Select(node => http.GetStringAsync($"http://{node.Server.HttpEndpoint}/metrics")));
        return pages.SelectMany(static page => page.Split('\n'))
            .Where(line => line.StartsWith($"kafka_balancer_{name}", StringComparison.Ordinal))
            .Max(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }
}
