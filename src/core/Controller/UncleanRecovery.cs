using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ReportReplicasRequest;

namespace KafkaCompatBroker.Controller;

/// <param name="Leader"><see cref="PartitionImage.NoLeader"/> if the election must wait.</param>
/// <param name="Reason">For the operator; null while the report of a live broker is on its way.</param>
internal readonly record struct RecoveryChoice(int Leader, string? Reason);

/// <summary>
/// Chooses a leader when no replica is known to have all committed records. All other replicas will truncate their logs to that of the
/// leader, so the choice goes by the logs that the brokers report (<see cref="ReportedLogs"/>). Where there are no reports, as from
/// brokers of Apache Kafka, it is Kafka's choice.
/// </summary>
internal readonly struct UncleanRecovery(ControllerContext context, TopicIdPartition id, PartitionImage partition)
{
    /// <summary>What is known of the last leader's log. It decides whether replicas that are down are awaited.</summary>
    private enum LastLeader
    {
        /// <summary>Its broker knows of no loss, so no replica that is down is awaited.</summary>
        Complete,

        /// <summary>It has lost records, or has not reported yet. Those records may be on any other replica, and nowhere else.</summary>
        Incomplete,

        /// <summary>The metadata was rolled back, so any member of the last known ELR may have led last.</summary>
        Unknown,
    }

    /// <summary>Whether a replica has not lost records, as far as its broker knows. False while its report is awaited.</summary>
    public bool IsComplete(int broker) => !IsSilent(broker) && LogOf(broker) is not { IsIncomplete: true };

    /// <summary>Elects the most recent log, unless a replica that has not reported may have more.</summary>
    /// <param name="first">The replica that Apache Kafka would elect.</param>
    /// <param name="live">The replicas that are up.</param>
    /// <param name="down">The others.</param>
    /// <param name="election">What the operator has allowed or requested.</param>
    public RecoveryChoice Choose(int first, int[] live, int[] down, ElectionKind election)
    {
        if (election == ElectionKind.Forced) return MostRecent(first, live, "an operator has requested an unclean election");

        LastLeader last = partition.IsLastLeaderUnknown ? LastLeader.Unknown
            : IsComplete(first) ? LastLeader.Complete : LastLeader.Incomplete;
        bool needsAll = election != ElectionKind.Unclean && last != LastLeader.Complete;
        foreach (int broker in live)
        {
            if (IsSilent(broker) && (needsAll || !IsOverdue(broker))) return new(PartitionImage.NoLeader, Reason: null);
        }

        // After a power cut the brokers start together, and the one that is ready a moment later may have kept more records.
        bool mayWait = election != ElectionKind.Unclean && LogOf(first) is not null && !IsOverdue(first);
        if (mayWait && down.Any(IsAboutToReport)) return new(PartitionImage.NoLeader, Reason: null);

        string cause = election == ElectionKind.Unclean ? "unclean.leader.election.enable is true" : last switch
        {
            LastLeader.Complete => $"the last leader, broker {first}, has had an unclean shutdown but knows of no loss",
            LastLeader.Incomplete => $"the last leader, broker {first}, has lost records",
            _ => "the metadata was rolled back",
        };
        foreach (int broker in needsAll ? down : [])
        {
            if (last == LastLeader.Unknown ? MayHaveMore(broker, live) : !IsKnownToBeBehind(broker, first))
            {
                return new(PartitionImage.NoLeader, $"{cause}. The election waits for broker {broker}, which may have more records. "
                    + "If it will not return, run kafka-leader-election.sh --election-type unclean");
            }
        }

        return MostRecent(first, live, cause);
    }

    private RecoveryChoice MostRecent(int first, int[] live, string cause)
    {
        if (LogOf(first) is not { } best) return new(first, $"{cause}. Broker {first} leads; it has reported no log to compare");

        int chosen = first;
        int unreported = PartitionImage.NoLeader;
        foreach (int broker in live)
        {
            if (LogOf(broker) is not { } log)
            {
                if (unreported == PartitionImage.NoLeader) unreported = broker;
            }
            else if (!IsReplaced(broker, live) && (IsAhead(log, best) || IsReplaced(chosen, live)))
            {
                best = log;
                chosen = broker;
            }
        }

        bool isEmpty = best.EndOffset == 0 || best is { IsIncomplete: true, LastRecordEpoch: < 0 };
        return isEmpty && unreported != PartitionImage.NoLeader
            ? new(unreported, $"{cause}. Broker {unreported} leads; it has not reported its log, but all reported logs are empty")
            : new(chosen, $"{cause}. Broker {chosen} leads with the most recent log of the live replicas, which ends at offset "
                + $"{best.EndOffset} in leader epoch {best.LastRecordEpoch}");
    }

    // A leader that appends nothing commits records of earlier epochs. A former leader may still have other records at those offsets,
    // whose epoch is higher although they were never committed (Raft, figure 8).
    private bool IsReplaced(int broker, int[] live)
    {
        if (partition.IsLastLeaderUnknown || WasLastLeader(broker) || LogOf(broker) is not { } log) return false;
        LogData? ofLeader = live.Where(WasLastLeader).Select(LogOf).FirstOrDefault();
        foreach (LogData? other in live.Select(LogOf))
        {
            if (other is not { LastRecordEpoch: >= 0 }) continue;
            if (DifferenceOf(log, other) is not { } offset || offset < log.HighWatermark) continue;
            if (ReferenceEquals(other, ofLeader)) return true;

            // An unclean election may have abandoned what a follower knows as committed.
            bool isOutdated = ofLeader?.LastRecordEpoch > other.LastRecordEpoch;
            if (offset < other.HighWatermark && log.HighWatermark >= 0 && !isOutdated) return true;
        }

        return false;
    }

    // An offset at which a log with a higher last epoch has another record than the other log; null if it may only be longer.
    private static long? DifferenceOf(LogData log, LogData other)
    {
        EpochStartData[] starts = [.. log.LastEpochs];
        int higher = Array.FindIndex(starts, start => start.Epoch > other.LastRecordEpoch);
        if (higher >= 0 && starts[higher].StartOffset < other.EndOffset) return starts[higher].StartOffset;
        return higher > 0 && starts[higher - 1].Epoch < other.LastRecordEpoch ? other.EndOffset - 1 : null;
    }

    // Without eligible leader replicas, the last leader stays in the ISR.
    private bool WasLastLeader(int broker) => partition.LastKnownElr.Contains(broker) || partition.Isr.Contains(broker);

    // Trust only the last leader's report. Other replicas may not know that the absent broker returned and fetched more.
    private bool IsKnownToBeBehind(int down, int lastLeader) => LogOf(lastLeader)?.AheadOf.Contains(down) == true;

    private bool MayHaveMore(int down, int[] live)
    {
        // A log that was restored together with the metadata looks complete, so after such a restore no report excuses a replica.
        if (RolledBackMetadata.IsDeclared(context.Image)) return true;

        // An acknowledged record is on min.insync.replicas replicas, so one of the complete logs has it if fewer are missing.
        LogData[] logs = [.. live.Select(LogOf).OfType<LogData>()];
        int missing = partition.Replicas.Length - logs.Count(log => !log.IsIncomplete);
        if (missing < context.MinInSyncReplicas(context.Image.Topic(id.TopicId)!.Name, partition.Replicas.Length)) return false;

        // All the most recent logs must agree. Perhaps only one of them knows that the absent broker returned and fetched more.
        LogData[] recent = Array.FindAll(logs, log => !logs.Any(other => IsAhead(other, log)));
        return partition.LastKnownElr.Contains(down) && (recent.Length == 0 || !recent.All(log => log.AheadOf.Contains(down)));
    }

    // A log whose records have all expired has no last epoch, but it is still ahead of one that ends before it.
    private static bool IsAhead(LogData log, LogData other) =>
        log.LastRecordEpoch >= 0 && other.LastRecordEpoch >= 0 && log.LastRecordEpoch != other.LastRecordEpoch
            ? log.LastRecordEpoch > other.LastRecordEpoch
            : log.EndOffset > other.EndOffset;

    private LogData? LogOf(int broker) => context.Logs.Find(id, partition.LeaderEpoch, context.Image.Brokers[broker]);

    private bool IsOverdue(int broker) => context.Logs.IsOverdue(id, partition.LeaderEpoch, context.Image.Brokers[broker]);

    private bool IsAboutToReport(int broker) => context.Sessions.IsStarting(broker) && context.Image.IsOwnBroker(broker);

    // Whether a broker owes a report. Older metadata may lack the registration of this controller; the reports follow its next one.
    private bool IsSilent(int broker) =>
        partition.Replicas.Length > 1
        && context.Image.Brokers[broker].IsOwn()
        && (partition.IsLastLeaderUnknown || context.Image.IsOwnController(context.Settings.NodeId))
        && LogOf(broker) is null;
}
