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

    private static Dictionary<string, AddedProperty> ByName { get; } =
        Sections.SelectMany(static section => section.Properties).ToDictionary(static property => property.Name);

    public static AddedProperty? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>Whether a name is one of these, or of OpenTelemetry, whose properties the executable reads.</summary>
    public static bool Contains(string name) => ByName.ContainsKey(name) || name.StartsWith("otel.", StringComparison.Ordinal);
}
