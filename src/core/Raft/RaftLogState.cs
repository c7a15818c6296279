namespace KafkaCompatBroker.Raft;

/// <summary>What a node finds on its disk when it starts. Everything here is durable.</summary>
/// <param name="StartOffset">First offset of the log; above 0 only with a snapshot that ends exactly there.</param>
/// <param name="EndOffset">Offset after the last record.</param>
/// <param name="EpochStarts">First offset of each epoch, ascending.</param>
/// <param name="EarliestSnapshot">Oldest snapshot, null without snapshots.</param>
/// <param name="LatestSnapshot">Newest snapshot, null without snapshots.</param>
/// <param name="RecordedVoters">Voter sets of the newest snapshot (at its offset - 1) and of the log above it, ascending.</param>
public sealed record RaftLogState(
    long StartOffset,
    long EndOffset,
    IReadOnlyList<EpochStart> EpochStarts,
    LogPosition? EarliestSnapshot,
    LogPosition? LatestSnapshot,
    IReadOnlyList<(long Offset, VoterSet Voters)> RecordedVoters)
{
    /// <summary>
    /// The end that the log is known to have had on the disk. A log that is behind it has lost records that it may have acknowledged.
    /// </summary>
    public LogPosition SyncedEnd { get; init; }

    /// <summary>The last <see cref="Ready.VoterIds"/> that was stored.</summary>
    public IReadOnlyList<int> VoterIds { get; init; } = [];

    /// <summary>Whether lost records that no voter has may be given up. Not if they are here, damaged, for a person to mend.</summary>
    public bool MayGiveUpLoss { get; init; }

    /// <summary>Whether the records are missing because a person has put an older log in place.</summary>
    public bool IsOlderOnPurpose { get; init; }

    /// <summary>Whether the log is empty although the node has been in a cluster. How far it went is not known.</summary>
    public bool IsWiped { get; init; }

    /// <summary>What a log that was wiped is taken to have had.</summary>
    public static LogPosition AnyRecord { get; } = new(1, 1);

    /// <summary>
    /// The lowest epoch in which the node may stand with this very log. Above 0 if the log may have gone on elsewhere in epochs that it
    /// does not know: with one of those again, two different logs would pass for one.
    /// </summary>
    public int CandidateEpochMin { get; init; }
}
