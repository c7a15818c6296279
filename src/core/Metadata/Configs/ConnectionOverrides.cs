using System.Globalization;
using System.Net;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>The value of max.connections.per.ip.overrides: <c>ADDRESS:COUNT,ADDRESS:COUNT</c>.</summary>
public static class ConnectionOverrides
{
    // RFC 1035, with the dot at the end.
    private const int HostLengthMax = 254;

    public static ConfigValidator Validator => new Rule();

    /// <summary>The entries that are valid, in their order.</summary>
    public static IEnumerable<(string Host, int Count)> In(string? text) => Split(text).Select(Parse).OfType<(string, int)>();

    private static string[] Split(string? text) =>
        (text ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    // As in Kafka, a negative count admits nobody.
    private static (string Host, int Count)? Parse(string entry) =>
        entry.LastIndexOf(':') is > 0 and var colon && entry[..colon].Trim() is var host && IsHost(host)
        && int.TryParse(entry.AsSpan(colon + 1), NumberStyles.Integer, CultureInfo.InvariantCulture, out int count)
            ? (host, Math.Max(0, count)) : null;

    private static bool IsHost(string host) => IPAddress.TryParse(host, out _)
        || (host.Length <= HostLengthMax && host.All(static each => char.IsAsciiLetterOrDigit(each) || each is '-' or '.' or '_'));

    private sealed class Rule : ConfigValidator
    {
        public override string Description => "";

        public override string? Check(ConfigDefinition definition, object? value) =>
            Array.Find(Split(value as string), static entry => Parse(entry) is null) is { } wrong
                ? definition.Invalid(wrong, "expected ADDRESS:COUNT, with commas between the entries") : null;
    }
}
