using Amazon.Runtime;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.S3;

/// <summary>One HTTP client for the SDK, which follows no redirects and renews its connections.</summary>
/// <param name="watchesProgress">True for the store. Requests for credentials are short, and get a plain timeout.</param>
internal sealed class SdkHttpClients(bool watchesProgress) : HttpClientFactory, IDisposable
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
        ConnectCallback = Connector.ConnectHttpAsync,
        ConnectTimeout = ConnectTimeout,
    };
}
