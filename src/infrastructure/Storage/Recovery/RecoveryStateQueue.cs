using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Writes the recovery states of one log directory, one at a time and in at most a tenth of the time. Each takes several syncs, so with
/// thousands of busy logs, or on a slow disk, the states get older and the appends keep the disk. Thread-safe.
/// </summary>
internal sealed class RecoveryStateQueue(IStorageLane lane, TimeProvider time, LogStoreOptions options)
{
    private const long MsPerTick = 100;

    // One stall of the disk must not stop the work for hours.
    private const int StallTicks = 30;
    private const long DebtMsMax = StallTicks * MsPerTick;

    private readonly Queue<Action> _writes = new();
    private long _msLeft;
    private int _running;
    private long _ticksSincePost;

    /// <inheritdoc cref="LogStoreOptions.RecoveryStateBytesMin"/>
    public int BytesMin => options.RecoveryStateBytesMin;

    /// <inheritdoc cref="LogStoreOptions.RecoveryStateMs"/>
    public long IntervalMs => options.RecoveryStateMs;

    /// <summary>The write must not throw.</summary>
    public void Add(Action write)
    {
        lock (_writes) _writes.Enqueue(write);
    }

    /// <summary>Call it about once a second.</summary>
    public void Tick()
    {
        lock (_writes) (_msLeft, _ticksSincePost) = (Math.Clamp(_msLeft + MsPerTick, -DebtMsMax, MsPerTick), _ticksSincePost + 1);
        PostNext();
    }

    private void PostNext()
    {
        Action? write;
        lock (_writes)
        {
            // The other logs go on beside a write that hangs.
            if (_running >= (_ticksSincePost > StallTicks ? 2 : 1) || _msLeft <= 0 || !_writes.TryDequeue(out write)) return;
            if (_running++ == 0) _ticksSincePost = 0;
        }

        lane.Post(() =>
        {
            long beganMs = time.MonotonicMs();
            write();
            lock (_writes) (_running, _msLeft) = (_running - 1, _msLeft - (time.MonotonicMs() - beganMs));
            PostNext();
        });
    }
}
