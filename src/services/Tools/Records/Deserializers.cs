using System.Buffers.Binary;
using System.Text;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>Decodes the bytes of a key, a value or a header to text.</summary>
internal delegate string FieldText(ReadOnlySpan<byte> bytes);

/// <summary>Apache Kafka's own deserializers by the names of their classes.</summary>
internal static class Deserializers
{
    private const string Package = "org.apache.kafka.common.serialization.";

    /// <summary>Null where the bytes are shown as they are, as for a class that is not built in.</summary>
    public static FieldText? Find(ToolContext context, string? name) => Find(name, unknown => Missing(context, unknown));

    /// <exception cref="ToolFailure">A formatter's properties name a class that is not built in.</exception>
    public static void RequireKnown(IReadOnlyDictionary<string, string> properties)
    {
        foreach (string name in (string[])["key.deserializer", "value.deserializer", "headers.deserializer"])
        {
            Find(properties.GetValueOrDefault(name), unknown => throw new ToolFailure($"{name}: {JavaOnly.Class(unknown)}"));
        }
    }

    private static FieldText? Find(string? name, Func<string, FieldText?> ofUnknown)
    {
        if (name is null) return null;
        return (name.StartsWith(Package, StringComparison.Ordinal) ? name[Package.Length..] : "") switch
        {
            "ByteArrayDeserializer" or "ByteBufferDeserializer" => null,
            "BytesDeserializer" => Printable,
            "IntegerDeserializer" => static bytes => $"{BinaryPrimitives.ReadInt32BigEndian(Sized(bytes, 4, "IntegerDeserializer"))}",
            "LongDeserializer" => static bytes => $"{BinaryPrimitives.ReadInt64BigEndian(Sized(bytes, 8, "LongDeserializer"))}",
            "ShortDeserializer" => static bytes => $"{BinaryPrimitives.ReadInt16BigEndian(Sized(bytes, 2, "ShortDeserializer"))}",
            "FloatDeserializer" => static bytes =>
                JavaNumber.Text(double.Parse($"{BinaryPrimitives.ReadSingleBigEndian(Sized(bytes, 4, "Deserializer"))}")),
            "DoubleDeserializer" => static bytes =>
                JavaNumber.Text(BinaryPrimitives.ReadDoubleBigEndian(Sized(bytes, 8, "Deserializer"))),
            "BooleanDeserializer" => static bytes => Sized(bytes, 1, "BooleanDeserializer")[0] != 0 ? "true" : "false",
            "UUIDDeserializer" =>
                static bytes => Guid.TryParse(bytes, out Guid id) ? $"{id}" : throw new ToolFailure("Error parsing data into UUID"),
            "StringDeserializer" => static bytes => Encoding.UTF8.GetString(bytes),
            "VoidDeserializer" => static _ => throw new ToolFailure("Data should be null for a VoidDeserializer."),
            _ => ofUnknown(name),
        };
    }

    private static FieldText? Missing(ToolContext context, string name)
    {
        context.Log("ERROR", $"Unable to instantiate a deserializer: {JavaOnly.Class(name)}");
        return null;
    }

    private static ReadOnlySpan<byte> Sized(ReadOnlySpan<byte> bytes, int size, string name) => bytes.Length == size ? bytes
        : throw new ToolFailure($"Size of data received by {name} is not {size}");

    private static string Printable(ReadOnlySpan<byte> bytes)
    {
        StringBuilder text = new();
        foreach (byte value in bytes)
        {
            if (value is >= (byte)' ' and <= (byte)'~' and not (byte)'\\') text.Append((char)value);
            else text.Append($"\\x{value:X2}");
        }

        return text.ToString();
    }
}
