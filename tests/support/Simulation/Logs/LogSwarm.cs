using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>
/// What one seed's history is made of: a few settings that the topic changes between, and what happens to it at all. Two faults that are
/// always on together hide what either does alone.
/// </summary>
internal sealed record LogSwarm
{
    private static readonly CompressionType?[] Codecs =
        [null, null, null, CompressionType.None, CompressionType.Lz4, CompressionType.Snappy];

    /// <summary>Everything that happens in a history has happened after this long: no setting in milliseconds is longer.</summary>
    public const int LongestMs = 60_000;

    /// <summary>How many log directories the broker has.</summary>
    public int Directories { get; private init; }

    /// <summary>How many different keys records have.</summary>
    public int Keys { get; private init; }

    /// <summary>The settings that the topic has in turn.</summary>
    public IReadOnlyList<LogConfig> Settings { get; private init; } = [];

    /// <summary>Time that passes between two acts, on average.</summary>
    public int PauseMs { get; private init; }

    public bool HasTransactions { get; private init; }

    public bool HasIdempotence { get; private init; }

    /// <summary>Replication falls behind now and then.</summary>
    public bool LagsBehind { get; private init; }

    /// <summary>Records are deleted on demand.</summary>
    public bool DeletesRecords { get; private init; }

    /// <summary>The end of the log is cut off now and then, as on a follower; part of the records come from a leader.</summary>
    public bool Follows { get; private init; }

    /// <summary>The process is killed.</summary>
    public bool IsKilled { get; private init; }

    /// <summary>The machine loses power.</summary>
    public bool LosesPower { get; private init; }

    /// <summary>The disk is full now and then.</summary>
    public bool RunsFull { get; private init; }

    /// <summary>Index files are lost or damaged while the broker is down.</summary>
    public bool LosesIndexes { get; private init; }

    /// <summary>The topic is deleted and created again.</summary>
    public bool IsRecreated { get; private init; }

    /// <summary>Draws one; <paramref name="onRealFiles"/> leaves out what only a disk in memory can do.</summary>
    public static LogSwarm Draw(SimulatedRandom random, bool onRealFiles)
    {
        bool On() => random.Next(2) == 0;
        LogConfig first = DrawConfig(random);
        bool losesPower = On() && !onRealFiles;
        return new LogSwarm
        {
            Directories = random.Next(4) == 0 ? random.Next(2, 4) : 1,
            Keys = random.Next(2) == 0 ? random.Next(1, 4) : random.Next(4, 30),
            Settings = On() ? [first] : [first, DrawConfig(random), DrawConfig(random)],
            PauseMs = random.Next(3) switch { 0 => 10, 1 => 300, _ => 3_000 },
            HasTransactions = On(),
            HasIdempotence = On(),
            LagsBehind = On(),
            DeletesRecords = On(),
            Follows = random.Next(4) == 0,
            IsKilled = On(),
            LosesPower = losesPower,
            RunsFull = random.Next(4) == 0 && !onRealFiles,
            LosesIndexes = random.Next(4) == 0,
            IsRecreated = random.Next(8) == 0,
        };
    }

    private static LogConfig DrawConfig(SimulatedRandom random)
    {
        long Sometimes(long otherwise) => random.Next(2) == 0 ? random.Next(LongestMs) : otherwise;
        int policy = random.Next(10);
        long lagMs = random.Next(2) == 0 ? random.Next(LongestMs / 4) : 0;
        return new LogConfig
        {
            IsDeleted = policy is < 4 or 7 or 8,
            IsCompacted = policy is >= 4 and < 9,
            SegmentBytes = random.Next(3) == 0 ? 100_000 : random.Next(600, 3_000),
            SegmentMs = Sometimes(LogConfig.Default.SegmentMs),
            SegmentJitterMs = random.Next(4) == 0 ? random.Next(LongestMs / 2) : 0,
            IndexBytesMax = random.Next(8) == 0 ? random.Next(36, 100) : LogConfig.Default.IndexBytesMax,
            IndexIntervalBytes = random.Next(500),
            RetentionMs = Sometimes(-1),
            RetentionBytes = random.Next(3) == 0 ? random.Next(8_000) : -1,
            FileDeleteDelayMs = random.Next(2) * random.Next(LongestMs),
            FlushMessages = random.Next(4) == 0 ? random.Next(1, 10) : long.MaxValue,
            FlushMs = random.Next(3) == 0 ? random.Next(LongestMs / 4) : long.MaxValue,
            MinCleanableDirtyRatio = random.Next(2) * random.NextDouble(),
            MinCompactionLagMs = lagMs,
            MaxCompactionLagMs = random.Next(3) == 0 ? lagMs + random.Next(1, LongestMs / 2) : long.MaxValue,
            DeleteRetentionMs = random.Next(2) * random.Next(LongestMs),
            TimestampType = random.Next(4) == 0 ? TimestampType.LogAppendTime : TimestampType.CreateTime,
            Compression = random.Pick(Codecs),
            ProducerExpirationMs = long.MaxValue,
        };
    }
}
