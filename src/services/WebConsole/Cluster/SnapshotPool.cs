using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>What keeps a snapshot between calls.</summary>
internal interface ISnapshotHolder
{
    /// <summary>When a user last asked for it, on a monotonic clock.</summary>
    long UsedAtMs { get; }

    void Drop();
}

/// <summary>
/// Limits the memory of the snapshots of all sessions. Those that were used longest ago are dropped, and are taken again when their users
/// return. The last one stays even if it is larger than the limit, because every call would otherwise take a new one. Thread-safe.
/// </summary>
internal sealed class SnapshotPool
{
    // The responses from which a snapshot is made are about as large again.
    private const int TakingFactor = 2;

    private readonly Dictionary<ISnapshotHolder, long> _kept = [];
    private readonly AsyncGate _taking;
    private readonly long _bytesMax;

    // The largest recent size. Users see different parts of the cluster, so it fades slowly. Until one is known, they take turns.
    private long _expectedBytes = -1;

    public SnapshotPool(long bytesMax)
    {
        _bytesMax = bytesMax;
        _taking = new(() => Volatile.Read(ref _expectedBytes) is > 0 and var bytes
            ? (int)Math.Clamp(bytesMax / (TakingFactor * bytes), 1, int.MaxValue) : 1);
    }

    /// <summary>Admits as many snapshots to be taken at once as fit.</summary>
    public Task<AsyncGate.Pass> EnterAsync() => _taking.EnterAsync(CancellationToken.None);

    /// <summary>Counts a new snapshot in place of its holder's last one.</summary>
    public void Keep(ISnapshotHolder holder, long bytes)
    {
        List<ISnapshotHolder> dropped = [];
        lock (_kept)
        {
            Volatile.Write(ref _expectedBytes, Math.Max(bytes, _expectedBytes / 8 * 7));
            _kept[holder] = bytes;
            while (_kept.Count > 1 && _kept.Values.Sum() > _bytesMax)
            {
                dropped.Add(_kept.Keys.MinBy(static each => each.UsedAtMs)!);
                _kept.Remove(dropped[^1]);
            }
        }

        dropped.ForEach(static each => each.Drop());
    }

    public void Forget(ISnapshotHolder holder)
    {
        lock (_kept) _kept.Remove(holder);
    }
}
