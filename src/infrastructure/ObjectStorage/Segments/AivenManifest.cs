using System.Buffers;
using System.Globalization;
using System.Text.Json;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>The JSON object that completes a segment in Aiven's layout, in version 1.</summary>
/// <param name="Indexes">Where each index is in the object that joins them, in the order of <see cref="SegmentIndexKind"/>.</param>
/// <param name="Segment">The record of the segment; early releases of the plugin did not store it.</param>
internal sealed record AivenManifest(IReadOnlyList<(int Position, int Size)?> Indexes, RemoteLogSegmentMetadataRecord? Segment)
{
    private static readonly string[] IndexNames = ["offset", "timestamp", "producerSnapshot", "leaderEpoch", "transaction"];

    public static byte[] Write(RemoteLogSegmentMetadataRecord segment, SegmentContents contents, int chunkBytes)
    {
        ArrayBufferWriter<byte> output = new();
        using (Utf8JsonWriter json = new(output))
        {
            json.WriteStartObject();
            json.WriteString("version", "1");
            json.WriteStartObject("chunkIndex");
            json.WriteString("type", "fixed");
            json.WriteNumber("originalChunkSize", chunkBytes);
            json.WriteNumber("originalFileSize", contents.Log.Length);
            json.WriteNumber("transformedChunkSize", chunkBytes);
            json.WriteNumber("finalTransformedChunkSize", ((contents.Log.Length - 1) % chunkBytes) + 1);
            json.WriteEndObject();
            WriteIndexes(json, contents);
            json.WriteBoolean("compression", false);
            WriteSegment(json, segment);
            json.WriteEndObject();
        }

        return output.WrittenSpan.ToArray();
    }

    /// <exception cref="ObjectStoreException">It is malformed, belongs to another segment, or describes an unsupported format.</exception>
    public static AivenManifest Read(RemoteSegmentKey key, byte[] bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            JsonElement root = document.RootElement;
            if (FindUnsupported(root) is { } feature)
            {
                throw new ObjectStoreException(ObjectStoreError.Refused, $"The {key} cannot be read: {feature}, which is not supported.");
            }

            JsonElement indexes = root.GetProperty("segmentIndexes");

            // With a damaged name, the transaction index would pass for absent.
            if (Find(indexes, IndexNames[^1]) is null && indexes.EnumerateObject().Any(static index => !IndexNames.Contains(index.Name)))
            {
                throw new FormatException("It names an unknown index.");
            }

            (int, int)?[] ranges = [.. IndexNames.Select(name => ReadRange(indexes, name, isRequired: name != IndexNames[^1]))];
            int logBytes = root.GetProperty("chunkIndex").GetProperty("originalFileSize").GetInt32();
            return new AivenManifest(
                ranges,
                Find(root, "remoteLogSegmentMetadata") is { } segment ? ReadSegment(key, segment, logBytes, ranges[^1] is null) : null);
        }
        catch (Exception cause) when (cause is JsonException or KeyNotFoundException or InvalidOperationException or FormatException
            or OverflowException)
        {
            throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The manifest of {key} is malformed: {cause.Message}");
        }
    }

    /// <summary>The topic that a manifest of any format names; null if it is malformed or names none.</summary>
    public static string? FindTopic(byte[] bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            return document.RootElement.GetProperty("remoteLogSegmentMetadata").GetProperty("remoteLogSegmentId")
                .GetProperty("topicIdPartition").GetProperty("topicPartition").GetProperty("topic").GetString();
        }
        catch (Exception cause) when (cause is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string? FindUnsupported(JsonElement root) =>
        !root.GetProperty("version").ValueEquals("1") ? "its manifest has another version than 1"
        : Find(root, "encryption") is not null ? "Aiven's plugin wrote it with encryption.enabled=true"
        : root.GetProperty("compression").GetBoolean() ? "Aiven's plugin wrote it with compression.enabled=true" : null;

    private static JsonElement? Find(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static (int Position, int Size)? ReadRange(JsonElement indexes, string name, bool isRequired)
    {
        if (Find(indexes, name) is not { } index) return isRequired ? throw new FormatException($"The index {name} is missing.") : null;
        int position = index.GetProperty("position").GetInt32();
        int size = index.GetProperty("size").GetInt32();
        return position >= 0 && size is >= 0 and <= SegmentObjects.IndexBytesMax
            ? (position, size) : throw new FormatException($"The index {name} has {size} bytes at position {position}.");
    }

    private static RemoteLogSegmentMetadataRecord ReadSegment(RemoteSegmentKey key, JsonElement segment, int logBytes, bool hasNoAborts)
    {
        if (!segment.GetProperty("remoteLogSegmentId").GetProperty("id").ValueEquals(key.SegmentId.ToString()))
        {
            throw new FormatException("It describes another segment.");
        }

        return new RemoteLogSegmentMetadataRecord
        {
            RemoteLogSegmentId = key.ToRecordId(),
            StartOffset = key.StartOffset,
            EndOffset = segment.GetProperty("endOffset").GetInt64(),
            BrokerId = segment.GetProperty("brokerId").GetInt32(),
            MaxTimestampMs = segment.GetProperty("maxTimestampMs").GetInt64(),
            EventTimestampMs = segment.GetProperty("eventTimestampMs").GetInt64(),
            SegmentLeaderEpochs = segment.GetProperty("segmentLeaderEpochs").EnumerateObject().ToArray(
                static epoch => new RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry
                {
                    LeaderEpoch = int.Parse(epoch.Name, CultureInfo.InvariantCulture),
                    Offset = epoch.Value.GetInt64(),
                }),
            SegmentSizeInBytes = logBytes,
            TxnIndexEmpty = hasNoAborts,
        };
    }

    private static void WriteIndexes(Utf8JsonWriter json, SegmentContents contents)
    {
        json.WriteStartObject("segmentIndexes");
        int position = 0;
        foreach ((SegmentIndexKind kind, ReadOnlyMemory<byte> bytes) in contents.Indexes())
        {
            json.WriteStartObject(IndexNames[(int)kind]);
            json.WriteNumber("position", position);
            json.WriteNumber("size", bytes.Length);
            json.WriteEndObject();
            position += bytes.Length;
        }

        if (contents.TransactionIndex.IsEmpty) json.WriteNull(IndexNames[^1]);
        json.WriteEndObject();
    }

    private static void WriteSegment(Utf8JsonWriter json, RemoteLogSegmentMetadataRecord segment)
    {
        var key = RemoteSegmentKey.Of(segment);
        json.WriteStartObject("remoteLogSegmentMetadata");
        json.WriteStartObject("remoteLogSegmentId");
        json.WriteStartObject("topicIdPartition");
        json.WriteString("topicId", key.TopicId.ToString());
        json.WriteStartObject("topicPartition");
        json.WriteString("topic", key.Topic);
        json.WriteNumber("partition", key.Partition);
        json.WriteEndObject();
        json.WriteEndObject();
        json.WriteString("id", key.SegmentId.ToString());
        json.WriteEndObject();
        json.WriteNumber("startOffset", segment.StartOffset);
        json.WriteNumber("endOffset", segment.EndOffset);
        json.WriteNumber("maxTimestampMs", segment.MaxTimestampMs);
        json.WriteNumber("brokerId", segment.BrokerId);
        json.WriteNumber("eventTimestampMs", segment.EventTimestampMs);
        json.WriteStartObject("segmentLeaderEpochs");
        foreach (var epoch in segment.SegmentLeaderEpochs)
        {
            json.WriteNumber(epoch.LeaderEpoch.ToString(CultureInfo.InvariantCulture), epoch.Offset);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }
}
