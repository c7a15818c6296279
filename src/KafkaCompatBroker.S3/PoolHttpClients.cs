using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Amazon.Runtime;

namespace KafkaCompatBroker.S3;

/// <summary>
/// The SDK's HTTP client, with all its work on the thread pool. The executable completes socket operations on the threads that serve
/// Kafka's clients, which would otherwise also encrypt, sign and copy the bytes of every transfer.
/// </summary>
/// <param name="watchesProgress">True for the store. Requests for credentials are short, and get a plain timeout.</param>
internal sealed class PoolHttpClients(bool watchesProgress) : HttpClientFactory, IDisposable
{
    // S3's addresses change, and only a new connection resolves the name again.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CredentialsTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _client = new(watchesProgress ? new ProgressHandler(CreateHandler()) : CreateHandler())
    {
        Timeout = watchesProgress ? Timeout.InfiniteTimeSpan : CredentialsTimeout,
    };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _client;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _client.Dispose();

    private static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        PooledConnectionLifetime = ConnectionLifetime,
        ConnectTimeout = ConnectTimeout,
        ConnectCallback = ConnectAsync,
    };

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancellation).ConfigureAwait(false);
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return new PoolStream(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class PoolStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await ContinueOnPool();
            }
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                await base.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await ContinueOnPool();
            }
        }

        // Not an async method: it could finish on the pool before its caller awaits it, and the caller would then stay where it is.
        private static ConfiguredTaskAwaitable ContinueOnPool() => Task.CompletedTask.ConfigureAwait(
            Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
    }
}
