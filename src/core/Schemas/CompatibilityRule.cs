namespace KafkaCompatBroker.Schemas;

/// <summary>What a subject's compatibility level and policy demand of a new version.</summary>
/// <param name="Versions">How many of the newest versions it is compared with.</param>
public readonly record struct CompatibilityRule(CompatibilityDirection Direction, CompatibilityPolicy Policy, int Versions)
{
    public static CompatibilityRule Of(string level, string? policy) => new(
        level.Split('_')[0] switch
        {
            "BACKWARD" => CompatibilityDirection.Backward,
            "FORWARD" => CompatibilityDirection.Forward,
            _ => CompatibilityDirection.Full,
        },
        policy == "LENIENT" ? CompatibilityPolicy.Lenient : CompatibilityPolicy.Strict,
        level == "NONE" ? 0 : level.EndsWith("_TRANSITIVE", StringComparison.Ordinal) ? int.MaxValue : 1);

    /// <summary>Whether it accepts a version that the other rule refuses, whatever their policies.</summary>
    public bool IsLooserThan(CompatibilityRule other) =>
        other.Versions > 0 && (Versions < other.Versions || !Direction.HasFlag(other.Direction));

    /// <summary>Those that count, the newest first.</summary>
    public IEnumerable<T> Choose<T>(IEnumerable<T> ascending) => ascending.Reverse().Take(Versions);
}
