using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// Decides for how long a log directory that was full or stalled gets no leadership back. Its replicas fetch and join the ISR meanwhile.
/// Pure and not thread-safe; times are milliseconds of a monotonic clock.
/// </summary>
public sealed class DirectoryProbation
{
    // A disk that fails again soon has to stay healthy for longer each time.
    private const long FirstProbationMs = 2_000;
    private const long ProbationMsMax = 300_000;
    private const int ProbationGrowth = 4;
    private const long RelapseWindowMs = 600_000;

    private bool _isFaulty;
    private long _probationMs;
    private long _endsMs = long.MinValue;

    /// <summary>The condition to report.</summary>
    /// <param name="observed">The condition of the directory now.</param>
    public DirectoryCondition Update(DirectoryCondition observed, long nowMs)
    {
        if (observed.IsFaulty() && !_isFaulty)
        {
            bool isRelapse = _probationMs > 0 && nowMs - _endsMs < RelapseWindowMs;
            _probationMs = isRelapse ? Math.Min(_probationMs * ProbationGrowth, ProbationMsMax) : FirstProbationMs;
        }

        if (_isFaulty) _endsMs = nowMs + _probationMs;
        _isFaulty = observed.IsFaulty();
        return observed == DirectoryCondition.Healthy && nowMs < _endsMs ? DirectoryCondition.OnProbation : observed;
    }
}
