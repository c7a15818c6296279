using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Balancing.Tests;

/// <summary>The real controller and balancer on a clock that the test moves. Replicas catch up when the test says so.</summary>
internal sealed class BalancedCluster
{
    public const long PartitionBytes = 100_000_000;

    private long _nowMs;

    public BalancedCluster(int brokers, params (string Name, string Value)[] properties)
    {
        Fixture = new ControllerFixture(0, FeatureCatalog.HighestMetadataVersion, properties);
        for (int id = 1; id <= brokers; id++) Fixture.Start(id);
    }

    public ControllerFixture Fixture { get; }

    /// <summary>A test replaces it to simulate a new active controller.</summary>
    public BalanceEngine Engine { get; set; } = new();

    public QuorumState Quorum { get; set; } = new([100], [100], IsDynamic: false);

    public long DiskBytes { get; set; } = 1_000 * PartitionBytes;

    public MetadataImage Image => Fixture.Image;

    public IEnumerable<PartitionImage> Partitions => Image.TopicsByName.Values.SelectMany(static topic => topic.Partitions);

    public DescribeBalanceResponse Status => BalanceReport.Describe(Engine, BalanceView.Of(Fixture.Controller), Disks(), Quorum);

    /// <summary>The names of all throttle properties that are set.</summary>
    public IEnumerable<string> Throttles =>
        Image.Configs.Values.SelectMany(static values => values.Keys).Where(static name => name.Contains("throttled"));

    public int ReplicasOn(int id) => Partitions.Count(partition => partition.Replicas.Contains(id));

    public AlterBalanceResponse Command(BalanceOperation operation, int id = -1, string? topic = null, short factor = 0) => Fixture.Run(
        new BalanceCommand(
            Engine, BalanceView.Of(Fixture.Controller), Quorum,
            new() { Operation = (sbyte)operation, BrokerId = id, Topics = topic is null ? [] : [topic], ReplicationFactor = factor })
                .Decide(Disks()));

    public void Reassign(string topic, int index, int[]? replicas) => Assert.Equal(ErrorCode.None, Fixture.Run(
        Fixture.Controller.AlterPartitionReassignments(
            new() { Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = index, Replicas = replicas }] }] }))
        .Responses[0].Partitions[0].ErrorCode);

    public void Round(long afterMs = 1_000)
    {
        BalanceView view = BalanceView.Of(Fixture.Controller);
        Fixture.Run(Engine.Decide(view, Engine.Prepare(view, Disks(), Quorum.Voters, _nowMs += afterMs)));
    }

    /// <summary>Runs rounds, and lets every replica on a live broker catch up after each.</summary>
    public void Run(int seconds, Action? afterRound = null)
    {
        for (int second = 0; second < seconds; second++)
        {
            Round();
            afterRound?.Invoke();
            foreach (TopicImage topic in Image.TopicsByName.Values)
            {
                for (int index = 0; index < topic.Partitions.Length; index++) CatchUp(topic, index);
            }
        }
    }

    private void CatchUp(TopicImage topic, int index)
    {
        PartitionImage partition = topic.Partitions[index];
        int[] isr = [.. partition.Replicas.Where(Image.IsActive)];
        if (partition.Leader < 0 || isr.Length == partition.Isr.Length) return;
        AlterPartitionRequest.PartitionData proposal = new()
        {
            PartitionIndex = index,
            LeaderEpoch = partition.LeaderEpoch,
            PartitionEpoch = partition.PartitionEpoch,
            NewIsr = isr,
        };
        Fixture.Run(Fixture.Controller.AlterPartition(new()
        {
            BrokerId = partition.Leader,
            BrokerEpoch = Image.Brokers[partition.Leader].Epoch,
            Topics = [new() { TopicId = topic.Id, Partitions = [proposal] }],
        }));
    }

    private DiskReports Disks() => new(
        from id in Image.Brokers.Keys.Where(Image.IsAlive)
        let replicas = Image.TopicsByName.Values.SelectMany(topic => topic.Partitions.Index().Where(entry => entry.Item.Isr.Contains(id))
            .Select(entry =>
                new ReportDisksRequest.ReplicaData { Topic = topic.Name, PartitionIndex = entry.Index, SizeBytes = PartitionBytes }))
            .ToArray()
        select new ReportDisksRequest
        {
            BrokerId = id,
            TotalBytes = DiskBytes,
            UsableBytes = DiskBytes - (replicas.Length * PartitionBytes),
            Replicas = replicas,
        });
}
