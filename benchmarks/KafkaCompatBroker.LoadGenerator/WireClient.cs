using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>A blocking connection for set-up: one request, then its response. Its socket then carries the load.</summary>
internal sealed class WireClient : IDisposable
{
    private const string ClientId = "load-generator";

    public WireClient(IPEndPoint broker)
    {
        Socket = new Socket(broker.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Socket.Connect(broker);
    }

    public Socket Socket { get; }

    /// <summary>What carries the load in place of the socket; null without TLS.</summary>
    public SslStream? Tls { get; private set; }

    /// <summary>Makes a full handshake, when there is a certificate that the broker has to show.</summary>
    public WireClient Secure(byte[]? certificate)
    {
        if (certificate is null) return this;
        Tls = new SslStream(new NetworkStream(Socket));
        Tls.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            AllowTlsResume = false,
            CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.AsSpan().SequenceEqual(shown?.GetRawCertData()),
        });
        return this;
    }

    /// <summary>A whole frame, length prefix included.</summary>
    public static byte[] Frame<TResponse>(IRequestFor<TResponse> request, short version)
    {
        using var buffer = new WireBuffer();
        buffer.WriteInt32(0);
        buffer.WriteInt16((short)request.ApiKey);
        buffer.WriteInt16(version);
        buffer.WriteInt32(0);
        buffer.WriteString(false, ClientId);
        if (ApiTable.RequestHeaderVersion(request.ApiKey, version) > 1) buffer.WriteUnsignedVarint(0);
        request.Write(buffer, version);
        byte[] frame = buffer.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }

    /// <summary>Sends a request. The response's bytes are in <paramref name="buffer"/> when one is given.</summary>
    public TResponse Call<TResponse>(IRequestFor<TResponse> request, short version, byte[]? buffer = null)
        where TResponse : IMessage<TResponse>
    {
        if (Tls is null) Socket.Send(Frame(request, version));
        else Tls.Write(Frame(request, version));
        Memory<byte> response = Read(BinaryPrimitives.ReadInt32BigEndian(Read(sizeof(int), buffer).Span), buffer);
        var reader = new WireReader(response);
        reader.ReadInt32();
        if (ApiTable.ResponseHeaderVersion(request.ApiKey, version) > 0) reader.SkipTaggedFields();
        return TResponse.Read(ref reader, version);
    }

    public void Dispose()
    {
        Tls?.Dispose();
        Socket.Dispose();
    }

    private Memory<byte> Read(int count, byte[]? buffer)
    {
        Memory<byte> bytes = (buffer ?? new byte[count]).AsMemory(0, count);
        for (int at = 0; at < count;)
        {
            int received = Tls?.Read(bytes.Span[at..]) ?? Socket.Receive(bytes.Span[at..]);
            if (received == 0) throw new IOException("the broker closed the connection");
            at += received;
        }
        return bytes;
    }
}
