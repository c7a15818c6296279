using KafkaCompatBroker.Client;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>A single node starts with an empty log, and its remote log metadata lists no segment of that log.</summary>
public sealed class LostDiskTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private TestPartition _partition = null!;

    private string Root => Path.Combine(_store.Path, "root");

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Root);
        _partition = new TestPartition(await TestBroker.StartAsync(
            _store.PropertiesWith(("remote.log.storage.manager.class.name", "directory"), ("rsm.config.storage.root", Root)), _log));
    }

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_log_waits_for_the_store_continues_after_its_objects_and_is_whole_after_a_rebuild()
    {
        await _partition.FillAsync();
        await _partition.Broker.Server.StopAsync();
        Dictionary<string, byte[]> objects = Directory.GetFiles(Root, "*", SearchOption.AllDirectories)
            .ToDictionary(static path => path, File.ReadAllBytes);
        DirectoryInfo data = new(Path.Combine(_partition.Broker.Directory, "data"));
        foreach (DirectoryInfo lost in data.GetDirectories("tiered-0").Concat(data.GetDirectories($"{RemoteLogRecords.Topic}-*")))
        {
            lost.Delete(recursive: true);
        }

        Directory.Move(Root, Root + ".unmounted");
        await _partition.Broker.RunAsync();
        await _log.FindAsync("offline until the store can be searched");
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await _partition.ListAsync(OffsetListing.Latest)).ErrorCode);
        Directory.Move(Root + ".unmounted", Root);

        await _partition.ProduceAsync(12, 17);
        await _partition.UntilOffsetAsync(TestPartition.EarliestLocal, 16);
        Assert.StartsWith("Warning", await _log.FindAsync("continues at offset 12"), StringComparison.Ordinal);
        Assert.StartsWith("Warning", await _log.FindAsync("kafka-broker tier rebuild"), StringComparison.Ordinal);
        using AivenLayout store = new(new DirectoryStore(Root, createsRoot: false), prefix: "", chunkBytes: 1);
        Assert.Contains("2 added, 2 already listed", _partition.Rebuild(store));
        await _partition.AssertRecordsAsync(0, 17);
        Assert.All(objects, stored => Assert.Equal(stored.Value, File.ReadAllBytes(stored.Key)));
    }

    [Fact]
    public async Task A_local_segment_that_is_lost_before_it_was_copied_comes_back_from_another_replica()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, _store.PropertiesWith());
        TestPartition first = new(cluster.Brokers[0]);
        await first.CreateAsync([1, 2]);
        await first.ProduceAsync(0, 6);
        await first.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        await first.AlterAsync(("remote.log.copy.disable", "true"), ("local.retention.bytes", "-2"));
        await first.ProduceAsync(6, 13);
        await first.Broker.Server.StopAsync();
        string oldest = Path.Combine(first.Broker.Directory, "data", "tiered-0", $"{4:d20}.log");
        byte[] lost = await File.ReadAllBytesAsync(oldest);
        File.Delete(oldest);

        await first.Broker.RunAsync();

        await Eventually.UntilAsync(() => File.Exists(oldest) && new FileInfo(oldest).Length == lost.Length);
        Assert.Equal(lost, Storage.Files.SharedFile.ReadAllBytes(oldest));
    }

    // With a second directory, the broker's report of its choice raises the partition epoch without an election.
    [Theory]
    [InlineData("{directory}/data")]
    [InlineData("{directory}/data,{directory}/second")]
    public async Task A_new_partition_takes_writes_while_the_store_is_down(string directories)
    {
        await using TestBroker broker = await TestBroker.StartAsync(_store.PropertiesWith(
            ("remote.log.storage.manager.class.name", "directory"), ("rsm.config.storage.root", Root), ("log.dirs", directories)));
        TestPartition first = new(broker);
        Directory.Move(Root, Root + ".unmounted");

        await first.CreateAsync();
        await first.CallAsync(
            new CreatePartitionsRequest { TimeoutMs = 60_000, Topics = [new() { Name = first.Topic, Count = 2, Assignments = null }] }, 3);

        await UntilAsync(() => Placements().All(static placement => placement.Directories[0] != Uuid.UnassignedDirectory));
        Assert.All(Placements(), static placement => Assert.InRange(placement.LeaderEpoch, ClockEpochs.Lowest, int.MaxValue));
        await first.ProduceAsync(0, 1);
        await (first with { Index = 1 }).ProduceAsync(0, 1);

        PartitionImage[] Placements() => [.. broker.Server.Metadata.Image.Topic(first.Topic)!.Partitions];
    }

    [Fact]
    public async Task A_log_that_has_always_been_empty_does_not_wait_for_the_store()
    {
        await _partition.CreateAsync();
        await _partition.UntilOffsetAsync(OffsetListing.Latest, 0);
        Directory.Move(Root, Root + ".unmounted");

        await _partition.Broker.RestartAsync();

        await _partition.ProduceAsync(0, 1);
        await _log.FindAsync("tiered-0 is empty and starts at offset 0");
    }
}
