using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>
/// Runs the real balancer with balance.mode=auto on the active controller, gives it commands during the faults, and reports disks that
/// fill up and become free again. It then checks that the cluster comes to rest.
/// </summary>
internal sealed class BalancerOperator(ClusterHistory history) : ClusterClient(history)
{
    private const int RoundMs = 100;
    private const int RestMs = 3_000;

    // The balancer counts in seconds and minutes, and a history lasts seconds.
    private const int ClockFactor = 20;
    private const long DiskBytes = 1_000_000_000_000;
    private const long ReplicaBytes = 1_000_000_000;

    private static readonly BalanceOperation[] Commands =
    [
        BalanceOperation.MaintenanceUntilRestart, BalanceOperation.Maintenance, BalanceOperation.ResumeNode, BalanceOperation.Drain,
        BalanceOperation.Drain, BalanceOperation.BalanceOnce, BalanceOperation.Adopt,
    ];

    private (MetadataController? Controller, int Epoch, BalanceEngine Engine) _state = (null, -1, new());
    private MetadataImage _image = MetadataImage.Empty;
    private int _fullBroker = -1;
    private long _actedAtMs;

    /// <summary>What keeps the balancer from being at rest; null when it is.</summary>
    public string? Unrest => History.Timeline.NowMs - _actedAtMs < RestMs ? "the balancer keeps writing records"
        : _image.Configs.Values.SelectMany(static values => values.Keys)
            .FirstOrDefault(static name => name.Contains("throttled") || name.StartsWith("node.") || name.StartsWith("minimum."))
            is { } left ? $"the balancer has left {left}" : null;

    public async Task RunAsync()
    {
        ConfigRecord[] settings =
            [Setting("balance.mode", "auto"), Setting("balance.lost.after.ms", "8000"), Setting("balance.settle.ms", "0")];
        while (await History.Quorum.CallAsync(this, (_, _) => new Decision<string>(settings, "")) is null) await SleepAsync(RoundMs);
        while (true)
        {
            await SleepAsync(RoundMs);
            _fullBroker = !History.IsFaulty ? -1 : Random.Chance(150) ? Random.Next(2 * History.Swarm.Brokers) : _fullBroker;
            int broker = Random.Next(History.Swarm.Brokers);
            if (History.IsFaulty ? Random.Chance(250) : _image.IntentOf(broker) is not (NodeIntent.None or NodeIntent.Returning))
            {
                await CommandAsync(History.IsFaulty ? Random.Pick(Commands) : BalanceOperation.ResumeNode, broker);
            }

            await History.Quorum.CallAsync(this, DecideRound);
        }
    }

    private static ConfigRecord Setting(string name, string value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "", Name = name, Value = value };

    private Task<AlterBalanceResponse?> CommandAsync(BalanceOperation operation, int broker)
    {
        Tell($"{operation} {broker}");
        AlterBalanceRequest request = new()
        {
            Operation = (sbyte)operation,
            BrokerId = broker,
            AcceptsUnavoidable = true,
            Topics = [ClusterHistory.Topic],
        };
        return History.Quorum.CallAsync(this, (controller, _) =>
            new BalanceCommand(EngineOf(controller), BalanceView.Of(controller), new([], [], false), request)
                .Decide(Disks(controller.Image)));
    }

    private Decision<IReadOnlyList<string>> DecideRound(MetadataController controller, long nowMs)
    {
        (BalanceEngine engine, BalanceView view) = (EngineOf(controller), BalanceView.Of(controller));
        Decision<IReadOnlyList<string>> decision = engine.Decide(view, engine.Prepare(view, Disks(view.Image), [], nowMs * ClockFactor));
        _image = view.Image;
        if (decision.Records.Count > 0) _actedAtMs = nowMs;
        History.BalancerMoves += decision.Records.OfType<PartitionChangeRecord>().Count(static change => change.AddingReplicas is [_]);
        foreach (string line in decision.Response) Tell($"{line}");
        return decision;
    }

    private BalanceEngine EngineOf(MetadataController controller)
    {
        if (_state.Controller != controller || _state.Epoch != controller.Image.Epoch) _state = (controller, controller.Image.Epoch, new());
        return _state.Engine;
    }

    private DiskReports Disks(MetadataImage image) => new(
        from id in image.Brokers.Keys.Where(image.IsAlive)
        let held = History.Partitions.Where(name => HasReplica(image, name, id)).ToArray()
        select new ReportDisksRequest
        {
            BrokerId = id,
            TotalBytes = DiskBytes,
            UsableBytes = (id == _fullBroker ? DiskBytes / 10 : DiskBytes) - (held.Length * ReplicaBytes),
            Replicas = Array.ConvertAll(held, static name =>
                new ReportDisksRequest.ReplicaData { Topic = name.Topic, PartitionIndex = name.Partition, SizeBytes = ReplicaBytes }),
        });

    private static bool HasReplica(MetadataImage image, TopicPartition name, int id) =>
        image.Topic(name.Topic)?.Partition(name.Partition)?.Replicas.Contains(id) == true;
}
