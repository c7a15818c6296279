using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>Clusters that share a store, and brokers of one cluster that do not.</summary>
public sealed class SharedStoreTests : IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("prod-eu-", "prod-")]
    [InlineData("prod-", "prod-tie")]
    [InlineData("prod-", "prod-")]
    public async Task The_search_for_garbage_leaves_the_objects_of_another_cluster(string otherPrefix, string ownPrefix)
    {
        await using TestBroker other = await TestBroker.StartAsync(Properties(otherPrefix));
        await new TestPartition(other).FillAsync();
        await using TestBroker own = await TestBroker.StartAsync(
            Properties(ownPrefix, ("tier.garbage", "delete"), ("tier.garbage.interval.ms", "50")), _log, clusterId: "own-cluster");
        await new TestPartition(own, "own").FillAsync();

        // Real garbage appears last, so the search has seen the other cluster's objects as often.
        string orphan = Plant(ownPrefix);
        if (otherPrefix == ownPrefix) await _log.FindAsync("another cluster uses the same prefix");
        else await UntilAsync(() => !Directory.Exists(orphan));

        await new TestPartition(other).AssertRecordsAsync(0, 13);
    }

    [Fact]
    public async Task A_follower_keeps_the_local_segments_whose_copies_are_not_in_its_store()
    {
        using TestStore unshared = new();
        await using TestCluster cluster = await TestCluster.StartAsync(1, _store.Properties);
        await using TestBroker follower = await TestBroker.StartAsync(
            unshared.PropertiesWith(
                ("process.roles", "broker"), ("node.id", "2"), ("listeners", "PLAINTEXT://127.0.0.1:0"),
                ("controller.quorum.bootstrap.servers", $"127.0.0.1:{cluster.ControllerPort}")),
            _log, clusterId: cluster.Controller.Server.ClusterId);

        await new TestPartition(cluster.Brokers[0]).FillAsync([1, 2]);

        await _log.FindAsync("has neither this cluster's marker nor its segments");
        Assert.Equal(0, (await new TestPartition(follower).ListAsync(EarliestLocal, replicaId: -2)).Offset);
        Assert.Equal(-1, (await new TestPartition(follower).ListAsync(LatestTiered, replicaId: -2)).Offset);
    }

    private Dictionary<string, string> Properties(string prefix, params (string Name, string Value)[] overrides) => _store.PropertiesWith(
    [
        ("remote.log.storage.manager.class.name", "directory"), ("rsm.config.storage.root", _store.Path),
        ("rsm.config.key.prefix", prefix), .. overrides,
    ]);

    // A copy of the objects of the topic "own" under another topic id.
    private string Plant(string prefix)
    {
        string planted = Directory.CreateDirectory(Path.Combine(_store.Path, ".planted", "0")).FullName;
        foreach (string file in Directory.GetFiles(Path.Combine(Directory.GetDirectories(_store.Path, prefix + "own-*").Single(), "0")))
        {
            File.Copy(file, Path.Combine(planted, Path.GetFileName(file)));
        }

        string orphan = Path.Combine(_store.Path, $"{prefix}own-{new string('B', 21)}A");
        Directory.Move(Path.GetDirectoryName(planted)!, orphan);
        return orphan;
    }
}
