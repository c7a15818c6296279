using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Sends ApiVersions, the cheapest request: it needs no topic, coordinator or state.</summary>
internal sealed class PingConnection(WireClient client, LoadOptions options, int index) : LoadConnection(client, options.Depth)
{
    protected override byte[] FirstFrame() => WireClient.Frame(new ApiVersionsRequest(), 0);

    protected override (int Records, int Bytes) OnResponse(ReadOnlySpan<byte> response)
    {
        var error = (ErrorCode)BinaryPrimitives.ReadInt16BigEndian(response[4..]);
        return error == ErrorCode.None ? (0, response.Length) : throw new IOException($"connection {index}: {error}");
    }
}
