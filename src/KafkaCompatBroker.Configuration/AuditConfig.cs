using System.Globalization;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Configuration;

/// <summary>The kinds of lines in the audit log.</summary>
[Flags]
public enum AuditEvents
{
    None = 0,
    Changes = 1,
    Logins = 2,
    Refusals = 4,
    Access = 8,
}

/// <summary>The properties of the audit log, which Apache Kafka does not have.</summary>
/// <param name="Events">audit.events; none when the audit log is off.</param>
/// <param name="File">audit.log.file; null for the node's log.</param>
/// <param name="FileBytes">audit.log.file.bytes: the size at which the file is rolled.</param>
/// <param name="RolledFiles">audit.log.file.count: how many rolled files are kept.</param>
public sealed record AuditConfig(AuditEvents Events, string? File, long FileBytes, int RolledFiles)
{
    public const string LoggerName = "kafka.audit.logger";
    public const string FileProperty = "audit.log.file";

    private const string EventsProperty = "audit.events";
    private const string BytesProperty = "audit.log.file.bytes";
    private const string CountProperty = "audit.log.file.count";

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) => property is EventsProperty or FileProperty or BytesProperty or CountProperty;

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">One of them is invalid.</exception>
    internal static AuditConfig Take(Dictionary<string, string> properties, ObservationConfig observation)
    {
        string? file = TakeText(FileProperty);
        bool isOn = file is not null
            || Array.Exists(observation.Levels, static entry => entry is (LoggerName, <= LogLevel.Information));
        AuditEvents events = TakeText(EventsProperty) is { } list
            ? list.Split(',', StringSplitOptions.TrimEntries).Aggregate(AuditEvents.None, (all, name) => all | ParseEvent(name, list))
            : isOn ? AuditEvents.Changes | AuditEvents.Logins | AuditEvents.Refusals : AuditEvents.None;
        return new(events, file, TakeNumber(BytesProperty, long.MaxValue, 100 * 1024 * 1024), (int)TakeNumber(CountProperty, 10_000, 9));

        string? TakeText(string name) => properties.Remove(name, out string? text) && text.Trim() is { Length: > 0 } given ? given : null;

        long TakeNumber(string name, long most, long otherwise) => TakeText(name) is not { } text ? otherwise
            : long.TryParse(text, CultureInfo.InvariantCulture, out long number) && number >= 1 && number <= most ? number
            : throw new BrokerConfigException($"{name}={text}: expected a number from 1 to {most}.");
    }

    private static AuditEvents ParseEvent(string name, string list) => name.ToLowerInvariant() switch
    {
        "changes" => AuditEvents.Changes,
        "logins" => AuditEvents.Logins,
        "refusals" => AuditEvents.Refusals,
        "access" => AuditEvents.Access,
        _ => throw new BrokerConfigException($"{EventsProperty}={list}: expected a list of changes, logins, refusals and access."),
    };
}
