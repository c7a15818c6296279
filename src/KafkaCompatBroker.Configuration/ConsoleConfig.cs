namespace KafkaCompatBroker.Configuration;

/// <summary>What users of the console may do, in addition to the limits of their ACLs.</summary>
public enum ConsoleMode
{
    /// <summary>Authenticated users and users on this machine may make changes; all others have read-only access.</summary>
    Auto,
    Off,
    Read,
    Full,
}

/// <summary>The properties of the console and of the endpoints that serve it.</summary>
/// <param name="Mode">console.mode</param>
/// <param name="Listener">
/// console.listener.name: the listener that the console connects to as a client; null lets the console choose.
/// </param>
/// <param name="Hosts">console.hosts: additional host names that browsers use for the node.</param>
/// <param name="IsOnKafkaListeners">http.on.kafka.listeners</param>
/// <param name="HasTls">http.ssl.enable</param>
public sealed record ConsoleConfig(ConsoleMode Mode, string? Listener, IReadOnlyList<string> Hosts, bool IsOnKafkaListeners, bool HasTls)
{
    public const string ModeProperty = "console.mode";
    public const string ListenerProperty = "console.listener.name";
    public const string HostsProperty = "console.hosts";
    private const string SharingProperty = "http.on.kafka.listeners";
    private const string TlsProperty = "http.ssl.enable";

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) =>
        property is ModeProperty or ListenerProperty or HostsProperty or SharingProperty or TlsProperty;

    /// <exception cref="BrokerConfigException">A property is invalid.</exception>
    internal static ConsoleConfig Read(Dictionary<string, string> properties)
    {
        ConsoleMode mode = Value(ModeProperty) switch
        {
            null or "auto" => ConsoleMode.Auto,
            "off" => ConsoleMode.Off,
            "read" => ConsoleMode.Read,
            "full" => ConsoleMode.Full,
            var other => throw new BrokerConfigException($"{ModeProperty}={other}: expected auto, off, read or full."),
        };
        string[] hosts = Value(HostsProperty)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        return new(mode, Value(ListenerProperty)?.ToUpperInvariant(), hosts, IsOn(SharingProperty), IsOn(TlsProperty));

        string? Value(string name) =>
            properties.TryGetValue(name, out string? text) && !string.IsNullOrWhiteSpace(text) ? text.Trim().ToLowerInvariant() : null;

        bool IsOn(string name) => Value(name) switch
        {
            null or "false" => false,
            "true" => true,
            var other => throw new BrokerConfigException($"{name}={other}: expected true or false."),
        };
    }
}
