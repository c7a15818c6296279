using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>
/// The history of one log: actions that follow from the seed, checks after each, and a final phase without faults in which all background
/// work must finish.
/// </summary>
internal sealed class LogHistory
{
    private const int Acts = 60;
    private const int RoundsMax = 100;
    private const int TransactionalProducer = 10;
    private const int IdempotentProducer = 20;

    private readonly SimulatedRandom _random;
    private readonly SimulatedRandom _overtaking;
    private readonly LogSwarm _swarm;
    private readonly LogAge _age;
    private readonly LogBroker _broker;
    private readonly BatchSource _source;
    private readonly List<Func<string>> _acts = [];
    private readonly List<string> _actions = [];
    private readonly Action<string>? _tell;
    private ExpectedLog _expected = new();
    private LogChecks _checks;
    private long _fullMs;
    private int _epoch;
    private short _producerEpoch;

    public LogHistory(ulong seed, Action<string>? tell, string? home, bool isWindows)
    {
        _tell = tell;
        _random = new SimulatedRandom(seed);
        _age = new LogAge(seed);
        _swarm = LogSwarm.Draw(_random.Fork(), onRealFiles: home is not null);
        _broker = new LogBroker(_random.Fork(), _swarm.Directories, _swarm.Settings[0], tell, home, isWindows);
        _source = new BatchSource(_random.Fork(), _swarm.Keys);
        _checks = new LogChecks(_expected);
        _overtaking = new SimulatedRandom(seed + (1UL << 32));
        foreach (SimulatedDisk disk in _broker.Disks) disk.BeforeWrite = OvertakeCompaction;
        DrawActs();
    }

    /// <summary>What was done so far.</summary>
    public IReadOnlyList<string> Actions => _actions;

    /// <summary>How many records the log had.</summary>
    public long Records => _expected.Records.Count;

    private long WallClockMs => _broker.Time.NowMs;
    private PartitionLog Log => _broker.Log;

    public void Run()
    {
        _tell?.Invoke($"{_swarm}\n{string.Join('\n', _swarm.Settings)}");
        if (_age.Draw(perThousand: 500) is > 0 and var firstOffset) StartAt(firstOffset);
        for (int at = 0; at < Acts; at++)
        {
            _broker.Time.NowMs += _random.Exponential(_swarm.PauseMs);
            Do(_random.Pick(_acts));
        }

        Settle();
    }

    // As a new replica does whose leader has deleted its old records.
    private void StartAt(long offset)
    {
        Log.TruncateFullyAndStartAt(offset, WallClockMs);
        _expected.Append([], offset);
        _expected.Start = _expected.HighWatermark = offset;
    }

    private void DrawActs()
    {
        void Add(bool isOn, int weight, Func<string> act)
        {
            for (; isOn && weight > 0; weight--) _acts.Add(act);
        }

        Add(true, 10, Append);
        Add(_swarm.HasTransactions, 4, EndTransaction);
        Add(_swarm.HasIdempotence || _swarm.HasTransactions, 1, Repeat);
        Add(_swarm.LagsBehind, 3, Replicate);
        Add(_swarm.DeletesRecords, 2, DeleteRecords);
        Add(_swarm.Settings.Count > 1, 1, ChangeSettings);
        Add(_swarm.Follows || _age.IsOld, 3, Follow);
        Add(_swarm.Follows, 1, Truncate);
        Add(true, 2, Tick);
        Add(true, 2, Clean);
        Add(true, 2, Work);
        Add(true, 1, Flush);
        Add(true, 1, RestartInOrder);
        Add(_swarm.IsKilled, 1, Kill);
        Add(_swarm.LosesPower, 1, LosePower);
        Add(_swarm.Directories > 1, 3, Move);
        Add(_swarm.IsRecreated, 1, Recreate);
        Add(_swarm.RunsFull, 1, Fill);
    }

    private void Do(Func<string> act)
    {
        _actions.Add(act.Method.Name);
        string what;
        try
        {
            if (_swarm.IsKilled && _random.Next(15) == 0) _broker.KillSoon(_random.Next(1, 25));
            what = act();
            if (_broker.IsDead) throw new KilledException();
            _broker.Spare();
        }
        catch (KilledException)
        {
            // What was deleted is there again when a move ends before the checkpoint of the other directory.
            if (act == Move) _expected.DurableStart = 0;
            what = Reopen($"{act.Method.Name}, killed", _swarm.LosesPower && _random.Next(2) == 0);
        }
        catch (DiskFullException) when (_broker.Disks.Any(disk => disk.IsFull))
        {
            what = $"{act.Method.Name}, no room";
        }

        _actions[^1] = $"{WallClockMs % 10_000_000}: {what}";
        string offsets = $"[{Log.LogStartOffset}, {Log.LastStableOffset}, {Log.HighWatermark}, {Log.LogEndOffset})";
        _tell?.Invoke($"{_actions[^1]}    {offsets} in {Log.SegmentCount}");
        Check();
    }

    private void Check()
    {
        _checks.CheckOffsets(Log);
        _expected.DurableEnd = Math.Max(_expected.DurableEnd, Log.RecoveryPoint);
        if (_random.Next(4) == 0) _checks.CheckRecords(Log, _random);
    }

    private string Append()
    {
        bool isTransactional = _swarm.HasTransactions && _random.Next(2) == 0;
        bool isIdempotent = isTransactional || (_swarm.HasIdempotence && _random.Next(2) == 0);
        long producerId = (isTransactional ? TransactionalProducer : IdempotentProducer) + _random.Next(3);
        RecordBatchOptions options = new();
        if (isIdempotent)
        {
            // The log may have forgotten a producer whose records are all gone; such a producer starts with a new epoch.
            ExpectedRecord? last = _expected.LastOf(producerId);
            bool isKnown = last is not null && _expected.IsRemembered(last);
            if (!isKnown && _expected.Open.ContainsKey(producerId)) return $"{producerId} is in doubt";
            options = isKnown ? BatchSource.Of(producerId, last!.ProducerEpoch, last.Sequence + 1, isTransactional)
                : BatchSource.Of(producerId, ++_producerEpoch, 0, isTransactional);
        }

        if (_random.Next(20) == 0) Log.BeginEpoch(++_epoch);
        long appendTimeMs = _broker.Config.TimestampType == TimestampType.LogAppendTime ? WallClockMs : -1;
        (byte[] bytes, List<ExpectedRecord> records) =
            _source.Draw(options, _expected.End, _epoch, WallClockMs, appendTimeMs, _broker.Config.IsCompacted);
        return Append(records, () => Log.Append(bytes, new AppendContext(_epoch, AppendOrigin.Client, WallClockMs)));
    }

    private string Append(List<ExpectedRecord> records, Func<AppendOutcome> append)
    {
        _expected.Expect(records);
        AppendOutcome outcome = append();
        if (outcome.Error == ErrorCode.KafkaStorageError && _broker.Disks.Any(disk => disk.IsFull))
        {
            _expected.Forget();
            return "append refused";
        }

        if (outcome.Error != ErrorCode.None || outcome.IsDuplicate || outcome.BaseOffset != records[0].BatchOffset)
        {
            throw new InvariantViolation("Append", $"{outcome} for {records[0].Facts}");
        }

        _expected.Append(records, outcome.LastOffset + 1);
        if (_expected.End - Log.RecoveryPoint >= _broker.Config.FlushMessages)
        {
            throw new InvariantViolation("FlushMessages", $"{_expected.End - Log.RecoveryPoint} records are not on the device");
        }

        if (!_swarm.LagsBehind) Replicate(_expected.End);
        string keys = string.Join(' ', records.Select(record => record.Facts.Key));
        return $"append {keys} at {records[0].Offset} of {records[0].Facts.ProducerId}";
    }

    private string EndTransaction()
    {
        if (_expected.Open.Count == 0) return "no transaction";
        long producerId = _random.Pick([.. _expected.Open.Keys]);
        bool commits = _random.Next(2) == 0;
        byte[] marker = ControlRecords.EndTransactionMarker(
            commits, producerId, _expected.LastOf(producerId)!.ProducerEpoch, 0, WallClockMs);
        RecordFacts facts = new(_expected.End, WallClockMs, _epoch, producerId, -1, -1, commits);
        List<ExpectedRecord> records = [new ExpectedRecord(facts) { BatchOffset = _expected.End, AppendedMs = WallClockMs }];
        string what = Append(records, () => Log.Append(marker, new AppendContext(_epoch, AppendOrigin.Coordinator, WallClockMs)));
        return $"{(commits ? "commit" : "abort")}: {what}";
    }

    // A producer resends its last batch because it did not receive the response.
    private string Repeat()
    {
        ExpectedRecord? last = _expected.LastOf((_random.Next(2) == 0 ? TransactionalProducer : IdempotentProducer) + _random.Next(3));
        if (last is null || !_expected.IsRemembered(last)) return "nothing to repeat";
        if (last.BatchOffset < _expected.Start || _expected.Open.ContainsKey(last.Facts.ProducerId)) return "nothing to repeat";
        int count = (int)(last.Offset - last.BatchOffset) + 1;
        RecordBatchBuilder builder = new(
            BatchSource.Of(last.Facts.ProducerId, last.ProducerEpoch, last.Sequence - count + 1, last.IsTransactional));
        for (int at = 0; at < count; at++) builder.Append(WallClockMs, [0, 0, 0, 0], null);
        AppendOutcome outcome = Log.Append(builder.Build(), new AppendContext(_epoch, AppendOrigin.Client, WallClockMs));
        if (!outcome.IsDuplicate || outcome.BaseOffset != last.BatchOffset || outcome.LastOffset != last.Offset)
        {
            throw new InvariantViolation("Duplicate", $"{outcome} for {last.Facts}");
        }

        return $"repeat {last.BatchOffset}";
    }

    private string Replicate()
    {
        // Whole batches are replicated.
        long offset = _random.NextInt64(_expected.HighWatermark, _expected.End + 1);
        long next = _expected.Records.FirstOrDefault(record => record.BatchOffset >= offset)?.BatchOffset ?? _expected.End;

        // No replica's log ends at the far side of a gap that compaction has taken years to leave.
        long before = _expected.Records.LastOrDefault(record => record.Offset < next)?.Offset + 1 ?? 0;
        return Replicate(next - before > int.MaxValue / 2 ? Math.Max(before, _expected.HighWatermark) : next);
    }

    private string Replicate(long highWatermark)
    {
        _expected.HighWatermark = highWatermark;
        Log.UpdateHighWatermark(highWatermark);
        return $"high watermark {highWatermark}";
    }

    private string DeleteRecords() => DeleteRecords(_random.NextInt64(_expected.Start, _expected.HighWatermark + 1));

    private string DeleteRecords(long offset)
    {
        // The process may be killed when the new start is recorded but not yet acknowledged.
        _expected.LatestStart = offset;
        if (!Log.AdvanceLogStartOffset(offset)) throw new InvariantViolation("DeleteRecords", $"refused at {offset}");
        (_expected.Start, _expected.LatestStart) = (offset, 0);
        return $"delete records below {offset}";
    }

    private string ChangeSettings()
    {
        _broker.Config = _random.Pick(_swarm.Settings);
        return $"settings {_swarm.Settings.ToList().IndexOf(_broker.Config)}";
    }

    // Batches come from a leader, whose cleaner may have left holes.
    private string Follow()
    {
        if (_random.Next(4) == 0) _epoch++;
        long offset = _expected.End + _age.Draw(perThousand: 400) + (_broker.Config.IsCompacted ? _random.Next(2) * _random.Next(4) : 0);
        RecordBatchOptions options = new() { BaseOffset = offset, PartitionLeaderEpoch = _epoch };
        (byte[] bytes, List<ExpectedRecord> records) = _source.Draw(options, offset, _epoch, WallClockMs, -1, _broker.Config.IsCompacted);
        return $"follow: {Append(records, () => Log.AppendFromLeader(bytes, WallClockMs))}";
    }

    // A follower truncates only records that were not replicated.
    private string Truncate()
    {
        Heal();
        long first = _expected.Records.FirstOrDefault(record => record.BatchOffset >= _expected.Replicated)?.BatchOffset ?? _expected.End;
        long offset = _random.NextInt64(first, _expected.End + 1);
        _expected.BeginTruncation(offset);
        long least = _expected.Records.Count == 0 ? 0 : _expected.Records[^1].MayBeGone ? 0 : _expected.Records[^1].Offset + 1;
        Log.TruncateTo(offset, WallClockMs);
        if (Log.LogEndOffset > offset || Log.LogEndOffset < least)
        {
            throw new InvariantViolation("Truncate", $"to {offset} gives {Log.LogEndOffset}, {least} at least");
        }

        _expected.EndTruncation(Log.LogEndOffset);
        _epoch++;
        return $"truncate to {offset}";
    }

    private string Tick()
    {
        _expected.LatestStart = LogRules.LatestStart(_expected, Log, WallClockMs);
        _broker.Store.Tick(WallClockMs);

        // The flush that flush.ms asks for is background work.
        if (_broker.Config.FlushMs != long.MaxValue) _broker.DoBackgroundWork(int.MaxValue);
        if (_broker.IsDead) throw new KilledException();
        TakeStart();
        if (_broker.Disks.Any(disk => disk.IsFull)) return $"tick at {_fullMs = WallClockMs}";
        (_expected.DurableStart, _expected.NotedHighWatermark) = (_expected.Start, _expected.HighWatermark);
        _checks.CheckExpired(Log, WallClockMs);
        _checks.CheckFlushed(Log, WallClockMs, _fullMs);
        return "tick";
    }

    private void TakeStart()
    {
        if (Log.LogStartOffset < _expected.Start || Log.LogStartOffset > Math.Max(_expected.Start, _expected.LatestStart))
        {
            throw new InvariantViolation(
                "Retention", $"the start moved from {_expected.Start} to {Log.LogStartOffset}, above {_expected.LatestStart}");
        }

        (_expected.Start, _expected.LatestStart) = (Log.LogStartOffset, 0);
    }

    private string Clean()
    {
        CleanerOptions options = new() { DedupeBufferBytes = _random.Next(2) == 0 ? 500 : 10_000 };
        int rounds = 0;
        while (CleanNext(options))
        {
            if (++rounds == RoundsMax) throw new InvariantViolation("Endless", $"the cleaner is not done after {rounds} rounds");
        }

        if (rounds > 0) _checks.CheckRecords(Log, _random);
        return $"{rounds} rounds of compaction";
    }

    private bool CleanNext(CleanerOptions options)
    {
        long end = LogRules.AllowCompaction(_expected, Log, WallClockMs, out List<ExpectedRecord> allowed);
        if (!_broker.Store.CleanNext(options, WallClockMs))
        {
            if (!_broker.IsDead) allowed.ForEach(record => record.MayBeGone = false);
            return false;
        }

        _expected.CleanedUpTo = Math.Max(_expected.CleanedUpTo, Math.Min(end, Log.CleanedUpTo));
        return true;
    }

    // The first segments vanish while the cleaner writes. It holds no lock of the log then.
    private void OvertakeCompaction(string path)
    {
        if (!path.EndsWith(".log.cleaned", StringComparison.Ordinal) || !_swarm.DeletesRecords || !_overtaking.Chance(200)) return;
        long end = Math.Min(Log.UpperBoundAt(Log.LogStartOffset), _expected.HighWatermark);
        while (end < _expected.HighWatermark && _overtaking.Chance(400)) end = Math.Min(Log.UpperBoundAt(end), _expected.HighWatermark);
        DeleteRecords(end);
        Tick();
    }

    private string Work() => _broker.DoBackgroundWork(_random.Next(1, 5));

    private string Flush()
    {
        Log.Flush();
        _expected.Flushed();
        return "flush";
    }

    private string Fill()
    {
        SimulatedDisk disk = _random.Pick(_broker.Disks);
        disk.IsFull = !disk.IsFull;
        return $"{disk.Root} is {(disk.IsFull ? "full" : "not full")}";
    }

    private void Heal() => Array.ForEach(_broker.Disks, disk => disk.IsFull = false);

    private string Move() => Move(_random.Next(1, 10));

    private string Move(int pieces)
    {
        Heal();
        string what = _broker.Move(pieces);
        // A copy that was begun before a crash may lack deleted records that the crash brought back.
        if (Log.LogStartOffset <= _expected.HighestStart) _expected.Start = Math.Max(_expected.Start, Log.LogStartOffset);
        _expected.HighWatermark = Math.Max(_expected.HighWatermark, _expected.Start);
        return what;
    }

    private string Recreate()
    {
        _broker.Spare();
        Heal();
        _broker.Recreate();
        _expected = new ExpectedLog();
        _checks = new LogChecks(_expected);
        return "delete and create";
    }

    private string RestartInOrder()
    {
        Heal();
        _broker.Close();
        _broker.Spare();
        _expected.Flushed();
        (_expected.DurableStart, _expected.NotedHighWatermark) = (_expected.Start, _expected.HighWatermark);
        string damaged = _swarm.LosesIndexes ? _broker.DamageIndexes() : "";
        return Reopen($"restart {damaged}", losesPower: _swarm.LosesPower && _random.Next(4) == 0);
    }

    private string Kill() => Reopen("killed", losesPower: false);
    private string LosePower() => Reopen("lost power", losesPower: true);

    private string Reopen(string why, bool losesPower)
    {
        _broker.Restart(losesPower);
        if (!losesPower && Log.HighWatermark > Math.Max(_expected.HighWatermark, _expected.NotedHighWatermark))
        {
            throw new InvariantViolation("HighWatermark", $"{Log.HighWatermark} after {why}, never above {_expected.HighWatermark}");
        }

        _expected.HighWatermark = Log.HighWatermark;
        _expected.Reopened(_checks.ReadAll(Log), Log.LogStartOffset, Log.LogEndOffset, losesPower);
        _checks.CheckRecords(Log, _random);
        return losesPower ? $"{why}, power lost" : why;
    }

    private void Settle()
    {
        _actions.Add("settle");
        Heal();
        while (_expected.Open.Count > 0) EndTransaction();
        Replicate(_expected.End);
        _broker.Config = _broker.Config with { MinCleanableDirtyRatio = 0 };
        if (_broker.IsMoving) Move(int.MaxValue);

        // With max.compaction.lag.ms, an expired tombstone starts a round of its own, after which retention may delete its segment.
        int rounds = _broker.Config.MaxCompactionLagMs == long.MaxValue ? 3 : 4;
        for (int round = 0; round < rounds; round++) Rest();
        _checks.CheckRecords(Log, _random);
        long changes = _broker.Changes;
        Rest();
        if (_broker.Changes != changes)
        {
            throw new InvariantViolation("Restless", $"{_broker.Changes - changes} changes of the disk with nothing to do");
        }

        _checks.CheckQuiescent(_broker);
        Reopen("last start", losesPower: false);
    }

    private void Rest()
    {
        _broker.Time.NowMs += 2 * LogSwarm.LongestMs;
        _broker.DoBackgroundWork(int.MaxValue);
        Tick();
        Clean();
        _broker.DoBackgroundWork(int.MaxValue);
        _checks.CheckOffsets(Log);
    }
}
