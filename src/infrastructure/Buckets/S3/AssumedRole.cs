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
    private readonly string? _signingRegion;

    private AssumedRole(AssumeRoleAWSCredentials role, RegionEndpoint? region, string? signingRegion)
    {
        _role = role;
        _source = Replace(role.SourceCredentials, region, signingRegion);
        _region = region;
        _signingRegion = signingRegion;

        // The shortest session lasts 15 minutes.
        PreemptExpiryTime = TimeSpan.FromMinutes(5);
    }

    /// <summary>Returns any other kind of credentials as it is.</summary>
    /// <param name="credentials">As the SDK has found them.</param>
    /// <param name="region">Whose STS is asked, unless the environment has a URL for it.</param>
    /// <param name="signingRegion">Applies with such a URL too. Without it the SDK then chooses the region.</param>
    public static AWSCredentials Replace(AWSCredentials credentials, RegionEndpoint? region, string? signingRegion = null) =>
        credentials is AssumeRoleAWSCredentials role ? new AssumedRole(role, region, signingRegion) : credentials;

    protected override CredentialsRefreshState GenerateNewCredentials() => GenerateNewCredentialsAsync().GetAwaiter().GetResult();

    protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
    {
        if (!string.IsNullOrEmpty(_role.Options.MfaSerialNumber))
        {
            throw new ObjectStoreException(ObjectStoreError.Refused, "The AWS profile has mfa_serial, and nobody is asked for a code.");
        }

        AssumeRoleRequest request = new()
        {
            RoleArn = _role.RoleArn,
            RoleSessionName = _role.RoleSessionName,
            ExternalId = _role.Options.ExternalId,
            DurationSeconds = _role.Options.DurationSeconds,
        };
        using AmazonSecurityTokenServiceClient sts = CredentialServices.Sts(
            _source, _region ?? FallbackRegionFactory.GetRegionEndpoint(false) ?? RegionEndpoint.USEast1, _signingRegion);
        Credentials issued = (await sts.AssumeRoleAsync(request).ConfigureAwait(false)).Credentials;
        ImmutableCredentials keys = new(issued.AccessKeyId, issued.SecretAccessKey, issued.SessionToken);
        return new CredentialsRefreshState(keys, issued.Expiration.GetValueOrDefault().ToUniversalTime());
    }
}
