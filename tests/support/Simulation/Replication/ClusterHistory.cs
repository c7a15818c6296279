using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Clients;
using KafkaCompatBroker.Simulation.Replication.Mirrored;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Simulation.Replication.Tiered;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>The history of one cluster: it starts, serves clients during faults, is healed, and must converge.</summary>
internal sealed class ClusterHistory
{
    public const string Topic = "data";

    private const int ProgressTimeoutMs = 20_000;

    private readonly List<ClusterClient> _clients = [];
    private readonly List<SourceLog> _sources = [];
    private readonly Administrator _director;
    private long _lastNumber;

    public ClusterHistory(ulong seed, bool isTiered = false, bool hasBalancer = false, bool isMirrored = false, bool isRestored = false)
    {
        Random = new SimulatedRandom(seed);
        Age = new LogAge(seed);
        Swarm = ClusterSwarm.Draw(Random.Fork(), hasBalancer) with { IsOld = Age.IsOld };
        if (isMirrored) Swarm = Swarm.Mirrored();
        if (isTiered) Swarm = Swarm.Tiered(Random.Fork());
        if (isRestored) Swarm = Swarm.Restored(Random.Fork());
        else if (seed % 8 == 5 && !isTiered && !isMirrored && !hasBalancer) Swarm = Swarm.RolledBack();
        foreach (string key in isTiered ? SecondCluster.Objects : []) Objects[key] = [1];
        Network = new ClusterNetwork(this, Random.Fork());
        Quorum = new ControllerQuorum(this);
        Machines = [.. Enumerable.Range(0, Swarm.Brokers).Select(id => new BrokerMachine(this, id))];
        Replicas = new ReplicaChecks(this);
        Metadata = new MetadataChecks(this);
        Promises = new PromiseChecks(this);
        _director = new Administrator(this);
    }

    /// <summary>Whether the disks of brokers follow the rules of Windows.</summary>
    public bool IsWindows { get; init; }

    public static TopicPartition OffsetsPartition { get; } = new(TopicName.GroupMetadata, 0);

    public static TopicPartition TransactionsPartition { get; } = new(TopicName.TransactionState, 0);

    public Action<string>? Tell { get; init; }

    public SimulatedRandom Random { get; }

    public ClusterSwarm Swarm { get; }

    public LogAge Age { get; }

    public Timeline Timeline { get; } = new();

    public ClusterNetwork Network { get; }

    public ControllerQuorum Quorum { get; }

    public BrokerMachine[] Machines { get; }

    public ReplicaChecks Replicas { get; }

    public MetadataChecks Metadata { get; }

    public PromiseChecks Promises { get; }

    public PauseChecks Pauses { get; } = new();

    /// <summary>The bucket of tiered storage.</summary>
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    public StoreOutage Outage { get; set; }

    public HashSet<Situation> Reached { get; } = [];

    /// <summary>The partitions of all topics.</summary>
    public List<TopicPartition> Partitions { get; } = [];

    /// <summary>Further partitions, for which another director has checks of its own.</summary>
    public TopicPartition[] UncheckedPartitions { get; init; } = [];

    public IEnumerable<TopicPartition> AllPartitions => Partitions.Concat(UncheckedPartitions);

    /// <summary>How many replicas the balancer has begun to add.</summary>
    public int BalancerMoves { get; set; }

    public bool IsFaulty { get; set; }

    /// <summary>Nothing is written any more, and everything is replicated.</summary>
    public bool IsQuiescent { get; private set; }

    /// <summary>A number for a value or an id; no two are alike.</summary>
    public long NextNumber() => ++_lastNumber;

    public Uuid NextId() => new(7, (ulong)NextNumber());

    public void Note(Situation situation, bool isReached = true)
    {
        if (isReached) Reached.Add(situation);
    }

    /// <summary>The process of a broker that takes connections.</summary>
    public BrokerProcess? Serving(int id) => id >= 0 && Machines[id].Running is { IsServing: true } broker ? broker : null;

    public void Run(int faultyMs) => Direct(_director, () => DirectAsync(faultyMs));

    /// <summary>Runs the history until its director ends, or something goes wrong.</summary>
    public void Direct(Actor director, Func<Task> direct)
    {
        Tell?.Invoke(Swarm.ToString());
        director.Spawn(direct);
        Timeline.RunWhile(() => director.IsAlive);
    }

    private async Task DirectAsync(int faultyMs)
    {
        Quorum.StartAll();
        Array.ForEach(Machines, machine => machine.Start());
        await UntilAsync(() => Machines.All(machine => Serving(machine.Id) is not null) ? null : "brokers do not start");
        if (Swarm.Settings.IsTiered) await CreateAsync(TieredChecks.MetadataPartition.Topic, 1);
        await CreateAsync(Topic, Swarm.Partitions + Swarm.IdlePartitions);
        if (Swarm.HasTransactions) await CreateAsync(TopicName.TransactionState, 1);
        if (Swarm.HasGroups) await CreateAsync(TopicName.GroupMetadata, 1);
        if (Swarm is { IsOld: true, IsMirrored: false }) await MakeOldAsync(new(Topic, 0));
        IsFaulty = true;
        if (Swarm.IsMirrored) StartMirrors(faultyMs);
        else StartClients();
        ClusterNemesis nemesis = new(this, _director);
        nemesis.Begin();
        BalancerOperator? balancer = Swarm.HasBalancer ? new(this) : null;
        balancer?.Spawn(balancer.RunAsync);
        if (Swarm.FlipsBits) new BitFlips(this).Begin();
        if (Swarm.LosesLogs && Swarm.Settings.IsTiered) new LostHints(this).Begin();
        else if (Swarm.LosesLogs && Random.Chance(Swarm.Settings.Rolls ? 300 : 800)) new LostLogs(this).Begin();
        else if (Swarm.LosesLogs) new DamagedFiles(this).Begin();
        await _director.SleepAsync(faultyMs);
        IsFaulty = false;
        nemesis.Heal();

        // Clients must not depend on a follower that the cluster can do without.
        BrokerMachine slowFollower = Random.Pick(Machines);
        slowFollower.IsStalled = Swarm.Settings.MinInSync < ClusterSwarm.ReplicationFactor && Random.Chance(250);
        await UntilAsync(() => Unfinished(_clients.Where(client => client is not PartitionConsumer)));
        slowFollower.IsStalled = false;
        await UntilAsync(() => balancer?.Unrest ?? Replicas.FindUnconverged() ?? BitFlips.FindDamage(this));
        IsQuiescent = true;
        await UntilAsync(() => Unfinished(_clients) ?? Replicas.FindUnconverged());
        if (Swarm.Settings.IsTiered) await CheckRemoteAsync();
        Replicas.CheckConverged();
        Promises.CheckTransactions();
        _sources.ForEach(source => source.CheckCopy());
        if (Swarm.HasGroups) await _director.CheckOffsetsAsync();
        _director.End();
    }

    // The first batch comes after a gap, as in a log that has been compacted for years.
    private async Task MakeOldAsync(TopicPartition name)
    {
        Partition? Leader() => Serving(Metadata.Placement(name).Leader)?.Find(name);
        await UntilAsync(() => Leader() is { IsServingLeader: true } ? null : $"{name} gets no leader");
        (Partition leader, long wallClockMs) = (Leader()!, NodeClock.StartMs + Timeline.NowMs);
        byte[] batch = BatchAt(Age.Draw());
        RecordBatchView.TryRead(batch, out RecordBatchView first);
        Replicas.Committed(name).GapStarts[(first.BaseOffset, first.Crc)] = 0;
        leader.Log.AppendFromLeader(batch, wallClockMs);

        // The replica learns the end of its log from an append.
        leader.Append(BatchAt(0), acks: 1, wallClockMs, allowsZstd: true, out _);

        byte[] BatchAt(long offset)
        {
            RecordBatchBuilder builder = new(new() { BaseOffset = offset, PartitionLeaderEpoch = Metadata.Placement(name).LeaderEpoch });
            builder.Append(wallClockMs, null, BitConverter.GetBytes(NextNumber()));
            return builder.Build();
        }
    }

    private async Task CheckRemoteAsync()
    {
        TieredChecks checks = new(this);
        await UntilAsync(() => Replicas.FindUnconverged() ?? checks.FindUnsettled());
        foreach (TopicPartition name in Partitions.Where(name => name.Topic == Topic))
        {
            PartitionConsumer fromStart = new(this, name);
            Start(fromStart, fromStart.RunAsync);
        }

        // Followers need a fetch to learn of the last expiry.
        await _director.SleepAsync(ClusterNetwork.TimeoutMs);
        await UntilAsync(() => Unfinished(_clients) ?? Replicas.FindUnconverged() ?? checks.FindUnsettled());
        checks.CheckDeletions();
        await checks.CheckReplicasAsync();
    }

    private static string? Unfinished(IEnumerable<ClusterClient> clients) =>
        clients.FirstOrDefault(client => client.IsAlive) is { } busy ? $"{busy.GetType().Name} does not come to its end" : null;

    private Task CreateAsync(string topic, int partitions)
    {
        Partitions.AddRange(Enumerable.Range(0, partitions).Select(index => new TopicPartition(topic, index)));
        return Swarm.IsMirrored && topic == Topic ? _director.CreateCopyAsync(partitions) : _director.CreateAsync(topic, partitions);
    }

    private void StartClients()
    {
        foreach (TopicPartition name in Partitions.Where(name => name.Topic == Topic).Take(Swarm.Partitions))
        {
            PartitionConsumer consumer = new(this, name);
            Start(consumer, consumer.RunAsync);
            if (Swarm.HasTransactions && Random.Chance(700)) continue;
            PipeliningProducer producer = new(this, name);
            Start(producer, producer.RunAsync);
        }

        for (int count = Swarm.HasTransactions ? Random.Next(1, 3) : 0; count > 0; count--)
        {
            TransactionalProducer producer = new(this, $"id-{Random.Next(3)}");
            Start(producer, producer.RunAsync);
        }

        bool isClassic = Random.Chance(500);
        for (int count = Swarm.HasGroups ? 2 : 0; count > 0; count--)
        {
            GroupConsumer member = new(this);
            Start(member, isClassic ? member.RunClassicAsync : member.RunAsync);
        }
    }

    // Two commands copy each partition at once. Without a producer, the leader must end the open transactions by itself.
    private void StartMirrors(int faultyMs)
    {
        foreach (TopicPartition name in Partitions.Where(name => name.Topic == Topic))
        {
            SourceLog source = new(this, name);
            _sources.Add(source);
            PartitionConsumer consumer = new(this, name);
            Start(consumer, consumer.RunAsync);
            StartOne(client => client.CopyAsync(source));
            StartOne(client => client.CopyAsync(source));
            if (Random.Chance(500)) StartOne(client => client.ProduceAsync(name));
        }

        StartOne(client => client.StopAsync(faultyMs));

        void StartOne(Func<MirrorClient, Task> run)
        {
            MirrorClient client = new(this);
            Start(client, () => run(client));
        }
    }

    private void Start(ClusterClient client, Func<Task> run)
    {
        _clients.Add(client);
        client.Spawn(async () =>
        {
            await run();
            client.End();
        });
    }

    private async Task UntilAsync(Func<string?> findObstacle)
    {
        // The balancer moves one replica of a partition after the other. With a slow sync for each record, most transactions time out.
        int timeoutMs = Swarm.HasBalancer || Swarm.Settings.Flushes ? 8 * ProgressTimeoutMs : ProgressTimeoutMs;
        for (long untilMs = Timeline.NowMs + timeoutMs; findObstacle() is { } obstacle; await _director.SleepAsync(50))
        {
            if (Timeline.NowMs > untilMs) throw new InvariantViolation("Heals", obstacle);
        }
    }
}
