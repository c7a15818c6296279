using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>Whether a log directory still has all that its last run wrote. Pure.</summary>
/// <param name="MissingLogs">The logs that have had records here and are in no directory now, each with an end that it had reached.</param>
/// <param name="HasLoss">Whether anything is known to be lost.</param>
/// <param name="PreviousBrokerEpoch">The epoch of the last run if it is certain that nothing is lost; otherwise -1.</param>
internal sealed record DirectoryVerdict((TopicPartition Name, long FormerEnd)[] MissingLogs, bool HasLoss, long PreviousBrokerEpoch)
{
    /// <param name="last">The last run.</param>
    /// <param name="logsChecksum">The <see cref="RunRecord.LogsChecksum"/> of the logs that were found.</param>
    /// <param name="loaded">Every log that was loaded from the directory.</param>
    /// <param name="notFound">The logs that its checkpoints list, and that no directory has.</param>
    public static DirectoryVerdict Of(
        LastRun last, ulong logsChecksum, IEnumerable<LogVerdict> loaded, IEnumerable<(TopicPartition Name, LogCheckpoint Noted)> notFound)
    {
        bool hasLoss = last.WasEmptied || loaded.Any(static log => log.HasLoss);
        bool wasClosed = last.Ending == RunEnding.Clean;

        // The checkpoints of a killed process still list the logs that it had just deleted. Its run record shows that none is missing.
        bool isAsKilled = last.Ending == RunEnding.Killed && !hasLoss && last.LogsChecksum == logsChecksum;

        // Apache Kafka does not rewrite the high watermarks of a directory that has lost its last partition.
        (TopicPartition, long)[] missing =
        [
            .. notFound.Select(log => (log.Name, End: Math.Max(log.Noted.RecoveryPoint, wasClosed ? 0 : log.Noted.HighWatermark)))
                .Where(log => log.End > 0 && !isAsKilled),
        ];
        hasLoss |= missing.Length > 0;
        return new(missing, hasLoss, !hasLoss && (wasClosed || isAsKilled) ? last.BrokerEpoch : -1);
    }
}
