namespace KafkaCompatBroker.Diagnosis.Tests;

public sealed class NodeChecksTests
{
    [Theory]
    [InlineData(11, null, "")]
    [InlineData(9, null, "fullDisk")]
    [InlineData(24, 5, "fullDisk")]
    [InlineData(24, 7, "")]
    [InlineData(60, 1, "")]
    public void A_disk_is_judged_by_its_free_space_and_its_growth(int freePercent, int? hoursLeft, string kinds) => Assert.Equal(
        kinds,
        KindsOf(new(1) { Directories = [new("/data", 100, freePercent) { TimeLeft = hoursLeft * TimeSpan.FromHours(1) }] }));

    [Theory]
    [InlineData(false, false, false, "openListener openHttp")]
    [InlineData(false, true, true, "openListener openHttp")]
    [InlineData(true, false, false, "openHttp")]
    [InlineData(true, false, true, "openListener openHttp")]
    [InlineData(true, true, true, "openHttp")]
    public void What_is_open_counts_beside_a_secured_listener(bool isLoopback, bool isController, bool isSecuredOnLoopback, string kinds)
    {
        NodeFacts open = new(1) { Listeners = [new("OPEN://", isLoopback, isController, false)], OpenHttpPorts = ["the metrics"] };

        Assert.Equal("", KindsOf(open));
        Assert.Equal(kinds, KindsOf(open with { Listeners = [.. open.Listeners, new("SAFE://", isSecuredOnLoopback, false, true)] }));
    }

    [Fact]
    public void The_findings_of_nodes_are_joined_with_the_critical_ones_first()
    {
        NodeFacts first = new(2) { Damage = [.. Enumerable.Range(0, 30).Select(static at => new DamageFacts(new("a", at), 5, 9, false))] };
        NodeFacts second = new(1) { Damage = [new(new("b", 0), 1, 1, IsLost: false)], ExpiredCertificates = ["old"] };

        Finding[] found = Finding.Merge([.. NodeChecks.FindAll(first), .. NodeChecks.FindAll(second)]);

        Assert.Equal(["expiredCertificate", "damage"], found.Select(static finding => finding.Kind));
        Assert.Equal([1, 2], found[1].Nodes);
        Assert.Equal(["a", "b"], found[1].Topics);
        Assert.Equal(("node 2: a-0, offsets 5 to 9", "and more"), (found[1].Details[0], found[1].Details[19]));
    }

    [Fact]
    public void A_future_timestamp_is_named_with_the_offset_that_removes_it() => Assert.Equal(
        ["node 1: a-0, timestamp 99 below offset 7"],
        Assert.Single(NodeChecks.FindAll(new(1) { FutureTimestamps = [(new("a", 0), 99, 7)] })).Details);

    [Fact]
    public void Held_tombstones_are_named_only_while_a_replica_is_absent()
    {
        Finding found = Assert.Single(NodeChecks.FindAll(new(1) { HeldTombstones = [(new("a", 0), 5, [2, 3]), (new("b", 0), 7, [])] }));

        Assert.Equal(["node 1: a-0, 5 batches for broker 2 and 3"], found.Details);
    }

    [Fact]
    public void Stray_logs_are_named_with_their_sizes_and_the_command()
    {
        Finding found = Assert.Single(NodeChecks.FindAll(new(1) { Strays = [new("/data/a-0.1-stray", 5), new("/data/b-0.2-stray", 70)] }));

        Assert.Equal(("strayLog", "kafka-broker restore --stray"), (found.Kind, found.Command));
        Assert.Equal(["node 1: /data/b-0.2-stray, 70 bytes", "node 1: /data/a-0.1-stray, 5 bytes"], found.Details);
    }

    [Fact]
    public void The_factor_of_an_internal_topic_matters_until_the_topic_exists()
    {
        Assert.Empty(SingleDefaults.Find(1, static _ => "1", static _ => false));
        Assert.Equal(4, SingleDefaults.Find(3, static _ => "1", static _ => false).Length);
        Assert.Equal(["default.replication.factor"], SingleDefaults.Find(3, static _ => "1", static _ => true));
    }

    private static string KindsOf(NodeFacts node) =>
        string.Join(' ', Finding.Merge(NodeChecks.FindAll(node)).Select(static finding => finding.Kind));
}
