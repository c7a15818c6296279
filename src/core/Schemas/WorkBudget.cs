namespace KafkaCompatBroker.Schemas;

/// <summary>
/// The work that one caller may ask of parsers, comparisons and codecs, over any number of calls. A step is about one token, node or
/// value: roughly 100 nanoseconds and 100 allocated bytes. One thread uses it at a time.
/// </summary>
/// <param name="stepsMax">The limit.</param>
/// <param name="hasGivenUp">Whether the caller has left or its time is over. It is asked at the first step and then now and again.</param>
public sealed class WorkBudget(long stepsMax = long.MaxValue, Func<bool>? hasGivenUp = null)
{
    private const int StepsBetweenQuestions = 1000;

    private long _nextQuestion;

    public long Steps { get; private set; }

    /// <exception cref="WorkBudgetException">The work is over the limit, or the caller has given up.</exception>
    public void Charge(long steps = 1)
    {
        Steps += steps;
        if (Steps > stepsMax) throw new WorkBudgetException($"The work takes more than {stepsMax} steps.", hasGivenUp: false);
        if (Steps < _nextQuestion) return;
        if (hasGivenUp?.Invoke() == true) throw new WorkBudgetException("The work was ended before it was complete.", hasGivenUp: true);
        _nextQuestion = Steps + StepsBetweenQuestions;
    }
}

/// <summary>Work was ended by its <see cref="WorkBudget"/>. This is no verdict on the schema or record: do not cache it.</summary>
public sealed class WorkBudgetException(string message, bool hasGivenUp) : Exception(message)
{
    /// <summary>True if the caller gave up, false if the steps ran out.</summary>
    public bool HasGivenUp => hasGivenUp;
}
