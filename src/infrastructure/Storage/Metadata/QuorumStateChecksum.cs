using System.Globalization;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>The checksum of quorum-state: a last field of its JSON, which Apache Kafka ignores and does not write.</summary>
public static class QuorumStateChecksum
{
    public const string FileName = "quorum-state";

    private static ReadOnlySpan<byte> Field => ",\"crc\":"u8;

    /// <summary>Adds the field to a JSON object.</summary>
    public static byte[] Add(ReadOnlySpan<byte> json) => Close(json[..^1]);

    /// <summary>Whether the content is JSON, and has the right checksum or none.</summary>
    public static bool IsIntact(byte[] content)
    {
        int field = content.AsSpan().LastIndexOf(Field);
        if (field >= 0) return content.AsSpan().SequenceEqual(Close(content.AsSpan(0, field)));
        try
        {
            JsonDocument.Parse(content).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static byte[] Close(ReadOnlySpan<byte> fields) =>
        [.. fields, .. Field, .. Encoding.ASCII.GetBytes(Crc32C.Compute(fields).ToString(CultureInfo.InvariantCulture)), (byte)'}'];
}
