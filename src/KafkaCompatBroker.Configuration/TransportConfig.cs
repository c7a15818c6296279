namespace KafkaCompatBroker.Configuration;

/// <summary>Properties about sockets that Apache Kafka does not have.</summary>
/// <param name="IsPortable">socket.portable.transport.enable</param>
public sealed record TransportConfig(bool IsPortable)
{
    private const string PortableProperty = "socket.portable.transport.enable";

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) => property is PortableProperty;

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">A property is invalid.</exception>
    internal static TransportConfig Take(Dictionary<string, string> properties)
    {
        if (!properties.Remove(PortableProperty, out string? text)) return new(IsPortable: false);
        return bool.TryParse(text, out bool isPortable)
            ? new(isPortable) : throw new BrokerConfigException($"{PortableProperty}={text}: expected true or false.");
    }
}
