using System.Net;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3;

/// <summary>Owns the SDK's client, gives each request its timeouts, and turns failures into messages without secrets.</summary>
internal sealed class S3Calls(S3Settings settings) : IDisposable
{
    private const int Retries = 2;

    // Most other stores ignore the region, but a signature needs one. Running nodes rely on AWS_REGION not replacing it.
    private const string RegionOfOtherStores = "us-east-1";

    private static readonly string[] WrongRegionCodes =
        ["AuthorizationHeaderMalformed", "InvalidRegion", "IllegalLocationConstraintException", "PermanentRedirect"];

    private readonly Lock _creation = new();
    private readonly SdkHttpClients _http = new(watchesProgress: true);
    private volatile AmazonS3Client? _client;

    public string Location { get; } = $"s3://{settings.Bucket}" + (settings.Endpoint is { } url ? $" at {url.Authority}" : "");

    /// <summary>Whether the bucket has taken an upload only with Content-MD5.</summary>
    public bool NeedsContentMd5 { get; set; }

    public async Task<T> RunAsync<T>(string operation, Func<AmazonS3Client, BucketCall, Task<T>> request, CancellationToken cancellation)
    {
        using BucketCall call = new(settings, cancellation);
        call.MakeCurrent();
        try
        {
            // The SDK looks for credentials with blocking calls that cannot be cancelled.
            return await Task.Run(() => request(Client(), call), call.Token).WaitAsync(call.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not (ObjectStoreException or OutOfMemoryException))
        {
            cancellation.ThrowIfCancellationRequested();
            (ObjectStoreError error, string reason) = Classify(failure);
            reason = reason.ReplaceLineEndings(" ").TrimEnd('.', ' ');
            throw new ObjectStoreException(error, $"Cannot {operation} in {Location}: {reason}.{RegionAdvice(failure)}")
            {
                IsTimeout = failure is OperationCanceledException or TimeoutException,
                HasDeleteMarker = call.HasDeleteMarker,
            };
        }
    }

    public void Dispose()
    {
        _client?.Dispose();
        _http.Dispose();
    }

    // The text of a store's error may repeat parts of the request, such as the key's id or a token, so only its code is shown.
    public static (ObjectStoreError Error, string Reason) Classify(Exception failure) => failure switch
    {
        AmazonServiceException { ErrorCode: "NoSuchKey" or "NoSuchUpload" } => (ObjectStoreError.NotFound, "it does not exist"),
        AmazonServiceException { ErrorCode: "InvalidObjectState" } => (
            ObjectStoreError.Refused, "it is archived. Restore it in the store, and exempt these objects from the rule that archives them"),
        AmazonServiceException { StatusCode: not 0 } response => (
            IsRetriable(response) ? ObjectStoreError.Retriable : ObjectStoreError.Refused,
            $"{(response is AmazonS3Exception ? "the store" : "the credential service")} responded with HTTP {(int)response.StatusCode} "
                + response.ErrorCode),
        OperationCanceledException or TimeoutException => (ObjectStoreError.Retriable, "the request timed out"),
        AmazonClientException { InnerException: AmazonServiceException inner } => Classify(inner),
        AmazonClientException or AmazonServiceException { InnerException: null } => (ObjectStoreError.Refused, failure.Message),
        _ => (ObjectStoreError.Retriable, BucketConnections.Describe(failure.GetBaseException())),
    };

    private static bool IsRetriable(AmazonServiceException response) =>
        response.StatusCode is (>= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented)
            or HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout or < HttpStatusCode.Ambiguous
        || response.ErrorCode is "RequestTimeout" or "OperationAborted" or "BadDigest";

    private string RegionAdvice(Exception failure)
    {
        if (failure is not AmazonS3Exception response || !WrongRegionCodes.Contains(response.ErrorCode)) return "";
        return " Set storage.s3.region to the bucket's region." + (settings is { Endpoint: not null, Region: null }
            ? $" With storage.s3.endpoint.url, its default is {RegionOfOtherStores}, and AWS_REGION is ignored." : "");
    }

    // Made at the first request, and again after a failure: a node starts even while its credentials cannot be found.
    private AmazonS3Client Client()
    {
        if (_client is { } client) return client;
        lock (_creation) return _client ??= Create();
    }

    private AmazonS3Client Create()
    {
        AmazonS3Config config = new()
        {
            ForcePathStyle = settings.UsesPathStyle,
            MaxErrorRetry = Retries,
            HttpClientFactory = _http,
            ClientAppId = HttpClients.UserAgent,
            RequestChecksumCalculation =
                settings.UsesChecksums ? RequestChecksumCalculation.WHEN_SUPPORTED : RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation =
                settings.UsesChecksums ? ResponseChecksumValidation.WHEN_SUPPORTED : ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (settings.Endpoint is { } endpoint)
        {
            config.ServiceURL = endpoint.AbsoluteUri;
            config.AuthenticationRegion = settings.Region ?? RegionOfOtherStores;
        }
        else if (settings.Region is { } region)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return new AmazonS3Client(S3Credentials.Of(settings), config);
    }
}
