using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>The timestamps of all records here are years old.</summary>
public sealed class AcceptanceTimeTests : IDisposable
{
    private const long DayMs = 86_400_000;

    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("broker")]
    [InlineData("directory")]
    public async Task A_replica_that_has_moved_keeps_the_time_at_which_its_records_were_accepted(string target)
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(2, _store.PropertiesWith(("log.dirs", "{directory}/data,{directory}/other")));
        TestBroker source = cluster.Brokers[0], moved = cluster.Brokers[target == "broker" ? 1 : 0];
        foreach ((string topic, int days) in (ValueTuple<string, int>[])[("recent", 6), ("old", 8)])
        {
            await cluster.CreateTopicAsync(topic, [[1]]);
            TestPartition partition = new(source, topic);
            await partition.ProduceAsync(Batches.Of("a"));
            string directory = Assert.Single(Directory.GetDirectories(source.Directory, $"{topic}-0", SearchOption.AllDirectories));
            File.SetLastWriteTimeUtc(Assert.Single(Directory.GetFiles(directory, "*.log")), DateTime.UtcNow.AddDays(-days));

            await (target == "broker" ? MoveToBrokerAsync(partition) : MoveToOtherDirectoryAsync(partition, directory));
            await UntilAsync(() => !Directory.Exists(directory));
        }

        await moved.RestartAsync();
        await new TestPartition(moved).AlterBrokersAsync(("log.retention.ms", $"{30 * DayMs}"));

        await UntilRetentionHasRunAsync(moved);
        await new TestPartition(moved, "old").UntilOffsetAsync(OffsetListing.Earliest, 1);
        await new TestPartition(moved, "recent").UntilOffsetAsync(OffsetListing.Earliest, 0);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Tiering_keeps_late_records_and_frees_their_disk()
    {
        await using TestBroker broker = await TestBroker.StartAsync(_store.Properties);
        TestPartition late = new(broker);
        await late.CreateAsync(replicas: null, ("retention.ms", $"{14 * DayMs}"));
        await late.ProduceAsync(Batches.Of("a"));

        await late.UntilOffsetAsync(TestPartition.EarliestLocal, 1);
        await UntilRetentionHasRunAsync(broker, ("remote.storage.enable", "true"));

        Assert.Equal(0, (await late.ListAsync(OffsetListing.Earliest)).Offset);
        await late.AlterAsync(("retention.ms", "1"));
        await late.UntilOffsetAsync(OffsetListing.Earliest, 1);
    }

    [Fact]
    public async Task An_upload_does_not_begin_the_retention_anew()
    {
        await using TestBroker broker = await TestBroker.StartAsync(_store.Properties);
        TestPartition quiet = new(broker);
        await quiet.CreateAsync(replicas: null, ("retention.ms", "-1"), ("local.retention.ms", "-1"));
        await quiet.ProduceAsync(Batches.Of("a"));
        string directory = Assert.Single(Directory.GetDirectories(broker.Directory, $"{quiet.Topic}-0", SearchOption.AllDirectories));
        File.SetLastWriteTimeUtc(Assert.Single(Directory.GetFiles(directory, "*.log")), DateTime.UtcNow.AddDays(-8));
        await quiet.AlterAsync(("local.retention.ms", "1"));
        await quiet.UntilOffsetAsync(TestPartition.EarliestLocal, 1);
        await broker.RestartAsync();

        await quiet.AlterAsync(("retention.ms", $"{7 * DayMs}"));

        await quiet.UntilOffsetAsync(OffsetListing.Earliest, 1);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_node_that_starts_with_its_clock_behind_keeps_late_records_locally_and_in_the_remote_store()
    {
        await using TestBroker broker = await TestBroker.StartAsync(_store.Properties);
        TestPartition local = new(broker, "local"), remote = new(broker, "remote");
        await broker.CreateTopicAsync(local.Topic, 1, ("retention.ms", $"{7 * DayMs}"));
        await remote.CreateAsync(replicas: null, ("retention.ms", $"{7 * DayMs}"));
        foreach (TestPartition late in (TestPartition[])[local, remote]) await late.ProduceAsync(Batches.Of("a"));
        await remote.UntilOffsetAsync(TestPartition.EarliestLocal, 1);

        broker.Time = new TimeBehind();
        await broker.RestartAsync();
        await UntilRetentionHasRunAsync(broker, ("remote.storage.enable", "true"));

        await remote.UntilOffsetAsync(OffsetListing.Earliest, 0);
        await local.UntilOffsetAsync(OffsetListing.Earliest, 0);
    }

    private static async Task MoveToBrokerAsync(TestPartition partition) => await partition.CallAsync(
        new AlterPartitionReassignmentsRequest { Topics = [new() { Name = partition.Topic, Partitions = [new() { Replicas = [2] }] }] }, 0);

    private static async Task MoveToOtherDirectoryAsync(TestPartition partition, string directory)
    {
        string path = Path.Combine(partition.Broker.Directory, Directory.GetParent(directory)!.Name == "data" ? "other" : "data");
        AlterReplicaLogDirsRequest move =
            new() { Dirs = [new() { Path = path, Topics = [new() { Name = partition.Topic, Partitions = [0] }] }] };
        await partition.CallAsync(move, 2);
    }

    // The second record expires in a check that began after this call.
    private static async Task UntilRetentionHasRunAsync(TestBroker broker, params (string Name, string Value)[] configs)
    {
        TestPartition sentinel = new(broker, "sentinel");
        await broker.CreateTopicAsync(
            TestRequests.CreateTopic(sentinel.Topic, [[broker.Server.NodeId]], [("retention.ms", "1"), .. configs]));
        foreach (int count in (int[])[1, 2])
        {
            await sentinel.ProduceAsync(Batches.Of("a"));
            await sentinel.UntilOffsetAsync(OffsetListing.Earliest, count);
        }
    }

    private sealed class TimeBehind : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-5);
    }
}
