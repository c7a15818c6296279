using Amazon.Runtime;
using KafkaCompatBroker.Buckets;

namespace KafkaCompatBroker.S3;

/// <summary>One HTTP client for the SDK, which follows no redirects and renews its connections.</summary>
/// <param name="watchesProgress">True for the store. Requests for credentials are short, and get a plain timeout.</param>
internal sealed class SdkHttpClients(bool watchesProgress) : HttpClientFactory, IDisposable
{
    private static readonly TimeSpan CredentialsTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _client = new(watchesProgress ? new ProgressHandler(Inspect) : BucketConnections.CreateHandler())
    {
        Timeout = watchesProgress ? Timeout.InfiniteTimeSpan : CredentialsTimeout,
    };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _client;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _client.Dispose();

    private static void Inspect(BucketCall call, HttpResponseMessage response)
    {
        call.HasDeleteMarker = response.Headers.TryGetValues("x-amz-delete-marker", out var marker) && marker.Contains("true");

        // The SDK takes the ETag of a whole object for its MD5, and fails the read where it is something else.
        if (call.ReadsBody) response.Headers.Remove("ETag");
    }
}
