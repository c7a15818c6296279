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
    private const long DebtMsMax = 30 * MsPerTick;

    private readonly Queue<Action> _writes = new();
    private long _msLeft;
    private bool _isWriting;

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
        lock (_writes) _msLeft = Math.Clamp(_msLeft + MsPerTick, -DebtMsMax, MsPerTick);
        PostNext();
    }

    private void PostNext()
    {
        Action? write;
        lock (_writes)
        {
            if (_isWriting || _msLeft <= 0 || !_writes.TryDequeue(out write)) return;
            _isWriting = true;
        }

        lane.Post(() =>
        {
            long beganMs = time.MonotonicMs();
            write();
            lock (_writes) (_isWriting, _msLeft) = (false, _msLeft - (time.MonotonicMs() - beganMs));
            PostNext();
        });
    }
}
