using System.Collections;
using System.Globalization;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>Finds the time zone that the same settings would give to Apache Kafka's log, whose lines name none.</summary>
internal static partial class LogTimeZone
{
    private const string Property = "user.timezone";

    /// <returns>Null for the zone that .NET finds by itself.</returns>
    public static TimeZoneInfo? Find(IDictionary environment, List<string> warnings)
    {
        if (JavaOptions.OfServer(environment, Property) is { Length: > 0 } id)
        {
            if ((Named(id) ?? OfOffset(JavaOffset().Match(id), "+")) is { } zone) return zone;
            warnings.Add(Unknown($"-D{Property}={id}"));
        }

        // .NET reads a name or a path in TZ itself. Java on Windows does not read TZ.
        if (OperatingSystem.IsWindows() || (environment["TZ"] as string)?.TrimStart(':') is not { Length: > 0 } name) return null;
        if (Named(name) is not null || File.Exists(name)) return null;

        // In Java's form a plus means east of Greenwich, and in that of POSIX it means west.
        TimeZoneInfo? ofOffset = OfOffset(JavaOffset().Match(name), "+") ?? OfOffset(PosixOffset().Match(name), "-");
        if (ofOffset is null) warnings.Add(Unknown($"TZ={name}"));
        return ofOffset;
    }

    private static string Unknown(string setting) =>
        $"{setting} is ignored, because this machine does not know that time zone. Use an offset such as GMT+8, "
        + "or a name such as Asia/Shanghai with the package tzdata";

    private static TimeZoneInfo? Named(string id) => TimeZoneInfo.TryFindSystemTimeZoneById(id, out TimeZoneInfo? zone) ? zone : null;

    private static TimeZoneInfo? OfOffset(Match match, string eastSign)
    {
        if (!match.Success) return null;
        TimeSpan offset = new(Number("hours"), Number("minutes"), 0);
        return offset > TimeSpan.FromHours(14) ? null
            : TimeZoneInfo.CreateCustomTimeZone(match.Value, match.Groups["sign"].Value == eastSign ? offset : -offset, null, null);

        int Number(string group) => int.Parse($"0{match.Groups[group].Value}", CultureInfo.InvariantCulture);
    }

    [GeneratedRegex("^GMT(?<sign>[+-])(?<hours>[0-9]{1,2})(?::?(?<minutes>[0-5][0-9]))?$")]
    private static partial Regex JavaOffset();

    [GeneratedRegex("^(?:[A-Za-z]{3,}|<[^>]+>)(?<sign>[+-]?)(?<hours>[0-9]{1,2})(?::(?<minutes>[0-5][0-9]))?$")]
    private static partial Regex PosixOffset();
}
