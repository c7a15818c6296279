namespace KafkaCompatBroker.Threading;

/// <summary>
/// Allows a burst of log lines and after that a few a second, so that neither a repeating fault nor a hostile peer can fill the log.
/// Thread-safe.
/// </summary>
public sealed class LogBudget(int burstLines, int linesPerSecond)
{
    private readonly Lock _lock = new();
    private long _spentLines;
    private long _refilledAtMs;
    private long _suppressed;

    /// <summary>Whether a line may be written, and if so how many were suppressed since the last one.</summary>
    public bool TryPass(long nowMs, out long suppressed)
    {
        lock (_lock)
        {
            long earnedLines = (nowMs - _refilledAtMs) * linesPerSecond / 1000;
            if (earnedLines > 0 || _spentLines == 0)
            {
                _spentLines = Math.Max(0, _spentLines - Math.Max(0, earnedLines));
                _refilledAtMs = nowMs;
            }

            suppressed = 0;
            if (_spentLines >= burstLines)
            {
                _suppressed++;
                return false;
            }

            _spentLines++;
            suppressed = _suppressed;
            _suppressed = 0;
            return true;
        }
    }
}
