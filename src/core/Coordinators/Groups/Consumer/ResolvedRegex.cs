namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>The topics that matched a regular expression at some time.</summary>
/// <param name="Version">The metadata offset at which the expression was resolved.</param>
/// <param name="TimestampMs">Wall-clock time of the resolution.</param>
internal sealed record ResolvedRegex(IReadOnlySet<string> Topics, long Version, long TimestampMs);
