using System.Collections;
using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Azure;

/// <summary>Owns the SDK's client, gives each request its timeouts, and turns failures into messages without secrets.</summary>
internal sealed class BlobCalls : IDisposable
{
    // The pauses double, unless the store names one in Retry-After.
    private const int Retries = 3;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(400);

    private readonly AzureSettings _settings;
    private readonly AzureAccount _account;
    private readonly HttpClient _http = HttpClients.Create(new ProgressHandler(), Timeout.InfiniteTimeSpan);
    private readonly string _namePrefix;

    public BlobCalls(AzureSettings settings, IDictionary environment, TimeProvider time)
    {
        _settings = settings;
        _account = settings.AccountIn(environment);
        Location = $"{_account.Endpoint}/{settings.Container}";
        Uri url = new(Location);

        // The first version that knows the cold tier. Emulators refuse versions that are newer than they are.
        BlobClientOptions options = new(BlobClientOptions.ServiceVersion.V2021_12_02)
        {
            Transport = new HttpClientTransport(_http),
            TrimBlobNameSlashes = false,
            Retry = { MaxRetries = Retries, Delay = FirstPause, NetworkTimeout = Timeout.InfiniteTimeSpan },
            Diagnostics = { IsLoggingEnabled = false, IsDistributedTracingEnabled = false, IsTelemetryEnabled = false },
        };
        if (_account is { Key: null, SasToken: null })
        {
            IdentityTokens tokens = new(() => TokenRequest.Choose(settings, url, environment), time);
            options.AddPolicy(new BearerPolicy(tokens), HttpPipelinePosition.PerRetry);
        }

        Container = _account.Key is { } key ? new(url, new StorageSharedKeyCredential(_account.Name, key), options)
            : _account.SasToken is { } token ? new(url, new AzureSasCredential(token), options) : new BlobContainerClient(url, options);

        // Unless the host is an address, the SDK takes an account in the path for the container, and the container for a blob.
        _namePrefix = new BlobUriBuilder(url).BlobName is { Length: > 0 } rest ? rest + "/" : "";
    }

    public string Location { get; }

    public BlobContainerClient Container { get; }

    // Keys contain topic names from records, and a URL with ".." would lead out of the prefix or the container.
    public BlockBlobClient Blob(string key) => key == "" || key.Contains('\\') || key.Split('/').Any(static part => part is "." or "..")
        ? throw new ObjectStoreException(ObjectStoreError.Refused, $"The key {key} names no blob in {Location}.")
        : Container.GetBlockBlobClient(_namePrefix + key);

    public async Task<T> RunAsync<T>(string operation, Func<BucketCall, Task<T>> request, CancellationToken cancellation)
    {
        using BucketCall call = new(_settings, cancellation);
        call.MakeCurrent();
        try
        {
            return await Task.Run(() => request(call), call.Token).WaitAsync(call.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not (ObjectStoreException or OutOfMemoryException))
        {
            cancellation.ThrowIfCancellationRequested();
            Exception last = failure is AggregateException attempts ? attempts.InnerExceptions[^1] : failure;
            (ObjectStoreError error, string reason) =
                last is IdentityException identity ? (identity.Error, identity.Message) : BlobErrors.Classify(last, _account);
            throw new ObjectStoreException(error, $"Cannot {operation} in {Location}: {reason.ReplaceLineEndings(" ").TrimEnd('.', ' ')}.")
            {
                IsTimeout = last is OperationCanceledException or TimeoutException,
            };
        }
    }

    public void Dispose() => _http.Dispose();
}
