using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Diagnosis;

/// <summary>What only a node itself knows. What could not be found out stays empty.</summary>
public sealed record NodeFacts(int Id)
{
    public IReadOnlyList<DirectoryFacts> Directories { get; init; } = [];

    /// <summary>The directories that a reboot can erase.</summary>
    public IReadOnlyList<string> VolatileDirectories { get; init; } = [];

    public IReadOnlyList<ListenerFacts> Listeners { get; init; } = [];

    /// <summary>For each HTTP port that other machines can use without a log-in: what it shows, and how to close it.</summary>
    public IReadOnlyList<string> OpenHttpPorts { get; init; } = [];

    public IReadOnlyList<string> ExpiredCertificates { get; init; } = [];

    public IReadOnlyList<string> ExpiringCertificates { get; init; } = [];

    /// <summary>Which CAs the node trusts and presents, if it is in the middle of a rotation.</summary>
    public IReadOnlyList<string> Rotation { get; init; } = [];

    public IReadOnlyList<DamageFacts> Damage { get; init; } = [];

    /// <summary>The batches that the cleaner holds, and the brokers that are not in the ISR.</summary>
    public IReadOnlyList<(TopicPartition Partition, int Batches, int[] Absent)> HeldTombstones { get; init; } = [];

    /// <summary>The timestamp in the future that holds retention back, and the offset after its segment.</summary>
    public IReadOnlyList<(TopicPartition Partition, long TimestampMs, long NextOffset)> FutureTimestamps { get; init; } = [];

    public IReadOnlyList<(TopicPartition Partition, string Directory)> MissedTombstones { get; init; } = [];

    /// <summary>For each kind of state that is near its bound: how near, who creates it, and how to get less.</summary>
    public IReadOnlyList<string> StateNearBounds { get; init; } = [];

    /// <summary>The work whose last attempt has ended with an unexpected exception.</summary>
    public IReadOnlyList<string> FailingWork { get; init; } = [];

    /// <summary>For each stored value that this node cannot apply: the property, its resource, and why.</summary>
    public IReadOnlyList<string> UnusableValues { get; init; } = [];

    /// <summary>The stray logs that do not expire.</summary>
    public IReadOnlyList<StrayFacts> Strays { get; init; } = [];

    public IReadOnlyList<TopicPartition> HangingTransactions { get; init; } = [];

    /// <summary>The partitions of the groups that this node coordinates and that have members.</summary>
    public IEnumerable<LagFacts> Lags { get; init; } = [];

    public IReadOnlyList<string> PeerFaults { get; init; } = [];

    /// <summary>The properties for replication factors that are 1, if the cluster has several brokers.</summary>
    public IReadOnlyList<string> SingleDefaults { get; init; } = [];

    public bool IgnoresAcls { get; init; }
}

/// <param name="Path">The log directory.</param>
/// <param name="TotalBytes">The size of its volume; not positive if it is not known.</param>
/// <param name="UsableBytes">The free space.</param>
public sealed record DirectoryFacts(string Path, long TotalBytes, long UsableBytes)
{
    public bool HasFailed { get; init; }

    public bool RefusesRecords { get; init; }

    /// <summary>When it is full at the growth of the last hour; null without growth.</summary>
    public TimeSpan? TimeLeft { get; init; }

    public static DirectoryFacts Of(DescribeLogDirsResponse.DescribeLogDirsResult directory) =>
        new(directory.LogDir, directory.TotalBytes, directory.UsableBytes) { HasFailed = directory.ErrorCode != ErrorCode.None };
}

/// <param name="Address">As in the property listeners.</param>
/// <param name="IsLoopback">Whether only the node's own machine reaches it.</param>
/// <param name="IsController">Whether it is in controller.listener.names.</param>
/// <param name="RequiresAuthentication">By SASL or by a certificate.</param>
public sealed record ListenerFacts(string Address, bool IsLoopback, bool IsController, bool RequiresAuthentication);

/// <summary>What a group has left to read in a partition, and the age of the oldest of it.</summary>
public readonly record struct LagFacts(string Group, TopicPartition Partition, long Records, long AgeMs);

/// <summary>The directory of a stray log, and the size of its segments.</summary>
public sealed record StrayFacts(string Path, long Bytes);

/// <summary>Offsets of a replica that wait for a repair, or are lost; both ends are inclusive.</summary>
public sealed record DamageFacts(TopicPartition Partition, long FirstOffset, long LastOffset, bool IsLost);
