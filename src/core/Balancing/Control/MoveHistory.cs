using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>What this controller remembers of its moves. Losing it in a failover costs at most some additional moves.</summary>
internal sealed class MoveHistory
{
    // A replica that has moved is left alone for this long, so that changing disk usage does not move it back and forth.
    private const long SettledMs = 24 * 60 * 60 * 1000;

    // The files of a removed replica are deleted after file.delete.delay.ms, a minute by default, and the next report shows it.
    private const long DeletionMs = 120_000;

    // Moves that are slower than the producers would never end, so their rate doubles after these checks, up to this factor.
    private const long ProgressCheckMs = 30_000;
    private const int ChecksWithoutProgressMax = 3;
    private const int RateFactorMax = 8;

    private readonly Queue<(Move Move, long AtMs)> _started = new();
    private readonly Dictionary<(string Topic, int Partition), int[]> _settled = [];
    private readonly Queue<(Move Move, long AtMs)> _ended = new();
    private Dictionary<string, Move> _running = [];
    private (long BytesLeft, long AtMs, int Count) _check;

    /// <summary>The multiple of balance.bytes.per.second that is in force.</summary>
    public int RateFactor { get; private set; } = 1;

    public int[] Settled(string topic, int partition) => _settled.Count == 0 ? [] : _settled.GetValueOrDefault((topic, partition), []);

    public long DeletedBytes(int brokerId) => _ended.Where(ended => ended.Move.From == brokerId).Sum(static ended => ended.Move.Bytes);

    public void Started(Move move, long nowMs)
    {
        // A replica that had to be created somewhere may well have a better place.
        if (move.Goal is BalanceGoal.Evacuation or BalanceGoal.EvenLeaders || move.From == Move.NoBroker) return;
        _started.Enqueue((move, nowMs));
        _settled[(move.Topic, move.Partition)] = [.. Settled(move.Topic, move.Partition), move.From, move.To];
    }

    public void ForgetSettled()
    {
        _started.Clear();
        _settled.Clear();
    }

    /// <returns>Whether the last running move has just ended.</returns>
    public bool Observe(BalanceView view, DiskReports disks, long nowMs)
    {
        Dictionary<string, Move> running = view.Running.ToDictionary(static own => own.NoteName, own => own.Move with
        {
            Bytes = disks.SizeOf(own.Move.Topic, own.Move.Partition, own.Partition!.Replicas),
        });
        Move[] ended = _running.Where(before => !running.ContainsKey(before.Key)).ToArray(static before => before.Value);
        foreach (Move move in ended) _ended.Enqueue((move, nowMs));
        while (_ended.TryPeek(out var oldest) && nowMs - oldest.AtMs > DeletionMs) _ended.Dequeue();
        while (_started.TryPeek(out var oldest) && nowMs - oldest.AtMs > SettledMs)
        {
            (string, int) partition = (oldest.Move.Topic, _started.Dequeue().Move.Partition);
            if (_settled.Remove(partition, out int[]? brokers) && brokers.Length > 2) _settled[partition] = brokers[2..];
        }

        // Producers may write faster than the throttle allows to copy.
        long bytesLeft =
            view.Running.Where(own => view.Image.IsActive(own.Move.To) && disks.Has(own.Move.To)).Sum(own => BytesLeft(own, disks));
        if (ended.Length > 0 || bytesLeft == 0 || bytesLeft < _check.BytesLeft) _check = (bytesLeft, nowMs, 0);
        else if (nowMs - _check.AtMs >= ProgressCheckMs) _check = (bytesLeft, nowMs, _check.Count + 1);
        if (_check.Count == ChecksWithoutProgressMax)
        {
            RateFactor = Math.Min(2 * RateFactor, RateFactorMax);
            _check.Count = 0;
        }

        if (running.Count == 0) RateFactor = 1;
        _running = running;
        return ended.Length > 0 && running.Count == 0;
    }

    public static long BytesLeft(OwnMove own, DiskReports disks) => own.Move is not { To: not Move.NoBroker } move ? 0 : Math.Max(
        0, disks.SizeOf(move.Topic, move.Partition, own.Partition!.Replicas) - disks.SizeOn(move.To, move.Topic, move.Partition));
}
