using System.Text.Json;

namespace KafkaCompatBroker.Protocol.Wire;

/// <summary>A message that is stored in a log and that tools can print as JSON.</summary>
public interface IJsonMessage : IMessage
{
    /// <summary>Writes the fields of this version as one object, with the names and forms of Apache Kafka's tools.</summary>
    void WriteJson(Utf8JsonWriter writer, short version);
}
