using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>Properties about sockets that Apache Kafka does not have.</summary>
/// <param name="IsPortable">socket.portable.transport.enable</param>
public sealed record TransportConfig(bool IsPortable)
{
    private static readonly AddedProperty<bool> Portable = new(
        "socket.portable.transport.enable", Flag,
        "On Linux, use the same transport as on other systems, which is based on .NET sockets and System.IO.Pipelines")
    { Default = "false" };

    public static IReadOnlyList<AddedProperty> Properties { get; } = [Portable];

    internal static TransportConfig Read(IReadOnlyDictionary<string, string> properties) => new(Portable.Read(properties));
}
