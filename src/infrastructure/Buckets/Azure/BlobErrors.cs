using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Azure;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Azure;

/// <summary>Says why a request has failed. The text of a response may repeat a signature or a token, so only its code is shown.</summary>
internal static class BlobErrors
{
    private const int CodeLengthMax = 64;

    public static (ObjectStoreError Error, string Reason) Classify(Exception failure, AzureAccount account) => failure switch
    {
        RequestFailedException { Status: 404, ErrorCode: "BlobNotFound" } => (ObjectStoreError.NotFound, "it does not exist"),
        RequestFailedException { ErrorCode: "BlobArchived" or "BlobBeingRehydrated" } => (
            ObjectStoreError.Refused, "it is archived. Rehydrate it, and exempt these blobs from the rule that archives them"),
        RequestFailedException { Status: not 0 } response => (
            IsRetriable(response) ? ObjectStoreError.Retriable : ObjectStoreError.Refused,
            $"the store responded with HTTP {response.Status} {Code(response.ErrorCode)}".TrimEnd() + Advice(response.ErrorCode, account)),
        _ => (ObjectStoreError.Retriable, DescribeTransport(failure)),
    };

    /// <summary>The messages of parsers quote what they have read, so only those of the connection are shown.</summary>
    public static string DescribeTransport(Exception failure) => failure.GetBaseException() switch
    {
        OperationCanceledException or TimeoutException => "the request timed out",
        HttpIOException { HttpRequestError: HttpRequestError.InvalidResponse } => "the response is malformed",
        (SocketException or AuthenticationException or IOException) and var cause => BucketConnections.Describe(cause),
        HttpRequestException { HttpRequestError: not (HttpRequestError.InvalidResponse or HttpRequestError.Unknown) } cause =>
            $"the connection failed ({cause.HttpRequestError})",
        _ when failure is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            || failure.InnerException is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            "the TLS handshake failed",
        _ => "the response is malformed",
    };

    /// <summary>The text if it has the form of a code, and else nothing.</summary>
    public static string Code(string? text) =>
        text is { Length: <= CodeLengthMax } && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_') ? text : "";

    public static bool IsRetriable(HttpStatusCode status) => status is HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout
        or (>= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented);

    // Another writer's commit, or a deletion, discards the blocks of an upload. A read that is resumed finds a blob replaced.
    private static bool IsRetriable(RequestFailedException response) =>
        IsRetriable((HttpStatusCode)response.Status) || response.ErrorCode is "InvalidBlockList" or "ConditionNotMet";

    private static string Advice(string? code, AzureAccount account) => code switch
    {
        "ContainerNotFound" => ". Create the container, or correct its name",
        "ServerBusy" => ". The account is being throttled",
        "AuthenticationFailed" or "AuthorizationFailure" or "InvalidAuthenticationInfo" => account switch
        {
            { SasToken: { } token } => $". Check the SAS token{Expiry(token)} and the account's network rules",
            { Key: not null } => ". Check the account's key, this machine's clock and the account's network rules",
            _ => ". Check the identity's tenant and the account's network rules",
        },
        "AuthorizationPermissionMismatch" or "AuthorizationResourceTypeMismatch" => account.SasToken is null
            ? ". Give the identity the role Storage Blob Data Contributor"
            : ". The SAS token needs the permissions read, write, delete and list, for the container and its objects",
        "KeyBasedAuthenticationNotPermitted" => ". The account allows only identities and user delegation SAS tokens",
        "SnapshotsPresent" => ". Delete the blob's snapshots first",
        "LeaseIdMissing" => ". Break the lease on the blob",
        "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold" => ". An immutability policy protects the blob",
        _ => "",
    };

    private static string Expiry(string sasToken) =>
        Array.Find(sasToken.Split('&'), static part => part.StartsWith("se=", StringComparison.Ordinal)) is { } expiry
        && DateTimeOffset.TryParse(Uri.UnescapeDataString(expiry[3..]), null, DateTimeStyles.AssumeUniversal, out var time)
            ? $", whose expiry time is {time:u}," : "";
}
