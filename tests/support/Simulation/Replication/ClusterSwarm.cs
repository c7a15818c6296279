namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>What one seed's history is made of. Faults that are always on together hide what each does alone.</summary>
internal sealed record ClusterSwarm
{
    public const int ReplicationFactor = 3;

    public int Brokers { get; private init; }

    public int Controllers { get; private init; }

    /// <summary>Partitions that clients use.</summary>
    public int Partitions { get; private init; }

    /// <summary>Further partitions, all with one leader, because fetch sessions behave differently with many partitions.</summary>
    public int IdlePartitions { get; private init; }

    public required ClusterSettings Settings { get; init; }

    /// <summary>Bytes of one partition in a follower's fetch.</summary>
    public int FetchBytes { get; private init; }

    /// <summary>Time that a message takes, on average.</summary>
    public int DelayMs { get; private init; }

    /// <summary>Time that metadata takes beyond that, on average.</summary>
    public int MetadataDelayMs { get; private init; }

    /// <summary>Messages of a thousand that are lost.</summary>
    public int Loss { get; private init; }

    /// <summary>Requests of a thousand that come twice.</summary>
    public int Duplication { get; private init; }

    /// <summary>Messages of a thousand that come very late.</summary>
    public int Stall { get; private init; }

    /// <summary>Time between two faults, on average.</summary>
    public int CalmMs { get; private init; }

    /// <summary>Time that a sync takes, on average; 0 for none.</summary>
    public int SyncMs { get; private init; }

    public bool HasBalancer { get; private init; }

    public bool LosesPower { get; private init; }

    public bool DeletesRecords { get; private init; }

    public bool HasTransactions { get; private init; }

    public bool HasGroups { get; private init; }

    /// <summary>Bits flip only where nothing else can take the last good copy away.</summary>
    public bool FlipsBits { get => field && !LosesPower && !DeletesRecords && !Settings.ElectsUnclean; private init; }

    /// <summary>Files of a log are removed, under the same condition.</summary>
    public bool LosesLogs { get => field && !FlipsBits && !LosesPower && !DeletesRecords && !Settings.ElectsUnclean; private init; }

    /// <summary>Producers have no ids where logs may rightly forget them.</summary>
    public bool IsIdempotent => !DeletesRecords && !Settings.ElectsUnclean;

    /// <summary>Calls of a thousand in which the object store has a fault.</summary>
    public int StoreFaults { get; private init; }

    /// <summary>
    /// The same with a tiered topic. With unclean elections no power is lost, because the metadata topic must keep its records.
    /// </summary>
    public ClusterSwarm Tiered(SimulatedRandom random) => this with
    {
        Settings = Settings with { IsTiered = true, SkipsCopied = random.Chance(500) },
        StoreFaults = random.Pick([0, 10, 60]),
        LosesPower = LosesPower && !Settings.ElectsUnclean,
        IdlePartitions = 0,
        FlipsBits = false,
    };

    public bool RollsBack { get; private init; }

    /// <summary>The same with <see cref="RolledBackDisks"/>. Older metadata would not know a replica that has moved since.</summary>
    public ClusterSwarm RolledBack() => this with
    {
        RollsBack = true,
        Brokers = ReplicationFactor,
        Settings = Settings with { ElectsUnclean = false },
        LosesPower = LosesPower && Settings is { MinInSync: > 1, Flushes: false },
        DeletesRecords = false,
        FlipsBits = false,
        LosesLogs = false,
    };

    public bool IsRestored { get; private init; }

    /// <summary>The same for a history of restores, which has faults of its own: a tiered topic on one or three nodes.</summary>
    public ClusterSwarm Restored(SimulatedRandom random)
    {
        int nodes = random.Pick([1, 1, 3]);
        return this with
        {
            IsRestored = true,
            RollsBack = true,
            Brokers = nodes,
            Controllers = nodes,
            Settings = new(MinInSync: Math.Min(2, nodes), Rolls: false, Flushes: false, ElectsUnclean: false) { IsTiered = true },
            IdlePartitions = 0,
            DelayMs = 2,
            Duplication = 0,
            Stall = 0,
            DeletesRecords = random.Chance(400),
            FlipsBits = false,
            LosesLogs = false,
        };
    }

    /// <summary>Whether the topic is a copy, which is stopped during the faults.</summary>
    public bool IsMirrored { get; private init; }

    /// <summary>Whether offsets are drawn by <see cref="LogAge"/>.</summary>
    public bool IsOld { get => field && !LosesLogs; init; }

    /// <summary>An old log and the source of a copy have gaps. A log with gaps cannot tell that it has lost a segment.</summary>
    public bool HasGaps => IsOld || (IsMirrored && !LosesLogs);

    /// <summary>The same with a copied topic, whose transactions all come from the source.</summary>
    public ClusterSwarm Mirrored() => this with
    {
        IsMirrored = true,
        Settings = Settings with { ElectsUnclean = false },
        IdlePartitions = 0,
        DeletesRecords = false,
        HasTransactions = false,
        HasGroups = false,
    };

    public static ClusterSwarm Draw(SimulatedRandom random, bool hasBalancer)
    {
        int Sometimes(int most) => random.Next(3) == 0 ? random.Next(most) : 0;
        int kind = random.Next(12);
        return new ClusterSwarm
        {
            HasBalancer = hasBalancer,
            Brokers = hasBalancer ? 5 : random.Next(4) == 0 ? 4 : 3,
            Controllers = random.Next(4) == 0 ? 3 : 1,
            Partitions = hasBalancer ? 3 : random.Next(3) == 0 ? 2 : 1,
            IdlePartitions = random.Chance(30) ? 17 : 0,
            Settings = new ClusterSettings(
                random.Pick([1, 1, 2, 2, 2, 3]), Rolls: random.Chance(300), Flushes: random.Chance(150), ElectsUnclean: kind == 0),
            FetchBytes = random.Pick([1, 300, 8_000]),
            DelayMs = random.Pick([2, 10, 30]),
            MetadataDelayMs = Sometimes(200),
            Loss = Sometimes(50),
            Duplication = Sometimes(100),
            Stall = Sometimes(50),
            CalmMs = random.Pick([100, 200, 400]),
            LosesPower = random.Chance(600),
            DeletesRecords = kind == 1,
            HasTransactions = kind is 2 or 3 or 4,
            HasGroups = kind is 4 or 5,
            SyncMs = random.Pick([0, 5, 40]),
            FlipsBits = random.Chance(500),
            LosesLogs = random.Chance(700) && !hasBalancer,
        };
    }
}
