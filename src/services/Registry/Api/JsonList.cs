using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>Writes a list as UTF-8, item by item and in pieces, so that it takes little more memory than its response.</summary>
internal static class JsonList
{
    // With the item that completes it, a piece usually stays out of the large object heap.
    private const int PieceBytes = 64 * 1024;
    private const string WayOut = "Read it in parts, with the parameters offset and limit.";

    /// <exception cref="RegistryException">The list is larger than the limit, or the node has no memory for it now.</exception>
    public static List<ReadOnlyMemory<byte>> Write(IEnumerable<JsonNode?> items, long bytesMax)
    {
        List<ReadOnlyMemory<byte>> pieces = [];
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter writer = JsonText.WriterTo(buffer);
        long stepBytes = MemoryPlan.OfProcess.VeryLargeBytes;
        long grantedBytes = stepBytes;
        writer.WriteStartArray();
        foreach (JsonNode? item in items)
        {
            if (item is null) writer.WriteNullValue();
            else item.WriteTo(writer);
            if (buffer.WrittenCount + writer.BytesPending < PieceBytes) continue;

            EndPiece();
            if (writer.BytesCommitted > bytesMax)
            {
                throw new RegistryException(RegistryError.BadRequest, $"The list is larger than {bytesMax >> 20} MiB. {WayOut}");
            }

            if (writer.BytesCommitted < grantedBytes) continue;
            grantedBytes = MemoryPlan.OfProcess.HasRoom(stepBytes) ? writer.BytesCommitted + stepBytes
                : throw new RegistryException(RegistryError.Unavailable, $"This broker has no memory for the list now. {WayOut}");
        }

        writer.WriteEndArray();
        EndPiece();
        return pieces;

        void EndPiece()
        {
            writer.Flush();
            pieces.Add(buffer.WrittenSpan.ToArray());
            buffer.ResetWrittenCount();
        }
    }
}
