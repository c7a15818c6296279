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

    /// <summary>Returns the pause before the next attempt.</summary>
    /// <param name="log">Called if the failure is to be logged.</param>
    /// <param name="isExpected">Whether a disk or a peer is the cause, rather than a bug.</param>
    public TimeSpan Failed(Exception cause, TimeSpan pauseMin, Action<Exception>? log, bool isExpected = false)
    {
        FailureTraits traits = isExpected ? FailureTraits.None : FailureTraits.Unexpected;
        if (_failing.Note(work, subject, cause.GetType().Name, traits)) log?.Invoke(cause);
        return TimeSpan.FromTicks(Math.Max(pauseMin.Ticks, _pause.Next().Ticks));
    }

    /// <summary>The work has succeeded, or is no longer needed.</summary>
    public void Reset()
    {
        _failing.Forget(work, subject);
        _pause.Reset();
    }
}
