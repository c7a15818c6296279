using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Checks the metadata log before it is opened. A node that can fetch what is damaged cuts it off, after it has durably noted how far its
/// log went. The only voter changes nothing and refuses to start, until its operator accepts the loss.
/// </summary>
internal sealed class StartupCheck(MetadataLogOptions options, LogDirectory directory, ILogger logger)
{
    /// <summary>The file by which an operator accepts a loss. It counts for one start, so that it cannot cover a later loss.</summary>
    public const string AcceptFileName = OperatorFiles.AcceptLoss;

    private readonly string _logPath = Path.Combine(directory.Path, LogStore.MetadataPartition.ToString());

    public SyncedEndFile Synced { get; } = new(directory.Store, directory.Id);

    public MetadataRunFile LastRun { get; } = new(directory.Store);

    public UndoneRecords Undone { get; } = new(directory.Store);

    public RestoreMarker Restored { get; } = new(directory.Store);

    /// <summary>Whether the log is a copy that ends before what this node had synced.</summary>
    public bool IsOlderCopy { get; private set; }

    /// <summary>Whether a person has put an older log in place, and other voters may still have the later records.</summary>
    public bool IsReplacedByOlder { get; private set; }

    public bool WasLossAccepted { get; private set; }

    /// <inheritdoc cref="RaftOptions.FoundsWithAllVoters"/>
    public bool FoundsWithAllVoters { get; private set; }

    public string AcceptPath { get; } = Path.Combine(directory.Path, AcceptFileName);

    /// <returns>Whether anything was damaged.</returns>
    /// <exception cref="QuorumException">Only an operator can decide how the node goes on.</exception>
    public bool Run(long wallClockMs)
    {
        bool isAccepted = WasLossAccepted = directory.Store.FileExists(AcceptPath);
        if (LastRun.WasAheadOfQuorum && !options.IsController && directory.Store.DirectoryExists(_logPath)) StartOver(wallClockMs);
        MetadataLogScan scan = Scan(Synced.End);
        CheckFounding(hasHadRecords: scan.SyncedEnd.Offset > 0 || scan.UsableEnd.Offset > 0);
        IsOlderCopy = scan.HasLostRecords && (LastRun.IsCopyOfRunningNode || LastRun.IsLogReplaced);
        if (scan.HasLostRecords && (LastRun.IsCopyOfRunningNode || (LastRun.IsLogReplaced && IsOnlyVoter(scan)))) scan = AcceptCopy(scan);
        IsReplacedByOlder = scan.HasLostRecords && LastRun.IsLogReplaced;
        bool isDamaged = Report(scan);
        if (scan.DamagedSnapshots.Contains(SnapshotName.Bootstrap) && scan.SyncedEnd.Offset == 0)
        {
            throw new QuorumException(
                $"The snapshot that formatting left in {_logPath} is damaged. Empty {directory.Path} and format it again.");
        }

        if (scan.HasLostRecords) NoteLoss(scan, isAccepted);
        new MetadataLogCut(directory, scan, wallClockMs).Run();
        isDamaged |= new QuorumStateFile(directory.Store, _logPath).Repair(isAccepted, AcceptPath, logger);
        ReportRestore();
        if (!isAccepted) return isDamaged;

        // Like a restored voter, this one first waits for all others, so that an intact one is not outvoted.
        LastRun.NoteAcceptedLoss(scan.UsableEnd.Offset);
        if (scan.HasLostRecords)
        {
            Undone.Add(scan.SyncedEnd.Offset - scan.UsableEnd.Offset);
            RefuseToLeadAlone();
            QuorumLog.LossAccepted(logger, scan.UsableEnd.Offset, scan.SyncedEnd.Offset, AcceptPath);
            Synced.Set(scan.UsableEnd, Synced.WasOnlyVoter == true);
        }

        directory.Store.Delete(AcceptPath);
        directory.Store.SyncDirectory(directory.Path);
        return isDamaged;
    }

    private MetadataLogScan Scan(LogPosition syncedEnd) => MetadataLogScan.Run(directory.Store, _logPath, syncedEnd);

    private void CheckFounding(bool hasHadRecords)
    {
        string marker = Path.Combine(_logPath, OperatorFiles.AwaitAllVoters);
        if (!directory.Store.FileExists(marker)) return;
        if (hasHadRecords) directory.Store.Delete(marker);
        else FoundsWithAllVoters = true;
    }

    private void ReportRestore()
    {
        if (Restored.IsSet) QuorumLog.RestoreDeclared(logger, Restored.FilePath);
        if (!options.IsController) Restored.Clear();
    }

    // A snapshot or an epoch may keep this log from following the quorum's. Not for a controller: the leader that it could not follow may
    // be gone by now, and its log may be needed to elect another.
    private void StartOver(long wallClockMs)
    {
        QuorumLog.CommittedReplaced(logger, ReplacedMetadataLog.MoveAll(directory.Store, _logPath, wallClockMs));
        Synced.Set(default, isOnlyVoter: false);
    }

    // The log is older than the file that says how long it is. Apache Kafka starts from such a copy, and nothing here has more.
    private MetadataLogScan AcceptCopy(MetadataLogScan scan)
    {
        MetadataLogScan alone = Scan(default);
        if (alone.HasLostRecords || alone.UsableEnd.Offset == 0) return scan;

        Undone.Add(scan.SyncedEnd.Offset - alone.UsableEnd.Offset);
        QuorumLog.CopyAccepted(logger, _logPath, alone.UsableEnd.Offset, scan.SyncedEnd.Offset);
        Synced.Set(alone.UsableEnd, Synced.WasOnlyVoter == true);
        return alone;
    }

    private void NoteLoss(MetadataLogScan scan, bool isAccepted)
    {
        bool isOnlyVoter = IsOnlyVoter(scan);
        if (isOnlyVoter && !isAccepted)
        {
            throw new QuorumException(
                $"The metadata log in {_logPath} is damaged or incomplete: it was fsynced up to offset {scan.SyncedEnd.Offset}, but only "
                + $"offsets below {scan.UsableEnd.Offset} are usable, and there is no other voter to fetch the rest from. Nothing was "
                + "changed. Replace that directory by the copy that a stopped broker has, or restore the node from a backup. Or, to give "
                + $"up all later changes of metadata, such as new topics and ACLs, run 'touch {AcceptPath}' and start the node again.");
        }

        Synced.Set(scan.SyncedEnd, isOnlyVoter);
    }

    // Such a node needs no vote, and every voter with a whole log would truncate to its log.
    private void RefuseToLeadAlone()
    {
        if (Synced.WasOnlyVoter != false || !VotersOf(Scan(default)).IsOnly(options.Raft.Local)) return;
        throw new QuorumException(
            $"The loss is not accepted: the records that added the other voters are among the lost ones in {_logPath}, so this node would "
            + $"lead alone and the others would give up their logs. Delete {AcceptPath}, and accept the loss on another damaged voter. "
            + $"Only if no other voter has a usable log, delete {Synced.Path} too; this node then leads with what it has.");
    }

    private VoterSet VotersOf(MetadataLogScan scan) =>
        RaftLogAdapter.Entries(scan.VotersBatch.Span) is [{ Control: VotersChange recorded }] ? recorded.Voters : options.StaticVoters;

    // The record that added the other voters may be among the lost ones, so both sources must agree.
    private bool IsOnlyVoter(MetadataLogScan scan)
    {
        if (!options.IsController || Synced.WasOnlyVoter == false) return false;
        VoterSet voters = VotersOf(scan);
        return voters.Count == 0 ? Synced.WasOnlyVoter == true : voters.IsOnly(options.Raft.Local);
    }

    private bool Report(MetadataLogScan scan)
    {
        List<string> findings =
        [
            .. scan.Damage.Where(damage => !scan.IsUnfinishedWrite(damage)).Select(MetadataScrub.Describe),
            .. scan.DamagedSnapshots.Select(MetadataScrub.Describe),
        ];
        if (Synced.IsDamaged) findings.Add($"{Synced.Path} fails its checksum and is written again");
        foreach (string finding in findings) QuorumLog.Damaged(logger, _logPath, finding);
        return findings.Count > 0 || scan.HasLostRecords;
    }
}
