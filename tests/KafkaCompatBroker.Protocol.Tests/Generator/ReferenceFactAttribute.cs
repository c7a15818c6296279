using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Protocol.Tests.Generator;

/// <summary>A test that needs Apache Kafka's definitions of its messages.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReferenceFactAttribute : FactAttribute
{
    public ReferenceFactAttribute() => Skip = Folder is not null ? null
        : "Apache Kafka's message definitions are not part of the repository: KAFKA_PROTOCOL_REFERENCE names them";

    public static string? Folder => Folders.ProtocolReference;
}
