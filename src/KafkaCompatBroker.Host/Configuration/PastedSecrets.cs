using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// The lines of a key that was pasted without a backslash at the end of each line are read as names of properties. Names are written to
/// the log and sent to clients by DescribeConfigs, so those lines are removed before anything else sees them.
/// </summary>
internal static class PastedSecrets
{
    private const int LineOfKeyLengthMin = 32;

    public static void Remove(Dictionary<string, string> properties, Findings findings)
    {
        string[] lines = properties.Where(pair => IsLineOfText(pair.Key, pair.Value)).ToArray(pair => pair.Key);
        if (lines.Length == 0) return;
        foreach (string line in lines) properties.Remove(line);
        findings.Warnings.Add(
            $"{lines.Length} line(s) of the configuration are not properties and are ignored. They are not shown, because they may be part "
            + "of a key. A value that spans lines needs a backslash at the end of each line but the last");
    }

    // Every property has a dot in its name, or a value. Base64 has no dot, and its padding reads as an empty value or as "=".
    private static bool IsLineOfText(string name, string value) =>
        !name.Contains('.', StringComparison.Ordinal) && name != "listeners"
        && (value.AsSpan().Trim("=\r\n \t").IsEmpty || name.Length >= LineOfKeyLengthMin
            || name.StartsWith("-----", StringComparison.Ordinal));
}
