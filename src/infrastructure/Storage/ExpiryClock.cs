using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// The clock of everything that a node deletes by age. It notices jumps of the wall clock by comparing it with the monotonic one, so it
/// must be read regularly, as housekeeping does. Thread-safe.
/// </summary>
public sealed class ExpiryClock
{
    private const long LoggedJumpMs = 60_000;

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RecentMinimum _lowest = new();
    private readonly RecentMinimum _highestNegated = new();
    private long? _offsetMs;

    /// <summary>It believes the time at which it is created.</summary>
    public ExpiryClock(TimeProvider time, ILogger logger)
    {
        (_time, _logger) = (time, logger);
        Read(wallClockMs: 0);
    }

    /// <param name="wallClockMs">The time at which the caller began its work. The clock may have been set back since.</param>
    public ExpiryTime Read(long wallClockMs)
    {
        long jumpMs;
        ExpiryTime now;
        lock (_lock)
        {
            // In this order, a pause between the two readings looks like a forward jump that ends at once.
            long nowMs = _time.MonotonicMs();
            long offsetMs = _time.GetUtcNow().ToUnixTimeMilliseconds() - nowMs;
            (jumpMs, _offsetMs) = (offsetMs - (_offsetMs ?? offsetMs), offsetMs);
            now = new(
                wallClockMs, Math.Min(wallClockMs, nowMs + _lowest.Add(offsetMs, nowMs)),
                Math.Max(wallClockMs, nowMs - _highestNegated.Add(-offsetMs, nowMs)), nowMs);
        }

        if (Math.Abs(jumpMs) > LoggedJumpMs) StorageLog.ClockJumped(_logger, jumpMs > 0 ? "forward" : "back", Math.Abs(jumpMs) / 1000);
        return now;
    }

    private sealed class RecentMinimum
    {
        // Rising in both parts. No value below an entry's has been seen since its time.
        private readonly List<(long SinceMs, long Value)> _steps = [];

        /// <summary>Returns the lowest value of the last <see cref="ExpiryTime.SettlingMs"/>.</summary>
        public long Add(long value, long nowMs)
        {
            long sinceMs = nowMs;
            for (; _steps is [.., var last] && last.Value >= value; _steps.RemoveAt(_steps.Count - 1)) sinceMs = last.SinceMs;
            _steps.Add((sinceMs, value));
            while (_steps is [_, var next, ..] && nowMs - next.SinceMs >= ExpiryTime.SettlingMs) _steps.RemoveAt(0);
            return _steps[0].Value;
        }
    }
}
