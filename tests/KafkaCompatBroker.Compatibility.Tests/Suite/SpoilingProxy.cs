using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Suite.Checks;

namespace KafkaCompatBroker.Compatibility.Tests.Suite;

/// <summary>Stands before a broker, records the API versions that pass, and adds one to the offsets in ListOffsets v3 responses.</summary>
internal sealed class SpoilingProxy : IDisposable
{
    public static readonly ApiVersion Spoiled = new(ApiKey.ListOffsets, 3);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<ApiVersion, bool> _seen = new();

    public SpoilingProxy() => _listener.Start();

    public string Address => $"{_listener.LocalEndpoint}";

    public ICollection<ApiVersion> Seen => _seen.Keys;

    /// <summary>Ends with an exception when the proxy is disposed.</summary>
    public async Task ServeAsync(int brokerPort)
    {
        while (true) _ = RelayAsync(await _listener.AcceptTcpClientAsync(), brokerPort);
    }

    public void Dispose() => _listener.Dispose();

    private static async Task CopyFramesAsync(TcpClient from, TcpClient to, Func<byte[], byte[]> change)
    {
        byte[] length = new byte[sizeof(int)];
        while (true)
        {
            await from.GetStream().ReadExactlyAsync(length);
            byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await from.GetStream().ReadExactlyAsync(frame);
            await to.GetStream().WriteAsync((byte[])[.. length, .. change(frame)]);
        }
    }

    private static byte[] Spoil(byte[] frame)
    {
        WireReader reader = new(frame.AsMemory(sizeof(int)));
        var response = ListOffsetsResponse.Read(ref reader, Spoiled.Version);
        response.Topics[0].Partitions[0].Offset++;
        using WireBuffer spoiled = new();
        response.Write(spoiled, Spoiled.Version);
        return [.. frame[..sizeof(int)], .. spoiled.ToArray()];
    }

    private async Task RelayAsync(TcpClient accepted, int brokerPort)
    {
        using TcpClient client = accepted, broker = new();
        await broker.ConnectAsync("localhost", brokerPort);
        client.NoDelay = broker.NoDelay = true;
        ConcurrentDictionary<int, ApiVersion> requests = new();
        await Task.WhenAny(
            CopyFramesAsync(client, broker, request =>
            {
                ApiVersion sent =
                    new((ApiKey)BinaryPrimitives.ReadInt16BigEndian(request), BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(2)));
                _seen[requests[BinaryPrimitives.ReadInt32BigEndian(request.AsSpan(4))] = sent] = true;
                return request;
            }),
            CopyFramesAsync(broker, client, response =>
                requests[BinaryPrimitives.ReadInt32BigEndian(response)] == Spoiled ? Spoil(response) : response));
    }
}
