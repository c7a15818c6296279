using Amazon;
using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.S3;

/// <summary>
/// The role of a profile with role_arn. The SDK's own class would call STS through the client that is registered for web identities, and
/// so without the signature of the source profile.
/// </summary>
internal sealed class AssumedRole : RefreshingAWSCredentials
{
    private readonly AssumeRoleAWSCredentials _role;
    private readonly AWSCredentials _source;
    private readonly RegionEndpoint? _region;

    private AssumedRole(AssumeRoleAWSCredentials role, RegionEndpoint? region)
    {
        _role = role;
        _source = Replace(role.SourceCredentials, region);
        _region = region;

        // The shortest session lasts 15 minutes.
        PreemptExpiryTime = TimeSpan.FromMinutes(5);
    }

    /// <summary>Returns any other kind of credentials as it is.</summary>
    public static AWSCredentials Replace(AWSCredentials credentials, RegionEndpoint? region) =>
        credentials is AssumeRoleAWSCredentials role ? new AssumedRole(role, region) : credentials;

    protected override CredentialsRefreshState GenerateNewCredentials() => GenerateNewCredentialsAsync().GetAwaiter().GetResult();

    protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
    {
        if (!string.IsNullOrEmpty(_role.Options.MfaSerialNumber))
        {
            throw new ObjectStoreException(ObjectStoreError.Refused, "The AWS profile has mfa_serial, and a broker cannot enter a code.");
        }

        AssumeRoleRequest request = new()
        {
            RoleArn = _role.RoleArn,
            RoleSessionName = _role.RoleSessionName,
            ExternalId = _role.Options.ExternalId,
            DurationSeconds = _role.Options.DurationSeconds,
        };
        using AmazonSecurityTokenServiceClient sts =
            CredentialServices.Sts(_source, _region ?? FallbackRegionFactory.GetRegionEndpoint(false) ?? RegionEndpoint.USEast1);
        Credentials issued = (await sts.AssumeRoleAsync(request).ConfigureAwait(false)).Credentials;
        ImmutableCredentials keys = new(issued.AccessKeyId, issued.SecretAccessKey, issued.SessionToken);
        return new CredentialsRefreshState(keys, issued.Expiration.GetValueOrDefault().ToUniversalTime());
    }
}
