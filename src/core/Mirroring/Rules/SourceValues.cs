using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>Maps the values of topic properties that other products and Kafka 3 allow to the nearest that Kafka 4 allows.</summary>
internal static class SourceValues
{
    /// <summary>The value itself if it is valid; null if no valid one is near.</summary>
    public static string? Nearest(string name, string value)
    {
        if (ConfigDefinitions.Topic.Find(name) is not { } definition) return null;
        if (IsValid(value)) return value;
        if (name == "compression.type" && value == "none") return "uncompressed";

        // In Kafka 4, an empty policy keeps all records.
        if (name == "cleanup.policy" && value == "none") return "";
        if (!Int128.TryParse(value, CultureInfo.InvariantCulture, out Int128 wanted)
            || !Int128.TryParse(definition.Default, CultureInfo.InvariantCulture, out Int128 valid))
        {
            return null;
        }

        // In Redpanda, -1 turns these limits off.
        bool isLimit = name is "delete.retention.ms" or "segment.ms" or "max.compaction.lag.ms" or "flush.ms";
        if (isLimit && wanted == -1) return $"{long.MaxValue}";

        // The valid numbers are one range, which has the default.
        for (Int128 invalid = Int128.Clamp(wanted, long.MinValue, ulong.MaxValue); Int128.Abs(valid - invalid) > 1;)
        {
            Int128 middle = (valid + invalid) / 2;
            if (IsValid($"{middle}")) valid = middle;
            else invalid = middle;
        }

        return $"{valid}";

        bool IsValid(string text) => definition.Parse(text, out _) is null;
    }
}
