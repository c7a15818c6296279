using System.Diagnostics;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>A snapshot of this node's quorum metrics. Counts are totals since its start.</summary>
/// <param name="Role">Apache Kafka's name of the role: leader, follower, observer, candidate, ...</param>
/// <param name="VotedId">The node that it voted for; -1 if none.</param>
/// <param name="HighWatermark">First offset that is not known to be committed.</param>
/// <param name="EndOffset">Next offset of its log.</param>
/// <param name="Appended">Records that it wrote as the leader.</param>
/// <param name="Fetched">Records that it fetched from leaders.</param>
/// <param name="Commits">Its writes that were committed.</param>
/// <param name="CommitMs">The total latency of those commits.</param>
/// <param name="ElectionMs">The duration of the last period in which it knew no leader.</param>
/// <param name="AppliedLagMs">Age of the last record when it was applied; null before the first.</param>
/// <param name="HasLostRecords">Whether it still has to fetch records that it had synced.</param>
internal readonly record struct QuorumStanding(
    string Role, int VotedId, long HighWatermark, long EndOffset, long Appended, long Fetched, long Commits, double CommitMs,
    double ElectionMs, long? AppliedLagMs, bool HasLostRecords);

/// <summary>Collects the metrics of the Raft driver. Updated on the driver's thread, read on any.</summary>
internal sealed class QuorumMeasures(ReplicaKey local)
{
    private readonly Lock _gate = new();
    private readonly Queue<(long EndOffset, long Ticks)> _uncommitted = [];
    private QuorumStanding? _standing;
    private long? _leaderlessTicks;

    /// <summary>Null until the node has joined the quorum.</summary>
    public QuorumStanding? Standing
    {
        get
        {
            lock (_gate) return _standing;
        }
    }

    /// <summary>Updates the metrics before the driver processes a Ready.</summary>
    /// <returns>The node's role if it has changed; otherwise null.</returns>
    public string? Note(RaftNode node, Ready ready)
    {
        QuorumStanding before = _standing.GetValueOrDefault();
        QuorumStanding now = before with
        {
            Role = RoleOf(node),
            VotedId = node.Voted?.Id ?? -1,
            HighWatermark = node.HighWatermark,
            EndOffset = node.EndOffset,
            HasLostRecords = node.LostEnd is not null,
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
        {
            now = now with { Commits = now.Commits + 1, CommitMs = now.CommitMs + MsSince(_uncommitted.Dequeue().Ticks) };
        }

        bool hasLeader = node.Role is RoleKind.Leader or RoleKind.Follower;
        if (hasLeader && _leaderlessTicks is { } since) now = now with { ElectionMs = MsSince(since) };
        _leaderlessTicks = hasLeader ? null : _leaderlessTicks ?? Stopwatch.GetTimestamp();
        lock (_gate) _standing = now;
        return now.Role == before.Role ? null : now.Role;
    }

    /// <summary>Records the age of the last applied record.</summary>
    public void Applied(long ageMs)
    {
        lock (_gate) _standing = _standing.GetValueOrDefault() with { AppliedLagMs = Math.Max(0, ageMs) };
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
