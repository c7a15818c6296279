using KafkaCompatBroker.Storage.Disks;

namespace KafkaCompatBroker.Storage.Spares;

/// <summary>Limits the blocks that the logs of one directory hold in advance. Thread-safe; calls may wait for the disk.</summary>
internal sealed class SpareBudget(DiskReserve reserve)
{
    // With more logs that fill their segments within minutes, the disk is the limit anyway.
    private const int LogsMax = 8;

    private readonly Lock _lock = new();
    private int _logs;
    private long _bytes;

    /// <summary>Whether the blocks must be given back, which is long before anything is deleted or refused for lack of space.</summary>
    public bool IsShort => !(reserve.SpareBytes() >= 2 * Volatile.Read(ref _bytes));

    public bool TryTake(long bytes)
    {
        long freeBytes = reserve.SpareBytes() ?? 0;
        lock (_lock)
        {
            if (_logs == LogsMax || freeBytes < 4 * (_bytes + bytes)) return false;
            (_logs, _bytes) = (_logs + 1, _bytes + bytes);
            return true;
        }
    }

    public void Give(long bytes)
    {
        lock (_lock) (_logs, _bytes) = (_logs - 1, _bytes - bytes);
    }
}
