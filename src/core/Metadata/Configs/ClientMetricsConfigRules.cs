using System.Globalization;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Validates a client metrics subscription (KIP-714).</summary>
public static class ClientMetricsConfigRules
{
    private const int IntervalLeastMs = 100;
    private const int IntervalMostMs = 3_600_000;

    private static readonly string[] MatchKeys =
    [
        "client_instance_id", "client_id", "client_software_name", "client_software_version", "client_source_address", "client_source_port",
    ];

    /// <summary>The value of interval.ms; null if it is not set or invalid.</summary>
    internal static int? IntervalMsOf(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int ms) && ms is >= IntervalLeastMs and <= IntervalMostMs ? ms : null;

    /// <summary>Checks the properties that a subscription would have.</summary>
    public static ConfigProblem? Check(IReadOnlyDictionary<string, string> configs)
    {
        foreach ((string name, string text) in configs.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            if (ConfigDefinitions.ClientMetrics.Find(name) is not { } definition)
            {
                return ConfigProblem.Request($"Unknown client metrics configuration: {name}");
            }

            if (definition.Parse(text, out object? value) is { } reason) return ConfigProblem.Config(reason);
            if (value is int intervalMs && (intervalMs < IntervalLeastMs || intervalMs > IntervalMostMs))
            {
                return ConfigProblem.Request(
                    $"Invalid value {text} for interval.ms, interval must be between {IntervalLeastMs} and {IntervalMostMs} (1 hour)");
            }

            if (name == "match" && Array.Find((string[])value!, static pattern => Matches(pattern, static _ => "") is null) is { } bad)
            {
                return ConfigProblem.Config($"Illegal client matching pattern: {bad}");
            }
        }

        return null;
    }

    /// <summary>Whether a client matches one item of match, <c>KEY=REGEX</c>; null if the item is invalid.</summary>
    internal static bool? Matches(string pattern, Func<string, string> valueOfKey)
    {
        const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;
        if (pattern.Split('=', 2, StringSplitOptions.TrimEntries) is not [var key, var expression] || !MatchKeys.Contains(key)) return null;
        try
        {
            // Parsed on its own first: inside the anchors, a)|(b would be valid.
            _ = new Regex(expression, RegexOptions.CultureInvariant);
            return Regex.IsMatch(valueOfKey(key), $"^(?:{expression})$", Options);
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
