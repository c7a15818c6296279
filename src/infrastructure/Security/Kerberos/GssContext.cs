using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>One side of a Kerberos security context. Errors of the library are thrown as <see cref="IOException"/>.</summary>
internal sealed unsafe class GssContext() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    private const uint MutualInSequenceAndSigned = 2 | 8 | 32;
    private const byte NoLayer = 1;
    private const int LayerMessageBytes = 4;

    /// <summary>Whether this side has authenticated the peer.</summary>
    public bool IsEstablished { get; private set; }

    /// <summary>A client's step; the first may wait for the KDC.</summary>
    public byte[] Initiate(GssCredential credential, GssName server, ReadOnlySpan<byte> response)
    {
        fixed (byte* start = response)
        {
            uint status = NativeGss.Initiate(
                out uint minor, credential, ref handle, server, NativeGss.Constant("gss_mech_krb5"), MutualInSequenceAndSigned, 0, 0,
                new(response.Length, (nint)start), 0, out NativeGss.Bytes output, 0, 0);
            return Step(status, minor, output);
        }
    }

    /// <summary>A server's step, which does not contact the KDC. The last step yields the client's principal.</summary>
    public byte[] Accept(GssCredential credential, ReadOnlySpan<byte> message, out string? principal)
    {
        fixed (byte* start = message)
        {
            uint status = NativeGss.Accept(
                out uint minor, ref handle, credential, new(message.Length, (nint)start), 0, out GssName client, 0,
                out NativeGss.Bytes output, 0, 0, 0);
            using (client)
            {
                byte[] response = Step(status, minor, output);
                principal = IsEstablished ? client.Print() : null;
                return response;
            }
        }
    }

    /// <summary>The principal whose key has decrypted the ticket.</summary>
    public string ServerPrincipal()
    {
        NativeGss.Check(NativeGss.Inquire(out uint minor, this, 0, out GssName server, 0, 0, 0, 0, 0), minor);
        using (server) return server.Print();
    }

    /// <summary>Creates the signed message that selects no security layer (RFC 4752); Kafka uses TLS for that.</summary>
    public byte[] WrapNoSecurityLayer()
    {
        byte* message = stackalloc byte[LayerMessageBytes] { NoLayer, 0, 0, 0 };
        uint status = NativeGss.Wrap(out uint minor, this, 0, 0, new(LayerMessageBytes, (nint)message), 0, out NativeGss.Bytes output);
        return Result(status, minor, output);
    }

    /// <summary>Verifies that the peer's signed message also allows no security layer.</summary>
    public void VerifyNoSecurityLayer(ReadOnlySpan<byte> message)
    {
        fixed (byte* start = message)
        {
            uint status = NativeGss.Unwrap(out uint minor, this, new(message.Length, (nint)start), out NativeGss.Bytes output, 0, 0);
            if (Result(status, minor, output) is not { Length: >= LayerMessageBytes } layers || (layers[0] & NoLayer) == 0)
            {
                throw new IOException("Kerberos: the other side insists on a security layer");
            }
        }
    }

    protected override bool ReleaseHandle() => NativeGss.DeleteContext(out _, ref handle, 0) == 0;

    private byte[] Step(uint status, uint minor, NativeGss.Bytes output)
    {
        byte[] message = Result(status, minor, output);
        IsEstablished = (status & NativeGss.ContinueNeeded) == 0;
        return message;
    }

    private static byte[] Result(uint status, uint minor, NativeGss.Bytes output)
    {
        byte[] bytes = NativeGss.Take(output);
        NativeGss.Check(status, minor);
        return bytes;
    }
}
