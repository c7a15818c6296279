using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client.Connections;

/// <summary>Encodes the frames of requests and decodes those of responses.</summary>
internal static class ClientFrames
{
    public const int LengthBytes = 4;
    public const int CorrelationIdBytes = 4;

    // A peer that speaks TLS or HTTP announces sizes above this with its first bytes.
    private const int ResponseBytesMax = 256 * 1024 * 1024;

    /// <summary>The frame of a request, its length included. The caller disposes it.</summary>
    /// <param name="buffer">An empty buffer to write into; null for a new one.</param>
    public static WireBuffer Encode(
        ApiKey api, IMessage request, short version, int correlationId, string clientId, WireBuffer? buffer = null)
    {
        RequestHeader header = new()
        {
            RequestApiKey = (short)api,
            RequestApiVersion = version,
            CorrelationId = correlationId,
            ClientId = clientId,
        };
        buffer ??= new();
        buffer.WriteInt32(0);
        header.Write(buffer, ApiTable.RequestHeaderVersion(api, version));
        request.Write(buffer, version);
        buffer.PatchInt32(0, buffer.Length - LengthBytes);
        return buffer;
    }

    public static byte[] EncodeToArray(ApiKey api, IMessage request, short version, int correlationId, string clientId)
    {
        using WireBuffer buffer = Encode(api, request, version, correlationId, clientId);
        return buffer.ToArray();
    }

    /// <summary>Whether a response can have the size that its first four bytes announce.</summary>
    public static bool IsResponseSize(int size) => size is >= CorrelationIdBytes and <= ResponseBytesMax;

    /// <summary>Decodes a response from the bytes after its length. The result refers to those bytes.</summary>
    /// <exception cref="WireFormatException">They are not a response of that API and version.</exception>
    public static TResponse Decode<TResponse>(ReadOnlyMemory<byte> frame, ApiKey api, short version)
        where TResponse : IMessage<TResponse>
    {
        WireReader reader = new(frame);
        ResponseHeader.Read(ref reader, ApiTable.ResponseHeaderVersion(api, version));
        return TResponse.Read(ref reader, version);
    }
}
