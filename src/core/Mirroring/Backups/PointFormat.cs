using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>A point as an object of a backup: JSON with a version and a checksum. docs/internals/backup-format.md describes it.</summary>
public static class PointFormat
{
    public const int Version = 1;

    // Upper bounds in all but rare cases, so that the buffer of a large point is allocated once.
    private const int HeaderBytes = 64;
    private const int ObjectBytes = 220;
    private const int PartitionBytes = 200;

    public static Memory<byte> Write(Point point)
    {
        // The header has the checksum of the body, so it is written last.
        MemoryStream stream = new(point.Topics.SelectMany(static topic => topic.Partitions)
            .Sum(static each => PartitionBytes + (each.Objects.Count * ObjectBytes)));
        stream.Position = HeaderBytes;
        JsonSerializer.Serialize(stream, point, PointJson.Default.Point);
        stream.WriteByte((byte)'}');
        Memory<byte> bytes = stream.GetBuffer().AsMemory(0, (int)stream.Length);
        uint checksum = Crc32C.Compute(bytes.Span[HeaderBytes..^1]);
        byte[] header = Encoding.ASCII.GetBytes($"{{\"version\":{Version},\"crc32c\":{checksum},\"point\":");
        bytes = bytes[(HeaderBytes - header.Length)..];
        header.CopyTo(bytes);
        return bytes;
    }

    /// <param name="bytes">The object.</param>
    /// <param name="takeObject">If given, it gets the objects one by one, and the point has none of them.</param>
    /// <exception cref="FormatException">It is damaged. The message continues a sentence about the object.</exception>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    public static Point Read(ReadOnlyMemory<byte> bytes, Action<LogObject>? takeObject = null)
    {
        try
        {
            PointJson json = takeObject is null ? PointJson.Default
                : new(new(PointJson.Default.Options) { TypeInfoResolver = null, Converters = { new ObjectsConverter(takeObject) } });
            Point point = JsonSerializer.Deserialize(ReadBody(bytes.Span), json.Point) ?? throw new JsonException("It is null.");
            return takeObject is null && FindProblem(point) is { } problem ? throw new JsonException(problem) : point;
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException or FormatException)
        {
            throw new FormatException($"is damaged: {cause.Message}", cause);
        }
    }

    private static ReadOnlySpan<byte> ReadBody(ReadOnlySpan<byte> bytes)
    {
        int version = 0;
        uint? checksum = null;
        ReadOnlySpan<byte> body = default;
        for (Utf8JsonReader json = new(bytes); json.Read();)
        {
            if (json.TokenType != JsonTokenType.PropertyName) continue;
            string? name = json.GetString();
            json.Read();
            int start = (int)json.TokenStartIndex;
            json.Skip();
            if (name == "version") version = json.GetInt32();
            if (version > Version) throw new NotSupportedException($"has the format {version}, and this release reads up to {Version}");
            if (name == "crc32c") checksum = json.GetUInt32();
            if (name == "point") body = bytes[start..(int)json.BytesConsumed];
        }

        return version >= 1 && Crc32C.Compute(body) == checksum ? body : throw new JsonException("Its checksum is wrong.");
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

internal sealed class ObjectsConverter(Action<LogObject> take) : JsonConverter<IReadOnlyList<LogObject>>
{
    public override IReadOnlyList<LogObject> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        foreach (LogObject stored in JsonSerializer.Deserialize(ref reader, PointJson.Default.IReadOnlyListLogObject) ?? []) take(stored);
        return [];
    }

    public override void Write(Utf8JsonWriter writer, IReadOnlyList<LogObject> value, JsonSerializerOptions options) =>
        throw new InvalidOperationException("A point is always written with its objects.");
}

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
