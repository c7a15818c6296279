using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Tls;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Network.Tests;

/// <summary>What holds for a connection with and without TLS.</summary>
[Collection(MemoryCollection.Name)]
public class TransportTests
{
    private static readonly X509Certificate2 Certificate = CreateCertificate();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Pipelined_frames_of_all_sizes_come_back_whole_through_small_socket_buffers(bool hasTls)
    {
        await using TestServer server = Start(TestServer.Echo, hasTls);
        await using Stream client = await ConnectAsync(server, hasTls);
        Random random = new(1);
        int[] sizes = [1, 3_000_000, 5, 16_380, 16_384, 131_068, 114_684, 114_685, .. Enumerable.Range(0, 300).Select(n => 1 + (n * n))];
        byte[] sent = [.. sizes.SelectMany(size => RawClient.Frame(RandomBytes(random, size)))], received = new byte[sent.Length];
        await Task.WhenAll(client.WriteAsync(sent).AsTask(), client.ReadExactlyAsync(received).AsTask());
        Assert.True(sent.AsSpan().SequenceEqual(received));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_response_before_a_close_reaches_a_slow_reader_in_full(bool hasTls)
    {
        byte[] response = RandomBytes(new(2), 2_000_000);
        await using TestServer server = Start(Respond, hasTls);
        await using Stream client = await ConnectAsync(server, hasTls);
        await client.WriteAsync(RawClient.Frame([1]));
        await UntilAsync(() => server.Handler.Opened.Any(static connection => connection.UnsentBytes > 0));
        using MemoryStream received = new();
        await client.CopyToAsync(received);
        Assert.True(RawClient.Frame(response).AsSpan().SequenceEqual(received.ToArray()));

        bool Respond(Connection connection, ReadOnlyMemory<byte> frame)
        {
            connection.OpenSlot().CompleteAndClose(new(response), CloseReason.ClosedByHandler);
            return true;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Tls_sends_mapped_ranges_reads_the_others_and_releases_every_mapping(bool isReadInFull)
    {
        byte[] content = RandomBytes(new(3), 5_000_000);
        using SafeFileHandle file = File.OpenHandle(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
        RandomAccess.Write(file, content, 0);
        ConcurrentQueue<TestMapping> mappings = new();
        int requests = 0;
        await using TestServer server = Start(Respond, hasTls: true);
        await using Stream client = await ConnectAsync(server, hasTls: true);
        await client.WriteAsync(RawClient.Frame([1]));

        byte[] expected = RawClient.Frame(content[100..]), received = new byte[isReadInFull ? expected.Length : 1_000];
        await client.ReadExactlyAsync(received);
        Assert.True(expected.AsSpan().StartsWith(received));
        Assert.NotEmpty(mappings);
        if (!isReadInFull) server.Handler.Opened.Single().Close(CloseReason.WriteStalled);
        await UntilAsync(() => mappings.All(static mapping => mapping.IsDisposed));

        bool Respond(Connection connection, ReadOnlyMemory<byte> frame)
        {
            connection.OpenSlot().Complete(new(new FileBytes(file, 100, content.Length - 100, Map).Bytes));
            return true;
        }

        TestMapping? Map(int position, int length)
        {
            if (++requests % 2 == 0) return null;
            TestMapping mapping = new(content[position..(position + length)]);
            mappings.Enqueue(mapping);
            return mapping;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_mapped_piece_that_cannot_be_read_again_ends_only_its_connection(bool hasTls)
    {
        await using TestServer server = Start(Respond, hasTls);
        await using Stream client = await ConnectAsync(server, hasTls);
        await client.WriteAsync(RawClient.Frame([1]));
        Assert.Equal(CloseReason.AnswerUnreadable, server.Handler.NextClose());

        static bool Respond(Connection connection, ReadOnlyMemory<byte> frame)
        {
            TestMapping lost = new(new byte[200_000]) { IsUnreadable = true };
            connection.OpenSlot().Complete(new(lost.Memory, lost));
            return true;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_close_releases_a_response_that_the_peer_does_not_read(bool hasTls)
    {
        await using TestServer server = Start(Respond, hasTls);
        await using Stream client = await ConnectAsync(server, hasTls);
        await client.WriteAsync(RawClient.Frame([1]));
        await UntilAsync(() => server.Handler.Opened.Any(static connection => connection.UnsentBytes > 0));
        Connection stalled = server.Handler.Opened.Single();
        stalled.Close(CloseReason.WriteStalled);
        await UntilAsync(() => stalled.ResponseMemoryBytes == 0);

        static bool Respond(Connection connection, ReadOnlyMemory<byte> frame)
        {
            connection.OpenSlot().Complete(new(new byte[2_000_000]));
            return true;
        }
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Connections_that_have_moved_much_hold_no_segment_when_idle(bool hasTls)
    {
        const int Count = 20;
        await using TestServer server = Start(TestServer.Echo, hasTls);
        // Exactly two segments, so that without TLS the last receive finds nothing.
        byte[] frame = RawClient.Frame(new byte[(256 * 1024) - 4]), response = new byte[frame.Length];
        List<Stream> clients = [];
        List<long> usedBytes = [];
        for (int round = 0; round < 6; round++)
        {
            for (int index = 0; index < Count; index++)
            {
                clients.Add(await ConnectAsync(server, hasTls));
                await clients[^1].WriteAsync(frame);
                await clients[^1].ReadExactlyAsync(response);
            }

            usedBytes.Add(GC.GetTotalMemory(forceFullCollection: true));
        }

        clients.ForEach(static client => client.Dispose());
        // The smallest growth, because every new thread adds a megabyte to the pool. A kept segment would be 128 KiB.
        long bytesPerConnection = usedBytes.Zip(usedBytes.Skip(1), static (before, after) => (after - before) / Count).Min();
        Assert.InRange(bytesPerConnection, long.MinValue, 64 * 1024);
    }

    [Fact]
    public async Task A_handshake_that_stalls_is_closed_at_its_deadline_with_that_reason()
    {
        TaskCompletionSource<string> failure = new();
        TlsTransportFactory tls = new(static () => new() { ServerCertificate = Certificate }, TimeProvider.System, new RecordingLog())
        {
            HandshakeTimeMax = TimeSpan.FromMilliseconds(100),
            OnFailure = (_, reason) => failure.SetResult(reason),
        };
        ListenerOptions listener = new() { Name = "TEST", Host = "127.0.0.1", Port = 0, Transports = tls };
        await using TestServer server = new(TestServer.Echo, listener: listener);
        using RawClient client = server.Connect();
        client.Send([22, 3, 1, 1, 0]);
        Assert.True(client.IsClosedByServer());
        Assert.Equal("the handshake took too long", await failure.Task);
    }

    [Theory]
    [InlineData(23, 64)] // Application data that cannot be decrypted.
    [InlineData(23, 65_535)] // Longer than any record.
    [InlineData(22, 200)] // A renegotiation.
    [InlineData(0, 200)] // Plaintext.
    public async Task A_damaged_tls_record_closes_the_socket(byte contentType, int length)
    {
        await using TestServer server = Start(TestServer.Echo, hasTls: true);
        using RawClient client = server.Connect();
        await using NetworkStream ciphertext = new(client.Socket);
        await using SslStream stream = await HandshakeAsync(ciphertext);
        byte[] frame = RawClient.Frame([1]);
        await stream.WriteAsync(frame);
        await stream.ReadExactlyAsync(frame);

        client.Send([contentType, 3, 3, (byte)(length >> 8), (byte)length, .. new byte[64]]);

        // Some systems send an alert before the close.
        await ciphertext.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.True(client.IsClosedByServer());
    }

    private static byte[] RandomBytes(Random random, int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    [Theory]
    [InlineData(100)]
    [InlineData(4_092)]
    [InlineData(65_532)]
    [InlineData(300_000)]
    public async Task Tls_goes_on_after_a_frame_that_ends_with_its_record_and_sees_a_close_notify_without_a_close(int frameBytes)
    {
        await using TestServer server = Start(TestServer.Echo, hasTls: true);
        await using var client = (SslStream)await ConnectAsync(server, hasTls: true);
        byte[] sent = RawClient.Frame(RandomBytes(new(4), frameBytes)), received = new byte[sent.Length];
        for (int round = 0; round < 3; round++)
        {
            await client.WriteAsync(sent);
            await client.ReadExactlyAsync(received);
            Assert.Equal(sent, received);
        }

        await client.ShutdownAsync();

        Assert.Equal(CloseReason.PeerClosed, server.Handler.NextClose());
    }

    private static TestServer Start(Func<Connection, ReadOnlyMemory<byte>, bool> onFrame, bool hasTls)
    {
        TlsTransportFactory tls = new(static () => new() { ServerCertificate = Certificate }, TimeProvider.System, new RecordingLog())
        {
            HandshakeTimeMax = Timeout.InfiniteTimeSpan,
        };
        ListenerOptions listener = new() { Name = "TEST", Host = "127.0.0.1", Port = 0, Transports = hasTls ? tls : null };
        return new(onFrame, new() { SendBufferBytes = 64 * 1024 }, listener: listener);
    }

    private static async Task<Stream> ConnectAsync(TestServer server, bool hasTls)
    {
        NetworkStream plaintext = new(server.Connect(receiveBufferBytes: 64 * 1024).Socket, ownsSocket: true);
        return hasTls ? await HandshakeAsync(plaintext) : plaintext;
    }

    private static async Task<SslStream> HandshakeAsync(NetworkStream connection)
    {
        SslStream stream = new(connection, false, static (_, shown, _, _) => shown?.Subject == "CN=test");
        await stream.AuthenticateAsClientAsync("test");
        return stream;
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 made = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
    }
}
