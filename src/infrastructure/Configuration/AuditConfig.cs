using KafkaCompatBroker.Metadata.Configs;
using Microsoft.Extensions.Logging;
using static KafkaCompatBroker.Configuration.PropertyValues;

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

    public static readonly AddedProperty<string?> FileProperty = new(
        "audit.log.file", static text => text,
        "Path to the [audit log](../how-to/audit-log.md); setting it enables the log. A node that cannot open the file does not start")
    { Scope = PropertyScope.File, IsOfOneNode = true };

    private static readonly AddedProperty<AuditEvents?> Kinds = new(
        "audit.events",
        static text => text.Split(',', StringSplitOptions.TrimEntries).Select(ParseEvent).Aggregate(static (all, kind) => all | kind),
        "The kinds of events to log: any of `changes`, `logins`, `refusals` and `access`")
    { DefaultNote = "`changes,logins,refusals` once the log is on" };

    private static readonly AddedProperty<long> Bytes = new(
        "audit.log.file.bytes", static text => Number(text, 1), "The size at which the file is rolled to `NAME.1`")
    { Default = "104857600" };

    private static readonly AddedProperty<int> Count = new(
        "audit.log.file.count", static text => (int)Number(text, 1, 10_000), "How many rolled files are kept")
    { Default = "9" };

    public static IReadOnlyList<AddedProperty> Properties { get; } = [FileProperty, Kinds, Bytes, Count];

    internal static AuditConfig Read(IReadOnlyDictionary<string, string> properties, (string Logger, LogLevel Level)[] levels)
    {
        string? file = FileProperty.Read(properties);
        bool isOn = file is not null || Array.Exists(levels, static entry => entry is (LoggerName, <= LogLevel.Information));
        AuditEvents usual = isOn ? AuditEvents.Changes | AuditEvents.Logins | AuditEvents.Refusals : AuditEvents.None;
        return new(Kinds.Read(properties) ?? usual, file, Bytes.Read(properties), Count.Read(properties));
    }

    private static AuditEvents ParseEvent(string name) => name.ToLowerInvariant() switch
    {
        "changes" => AuditEvents.Changes,
        "logins" => AuditEvents.Logins,
        "refusals" => AuditEvents.Refusals,
        "access" => AuditEvents.Access,
        _ => throw Expected("a list of changes, logins, refusals and access"),
    };
}
