namespace KafkaCompatBroker.Threading;

/// <summary>
/// Work that changes nothing until it commits, so that an unexpected exception only postpones it. The pauses grow, and the doctor names the
/// work until it succeeds. One attempt at a time.
/// </summary>
/// <param name="failing">Null for <see cref="FailingWork.OfNode"/>.</param>
public sealed class RetriedWork(string work, string subject = "", FailingWork? failing = null)
{
    private readonly FailingWork _failing = failing ?? FailingWork.OfNode;
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));

    /// <summary>When the attempt that <see cref="Postpone"/> has put off is due; null if there is none.</summary>
    public long? DueMs { get; private set; }

    /// <summary>Returns the pause before the next attempt.</summary>
    /// <param name="log">Called if the failure is to be logged.</param>
    public TimeSpan Failed(Exception cause, TimeSpan pauseMin, Action<Exception>? log, FailureTraits traits = FailureTraits.Unexpected)
    {
        if (_failing.Note(work, subject, cause.GetType().Name, traits)) log?.Invoke(cause);
        return TimeSpan.FromTicks(Math.Max(pauseMin.Ticks, _pause.Next().Ticks));
    }

    /// <summary>As <see cref="Failed"/>, for work on files whose owner has no timer, and asks for <see cref="DueMs"/> instead.</summary>
    /// <param name="fromMs">When the pause begins, on the owner's clock.</param>
    public void Postpone(Exception cause, long fromMs, TimeSpan pauseMin, Action<Exception> log)
    {
        FailureTraits traits = cause is IOException or UnauthorizedAccessException ? FailureTraits.None : FailureTraits.Unexpected;
        DueMs = fromMs + (long)Failed(cause, pauseMin, log, traits).TotalMilliseconds;
    }

    /// <summary>An attempt begins, so no other is due until its outcome is known.</summary>
    public void Begin() => DueMs = null;

    /// <summary>The work has succeeded, or is no longer needed.</summary>
    public void Reset()
    {
        DueMs = null;
        _failing.Forget(work, subject);
        _pause.Reset();
    }
}
