namespace KafkaCompatBroker.Threading;

/// <summary>
/// Work that changes nothing until it commits, so that an unexpected exception only postpones it. The pauses grow, and the doctor names the
/// work until it succeeds. One attempt at a time.
/// </summary>
public sealed class RetriedWork(string work, string subject = "")
{
    private readonly FailingWork _failing = Supervisor.Current.Failing;
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));

    /// <summary>Returns the pause before the next attempt.</summary>
    public TimeSpan Failed(Exception cause, TimeSpan pauseMin = default)
    {
        _failing.Note(work, subject, cause);
        return TimeSpan.FromTicks(Math.Max(pauseMin.Ticks, _pause.Next().Ticks));
    }

    /// <summary>The work has succeeded, or is no longer needed.</summary>
    public void Reset()
    {
        _failing.Forget(work, subject);
        _pause.Reset();
    }
}
