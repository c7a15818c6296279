namespace KafkaCompatBroker.Configuration;

/// <summary>The added properties that <see cref="BrokerConfig"/> reads, by the sections of the reference.</summary>
public static class AddedProperties
{
    public static IReadOnlyList<(string Title, IReadOnlyList<AddedProperty> Properties)> Sections { get; } =
    [
        ("Disks and failures", [.. FailureConfig.Properties, .. DamageConfig.Properties]),
        ("Sockets and the runtime", [.. TransportConfig.Properties, StateMemoryConfig.Property]),
        ("HTTP and the console", [ObservationConfig.ListenerProperty, .. ConsoleConfig.Properties]),
        ("The audit log", AuditConfig.Properties),
        ("Schema Registry", RegistryConfig.Properties),
        ("Metrics and the log", ObservationConfig.Properties),
    ];

    public static IReadOnlyList<AddedProperty> All { get; } = [.. Sections.SelectMany(static section => section.Properties)];

    private static HashSet<string> Names { get; } = [.. All.Select(static property => property.Name)];

    /// <summary>Whether a name is one of these, or of OpenTelemetry, whose properties the executable reads.</summary>
    public static bool Contains(string name) => Names.Contains(name) || name.StartsWith("otel.", StringComparison.Ordinal);
}
