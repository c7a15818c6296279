using System.Diagnostics;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Broker.Quorum;

/// <summary>This node in the quorum at one moment; counts are those since its start.</summary>
/// <param name="Role">In Apache Kafka's word: leader, follower, observer, candidate, ...</param>
/// <param name="VotedId">Who has its vote; -1 for nobody.</param>
/// <param name="HighWatermark">First offset that is not known to be committed.</param>
/// <param name="EndOffset">Next offset of its log.</param>
/// <param name="Appended">Records that it wrote as the leader.</param>
/// <param name="Fetched">Records that it got from leaders.</param>
/// <param name="Commits">Its writes that were committed.</param>
/// <param name="CommitMs">How long those took, together.</param>
/// <param name="ElectionMs">For how long it knew no leader, the last time.</param>
/// <param name="AppliedLagMs">Age of the last record when it was applied; null before the first.</param>
internal readonly record struct QuorumStanding(
    string Role, int VotedId, long HighWatermark, long EndOffset, long Appended, long Fetched, long Commits, double CommitMs,
    double ElectionMs, long? AppliedLagMs);

/// <summary>Measures what the Raft driver carries out. Told on the driver's thread, read on any.</summary>
internal sealed class QuorumMeasures(ReplicaKey local)
{
    private readonly Lock _gate = new();
    private readonly Queue<(long EndOffset, long Ticks)> _uncommitted = [];
    private QuorumStanding? _standing;
    private long? _leaderlessTicks;

    /// <summary>Null until the node takes part.</summary>
    public QuorumStanding? Standing
    {
        get
        {
            lock (_gate)
                return _standing;
        }
    }

    /// <summary>The driver is about to carry something out.</summary>
    /// <returns>The role of the node if that is new; else null.</returns>
    public string? Note(RaftNode node, Ready ready)
    {
        QuorumStanding before = _standing.GetValueOrDefault();
        QuorumStanding now = before with
        {
            Role = RoleOf(node),
            VotedId = node.Voted?.Id ?? -1,
            HighWatermark = node.HighWatermark,
            EndOffset = node.EndOffset,
        };
        long records = ready.Entries is [var first, ..] ? ready.Entries[^1].NextOffset - first.BaseOffset : 0;
        if (node.Role != RoleKind.Leader)
        {
            _uncommitted.Clear();
            now = now with { Fetched = now.Fetched + records };
        }
        else if (records > 0)
        {
            _uncommitted.Enqueue((node.EndOffset, Stopwatch.GetTimestamp()));
            now = now with { Appended = now.Appended + records };
        }

        while (_uncommitted.TryPeek(out (long EndOffset, long Ticks) write) && write.EndOffset <= node.HighWatermark)
            now = now with { Commits = now.Commits + 1, CommitMs = now.CommitMs + MsSince(_uncommitted.Dequeue().Ticks) };
        bool hasLeader = node.Role is RoleKind.Leader or RoleKind.Follower;
        if (hasLeader && _leaderlessTicks is { } since)
            now = now with { ElectionMs = MsSince(since) };
        _leaderlessTicks = hasLeader ? null : _leaderlessTicks ?? Stopwatch.GetTimestamp();
        lock (_gate)
            _standing = now;
        return now.Role == before.Role ? null : now.Role;
    }

    /// <summary>Records were applied, the last of this age.</summary>
    public void Applied(long ageMs)
    {
        lock (_gate)
            _standing = _standing.GetValueOrDefault() with { AppliedLagMs = Math.Max(0, ageMs) };
    }

    private static double MsSince(long ticks) => Stopwatch.GetElapsedTime(ticks).TotalMilliseconds;

    private string RoleOf(RaftNode node) => node.Role switch
    {
        RoleKind.Leader => "leader",
        RoleKind.Follower => node.Voters.Contains(local) ? "follower" : "observer",
        RoleKind.Prospective => "prospective",
        RoleKind.Candidate => "candidate",
        RoleKind.Resigned => "resigned",
        _ => "unattached",
    };
}
