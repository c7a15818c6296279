using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>A point as an object of a backup: JSON with a version and a checksum. docs/backup-format.md describes it.</summary>
public static class PointFormat
{
    public const int Version = 1;

    public static byte[] Write(Point point)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(point, PointJson.Default.Point);
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes))
        {
            json.WriteStartObject();
            json.WriteNumber("version", Version);
            json.WriteNumber("crc32c", Crc32C.Compute(body));
            json.WritePropertyName("point");
            json.WriteRawValue(body, skipInputValidation: true);
            json.WriteEndObject();
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <exception cref="FormatException">It is damaged. The message continues a sentence about the object.</exception>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    public static Point Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes);
            int version = document.RootElement.GetProperty("version").GetInt32();
            if (version > Version) throw new NotSupportedException($"has the format {version}, and this release reads up to {Version}");
            ReadOnlySpan<byte> body = JsonMarshal.GetRawUtf8Value(document.RootElement.GetProperty("point"));
            if (version < 1 || Crc32C.Compute(body) != document.RootElement.GetProperty("crc32c").GetUInt32())
            {
                throw new JsonException("Its checksum is wrong.");
            }

            Point point = JsonSerializer.Deserialize(body, PointJson.Default.Point) ?? throw new JsonException("It is null.");
            return FindProblem(point) is { } problem ? throw new JsonException(problem) : point;
        }
        catch (Exception cause) when (cause is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new FormatException($"is damaged: {cause.Message}", cause);
        }
    }

    private static string? FindProblem(Point point)
    {
        HashSet<string> names = [];
        foreach (PointTopic topic in point.Topics)
        {
            if (!TopicName.IsValid(topic.Name) || !names.Add(topic.Name)) return "A topic's name is illegal or occurs twice.";
            if (topic.AllObjects().Any(static stored => !BackupKeys.IsLog(stored.Key) || stored.Bytes <= 0))
            {
                return $"An object of {topic.Name} has an illegal key or size.";
            }

            if (!topic.Partitions.All(IsCovered)) return $"The objects of {topic.Name} do not reach the end of a partition.";
        }

        return null;
    }

    private static bool IsCovered(PointPartition partition) =>
        partition.Start >= 0 && partition.End == (partition.Objects is [.., var last] ? last.NextOffset : partition.Start);
}

[JsonSerializable(typeof(Point))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    RespectNullableAnnotations = true,
    Converters = [typeof(UuidConverter), typeof(ProblemConverter)])]
internal sealed partial class PointJson : JsonSerializerContext;

internal sealed class ProblemConverter : JsonConverter<CopyProblem>
{
    public override CopyProblem Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        CopyProblem.Parse(reader.GetString() ?? "");

    public override void Write(Utf8JsonWriter writer, CopyProblem value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Text);
}

internal sealed class UuidConverter : JsonConverter<Uuid>
{
    public override Uuid Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Uuid.Parse(reader.GetString() ?? "");

    public override void Write(Utf8JsonWriter writer, Uuid value, JsonSerializerOptions options) => writer.WriteStringValue($"{value}");
}
