namespace KafkaCompatBroker.Suite.Reports;

/// <summary>What one run has found out about one target.</summary>
internal sealed record TargetResults(string Name, IReadOnlyList<Result> Results, IReadOnlyDictionary<ApiKey, ApiVersionRange> Offered)
{
    /// <summary>What two targets are compared by. A check that one of them did not exercise says nothing.</summary>
    public Dictionary<string, string> Outcomes() => Results
        .Where(result => result.HasPassed || result.Outcome == Outcome.Failed)
        .ToDictionary(result => result.Title, result => result.HasPassed ? "passed" : "FAILED");

    public Dictionary<string, string> Advertised() =>
        Offered.ToDictionary(api => $"advertised versions of {api.Key}", api => $"{api.Value.Lowest}-{api.Value.Highest}");
}
