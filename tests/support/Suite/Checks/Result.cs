namespace KafkaCompatBroker.Suite.Checks;

internal enum Outcome
{
    Passed,

    /// <summary>The API version was sent only in requests that must be refused, and the errors were right.</summary>
    RefusalPassed,
    Failed,

    /// <summary>Not exercised, for a reason that the result gives.</summary>
    Skipped,

    /// <summary>The broker does not advertise the API version.</summary>
    NotOffered,
}

/// <summary>The result of one check or one test with a client.</summary>
internal sealed record Result(string Feature, string Name, Outcome Outcome, string Detail = "")
{
    public ApiVersion? Subject { get; init; }

    /// <summary>The real client that was used; null for the suite's own requests.</summary>
    public string? Client { get; init; }

    public TimeSpan Duration { get; init; }

    /// <summary>Values that no check prescribes, but that two targets should agree on.</summary>
    public IReadOnlyDictionary<string, string> Observed { get; init; } = new Dictionary<string, string>();

    public string Title => Client is null ? Name : $"{Client}: {Name}";

    public bool HasPassed => Outcome is Outcome.Passed or Outcome.RefusalPassed;
}
