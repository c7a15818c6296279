using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.SharedPartitions;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>A share coordinator with its log; replaces the broker's shell.</summary>
internal sealed class ShareStateRun
{
    private const int IntervalMs = 20_000;

    private readonly List<(long Offset, CoordinatorRecord Record)> _log = [];
    private readonly GroupRun _clock;
    private ShareStateShard _shard = null!;
    private long _endOffset;

    public ShareStateRun(GroupRun clock)
    {
        _clock = clock;
        Reload();
    }

    /// <summary>Records that are not pruned.</summary>
    public int LogLength => _log.Count;

    /// <summary>Another coordinator takes over from what is left of the log.</summary>
    public void Reload()
    {
        _shard = new(updatesPerSnapshot: 5, IntervalMs, IntervalMs);
        foreach ((long offset, CoordinatorRecord record) in _log) _shard.Apply(record, new(offset, _clock.WallClockMs));
        Step(step => _shard.Loaded(step, _clock.Image));
    }

    public ShareStateResult Ask(Action<ShareStateShard, ShardStep, Reply<ShareStateResult>> command)
    {
        GroupReply<ShareStateResult> reply = new();
        Step(step => command(_shard, step, reply));
        return reply.RequiredResponse;
    }

    /// <summary>Carries out what is due.</summary>
    public void Tick()
    {
        while (_shard.DeadlineMs <= _clock.NowMs) Step(_shard.Tick);
    }

    private void Step(Action<ShardStep> command)
    {
        ShardStep step = new(_clock.NowMs, _clock.WallClockMs);
        command(step);
        foreach (CoordinatorRecord record in step.Records)
        {
            _log.Add((_endOffset, record));
            _shard.Apply(record, new(_endOffset++, step.WallClockMs));
        }

        foreach (PruneShareState prune in step.Effects.OfType<PruneShareState>()) _log.RemoveAll(entry => entry.Offset < prune.Offset);
    }
}
