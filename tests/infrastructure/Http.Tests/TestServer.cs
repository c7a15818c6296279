using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Network;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Http.Tests;

/// <summary>Routes on a free port of the loopback interface. The server's clock is the test's; the network has the real one.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private static readonly AsyncLocal<bool> IsPortable = new();

    private readonly Meter _meter = new("test");
    private readonly IPEndPoint _endpoint;

    public TestServer(TestClock clock, params HttpRoute[] routes)
    {
        NetworkOptions options = new() { UsesPortableTransport = IsPortable.Value };
        Network = new(options, TimeProvider.System, _meter, NullLogger<NetworkServer>.Instance);
        TcpListenerLoop listener =
            Network.Bind(HttpServer.ListenerOf("HTTP", "127.0.0.1", 0), new HttpServer(routes, clock, NullLogger.Instance));
        listener.Start();
        _endpoint = listener.LocalEndPoint;
        Client = new(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.GZip, UseProxy = false })
        {
            BaseAddress = new($"http://{_endpoint}"),
        };
    }

    public NetworkServer Network { get; }

    public HttpClient Client { get; }

    /// <summary>Applies to the servers of the test whose constructor calls it.</summary>
    public static void UsePortableTransport() => IsPortable.Value = true;

    /// <summary>Opens a connection and sends text on it as it is.</summary>
    public async Task<TcpClient> SendAsync(string text)
    {
        TcpClient socket = new() { ReceiveBufferSize = 4096 };
        await socket.ConnectAsync(_endpoint);
        await socket.GetStream().WriteAsync(Encoding.Latin1.GetBytes(text));
        return socket;
    }

    /// <summary>Sends text and gives all that the server sends until it closes the connection.</summary>
    public async Task<string> ExchangeAsync(string text)
    {
        using TcpClient socket = await SendAsync(text);
        return await new StreamReader(socket.GetStream()).ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(90));
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Network.DisposeAsync();
        _meter.Dispose();
    }
}
