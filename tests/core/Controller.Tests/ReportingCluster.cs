using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>Three brokers that send ReportReplicas, and a topic "t" with one partition.</summary>
internal sealed class ReportingCluster
{
    private long _nowMs;

    /// <param name="replicas">The replicas of the partition.</param>
    /// <param name="hasElr">Whether the cluster keeps eligible leader replicas.</param>
    public ReportingCluster(int[] replicas, bool hasElr = true)
    {
        Fixture.Commit([new FeatureLevelRecord { Name = FeatureNames.EligibleLeaderReplicas, FeatureLevel = (short)(hasElr ? 1 : 0) }]);
        Fixture.Run(Fixture.Controller.RegisterController(
            new() { ControllerId = 1, Features = [new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level }] }));
        for (int id = 1; id <= 3; id++) Start(id);
        Fixture.Run(Fixture.Controller.CreateTopics(new() { Topics = [ControllerFixture.Manual("t", (0, replicas))] }));
    }

    public ControllerFixture Fixture { get; } = new(brokers: 0);

    public PartitionImage Partition => Fixture.Image.Topic("t")!.Partitions[0];

    private Uuid TopicId => Fixture.Image.Topic("t")!.Id;

    /// <summary>Starts a broker, by default as after an unclean shutdown.</summary>
    public void Start(int id, bool reports = true, long previousEpoch = -1)
    {
        Register(id, reports, previousEpoch);
        Fixture.Heartbeat(id);
    }

    public void Register(int id, bool reports = true, long previousEpoch = -1)
    {
        BrokerRegistrationRequest request = Fixture.Registration(id, previousEpoch: previousEpoch);
        if (reports) request.Features = [.. request.Features, new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level }];
        Assert.Equal(ErrorCode.None, Fixture.Run(Fixture.Controller.RegisterBroker(request, Fixture.Image.Offset + 1, _nowMs)).ErrorCode);
    }

    public void Fence(params int[] ids) => Array.ForEach(ids, id => Fixture.Heartbeat(id, wantFence: true));

    public void Heartbeat(params int[] ids) => Array.ForEach(ids, id => Fixture.Heartbeat(id));

    public void Wait(long ms) => _nowMs += ms;

    public void Report(int id, DirectoryCondition condition) =>
        Send(id, new() { Directories = [new() { Id = Fixture.Image.Brokers[id].LogDirs[0], Condition = (sbyte)condition }] });

    public void ReportDamage(int id) => Send(id, new() { DamagedLeaders = [new() { TopicId = TopicId }] });

    public void ReportMissedTombstones(int id) => Send(id, new() { MissedTombstones = [new() { TopicId = TopicId }] });

    public void ReportLog(int id, int lastEpoch, long end, bool isIncomplete = false, params int[] aheadOf) => Send(id, new()
    {
        LeaderlessLogs =
        [
            new()
            {
                TopicId = TopicId, LeaderEpoch = Partition.LeaderEpoch, LastRecordEpoch = lastEpoch, EndOffset = end,
                IsIncomplete = isIncomplete, AheadOf = aheadOf,
            },
        ],
    });

    /// <summary>A log whose last epoch begins at an offset, after epoch 0.</summary>
    public void ReportTail(int id, int epoch, long from, long end, long highWatermark) => Send(id, new()
    {
        LeaderlessLogs =
        [
            new()
            {
                TopicId = TopicId, LeaderEpoch = Partition.LeaderEpoch, LastRecordEpoch = epoch, EndOffset = end,
                HighWatermark = highWatermark, LastEpochs = [new(), new() { Epoch = epoch, StartOffset = from }],
            },
        ],
    });

    public void ReportEpoch(int id, int leaderEpoch, int usedEpoch) =>
        Send(id, new() { HigherEpochs = [new() { TopicId = TopicId, LeaderEpoch = leaderEpoch, UsedEpoch = usedEpoch }] });

    /// <summary>Whether the controller lets the replica leave the ISR.</summary>
    public bool Withdraw(int id) => Assign(id, Uuid.LostDirectory) == ErrorCode.None;

    public ErrorCode Assign(int id, Uuid directory) => Fixture.Run(Fixture.Controller.AssignReplicasToDirs(new()
    {
        BrokerId = id,
        BrokerEpoch = Fixture.Image.Brokers[id].Epoch,
        Directories = [new() { Id = directory, Topics = [new() { TopicId = TopicId, Partitions = [new()] }] }],
    })).Directories[0].Topics[0].Partitions[0].ErrorCode;

    public void Elect(bool isUnclean) => Fixture.Run(Fixture.Controller.ElectLeaders(
        new() { ElectionType = (sbyte)(isUnclean ? 1 : 0), TopicPartitions = [new() { Topic = "t", Partitions = [0] }] }));

    private void Send(int id, ReportReplicasRequest request)
    {
        request.BrokerId = id;
        request.BrokerEpoch = Fixture.Image.Brokers[id].Epoch;
        Assert.Equal(ErrorCode.None, Fixture.Run(Fixture.Controller.ReportReplicas(request, _nowMs)).ErrorCode);
    }
}
