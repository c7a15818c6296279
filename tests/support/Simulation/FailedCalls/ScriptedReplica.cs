using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Compaction;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.FailedCalls;

/// <summary>
/// One real replica on an in-memory disk, with the operations that a broker performs on it. Every step names a goal, so that it can be
/// retried after a failure or a restart; it returns false when the goal was not reached.
/// </summary>
internal sealed class ScriptedReplica
{
    private const int LocalId = 0;
    private const int OtherId = 1;
    private const int FollowerEpoch = 9;

    private static readonly TopicPartition Name = new("topic", 0);
    private static readonly Uuid TopicId = new(1, 7);

    private readonly SimulatedTime _time = new();
    private readonly LogConfig _config;
    private SimulatedLane _lane = new();
    private LogStore _store;
    private Partition _partition;
    private int _partitionEpoch;

    public ScriptedReplica(bool flushesEveryAppend)
    {
        Disk = new SimulatedDisk("/disk", new SimulatedProcess(), () => _time.NowMs);
        _config = new LogConfig
        {
            SegmentBytes = 280,
            IndexIntervalBytes = 100,
            FileDeleteDelayMs = 1,
            MinCleanableDirtyRatio = 0,
            FlushMessages = flushesEveryAppend ? 1 : long.MaxValue,
        };
        (_store, _partition) = Open();
    }

    public SimulatedDisk Disk { get; }

    public PartitionLog Log => _partition.Log;

    /// <summary>What the log is a part of now.</summary>
    public ScriptedLog Expected { get; private set; } = new(LaterEpoch: 1);

    /// <summary>Everything below was reported as written.</summary>
    public long ReportedEnd { get; private set; }

    public long CompactedEnd { get; private set; }

    public long DeletedBefore { get; private set; }

    public PartitionView View => _partition.View(currentLeaderEpoch: -1, mustLead: false, ReadLimit.LogEnd);

    public void Restart(SimulatedRandom? powerLoss)
    {
        Disk.CloseAll();
        if (powerLoss is not null) Disk.LosePower(powerLoss);
        _lane = new SimulatedLane();
        (_store, _partition) = Open();
    }

    /// <summary>Accepts the records lost in a power loss, so that later checks do not report them.</summary>
    public void AcceptEnd() => ReportedEnd = Math.Min(ReportedEnd, Log.LogEndOffset);

    /// <summary>As the leader. A batch that was refused is sent again, as an idempotent producer does.</summary>
    public bool Produce(long end)
    {
        for (; ReportedEnd < end; ReportedEnd++)
        {
            long offset = ReportedEnd;
            if (!IsSynced()) return false;
            if (ScriptedLog.IsMarker(offset) && offset < Log.LogEndOffset) continue;
            Assign(LocalId, Expected.EpochAt(offset));
            AppendOutcome outcome = ScriptedLog.IsMarker(offset)
                ? _partition.AppendMarker(Expected.Sent(offset), transactionVersion: 1, _time.NowMs, out _)
                : _partition.Append(Expected.Sent(offset), acks: -1, _time.NowMs, allowsZstd: true, out _);
            if (outcome.Error is not (ErrorCode.None or ErrorCode.KafkaStorageError))
            {
                throw new InvariantViolation("Append", $"{outcome.Error} for {offset} in [{Log.LogStartOffset}, {Log.LogEndOffset})");
            }

            if (outcome.Error != ErrorCode.None || _partition.HighWatermark <= offset) return false;
            if (outcome.BaseOffset != offset) throw new InvariantViolation("Offset", $"{offset} is appended at {outcome.BaseOffset}");
        }

        Assign(LocalId, Expected.EpochAt(end - 1));
        return true;
    }

    /// <summary>As a follower, two batches a fetch.</summary>
    public bool Copy(long end, long highWatermark, long leaderStart = 0)
    {
        do
        {
            if (!IsSynced()) return false;
            long from = Log.LogEndOffset;
            FetchResponse.PartitionData response = new()
            {
                Records = Enumerable.Range((int)from, (int)Math.Clamp(end - from, 0, 2)).SelectMany(at => Expected.Stored(at)).ToArray(),
                HighWatermark = highWatermark,
                LogStartOffset = leaderStart,
            };
            if (Follower().Append(response, _time.NowMs, out _) != ErrorCode.None || !_partition.IsReadyToFetch) return false;
            ReportedEnd = Log.LogEndOffset;
        }
        while (Log.LogEndOffset < end);
        return true;
    }

    /// <summary>As a follower whose new leader has other records in the place of those of the later epoch.</summary>
    public bool Diverge()
    {
        ReportedEnd = Math.Min(ReportedEnd, ScriptedLog.LaterEpochStart);
        Follower().TruncateTo(epoch: 0, ScriptedLog.LaterEpochStart, _time.NowMs);
        Expected = new ScriptedLog(LaterEpoch: 2);
        return Log.LogEndOffset <= ScriptedLog.LaterEpochStart;
    }

    /// <summary>As a follower whose leader has deleted all that the copy has.</summary>
    public bool StartAnew(long leaderStart)
    {
        ReportedEnd = 0;
        Follower().TruncateToLeaderRange(leaderStart, leaderStart + 10, _time.NowMs);
        return Log.LogStartOffset == leaderStart;
    }

    public bool DeleteRecords(long before) => _partition.DeleteRecordsBefore(DeletedBefore = before, out _, out _) == ErrorCode.None;

    public bool Compact()
    {
        CompactedEnd = Log.LogEndOffset;
        Log.Config = _config with { IsCompacted = true };
        _store.CleanNext(new CleanerOptions { DedupeBufferBytes = 4096 }, _time.NowMs);
        Log.Config = _config;
        return Log.CleanedUpTo > 0;
    }

    /// <summary>Flushes of full segments, checkpoints, retention and delayed deletions.</summary>
    public bool RunPeriodicTasks()
    {
        _time.NowMs += 10;
        _store.Tick(_time.NowMs);
        _lane.Run();
        return true;
    }

    // The periodic work of a partition repeats a sync that has failed.
    private bool IsSynced()
    {
        _partition.MaybeShrinkIsr(_time.NowMs);
        return _partition.IsReadyToFetch;
    }

    private LocalFollower Follower()
    {
        Assign(OtherId, FollowerEpoch);
        return new LocalFollower(_partition, OtherId, FollowerEpoch, new ReplicationThrottle(new ByteRate(2, 1_000), _time));
    }

    private void Assign(int leader, int epoch) =>
        _partition.Assign(new PartitionAssignment(leader, epoch, ++_partitionEpoch, [LocalId, OtherId], [leader]), 1, _time.NowMs);

    private (LogStore Store, Partition Partition) Open()
    {
        LogStoreOptions options = new()
        {
            Directories = [Disk.Root],
            RecoveryThreads = 1,
            OffsetCheckpointMs = 1,
            LogStartCheckpointMs = 1,
            HighWatermarkCheckpointMs = 1,
            RetentionCheckMs = 1,
            InitialTaskDelayMs = 1,
            HousekeepingMs = 1,
            RecoveryStateMs = 0,
            RecoveryStateBytesMin = 1,
        };
        LogStore store = LogStore.Open(options, _time, NullLogger.Instance, _ => Disk, _ => _lane);
        store.Load(_ => _config);
        store.BeginRun(brokerEpoch: 1);
        return (store, new Partition(Name, TopicId, LocalId, store.GetOrCreate(Name, TopicId, _config)));
    }
}
