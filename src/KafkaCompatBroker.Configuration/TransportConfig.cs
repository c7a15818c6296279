using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>Properties about sockets that Apache Kafka does not have.</summary>
/// <param name="IsPortable">socket.portable.transport.enable</param>
public sealed record TransportConfig(bool IsPortable)
{
    private static readonly AddedProperty<bool> Portable = new(
        "socket.portable.transport.enable", Flag,
        "Serve the listeners on Linux as on other systems, by .NET's sockets and System.IO.Pipelines")
    { Default = "false" };

    public static IReadOnlyList<AddedProperty> Properties { get; } = [Portable];

    internal static TransportConfig Read(IReadOnlyDictionary<string, string> properties) => new(Portable.Read(properties));
}
