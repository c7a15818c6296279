using Amazon;
using Amazon.Runtime;
using Amazon.RuntimeDependencies;
using Amazon.SecurityToken;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.S3;

/// <summary>Chooses the source of credentials. The SDK renews those that expire.</summary>
internal static class S3Credentials
{
    // The SDK's registry belongs to the process, so its clients outlive any one store.
    private static readonly PoolHttpClients StsHttp = new(S3Call.StallTimeout);

    /// <returns>Null to let the SDK search its default chain.</returns>
    public static AWSCredentials? Of(S3Settings settings)
    {
        if (settings.AccessKeyId is { } id)
        {
            return settings.SessionToken is { } token
                ? new SessionAWSCredentials(id, settings.SecretAccessKey, token) : new BasicAWSCredentials(id, settings.SecretAccessKey);
        }

        if (settings.CredentialsFile is { } path) return new FileCredentials(path);

        // For a web identity the SDK would load this client by reflection, which a native executable does not have.
        GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(context =>
            CreateStsClient(context.SecurityTokenServiceClientContextData?.Region ?? Region(settings)));
        return settings.CredentialSource switch
        {
            S3CredentialSource.Environment => new EnvironmentVariablesAWSCredentials(),
            S3CredentialSource.WebIdentity => AssumeRoleWithWebIdentityCredentials.FromEnvironmentVariables(),
            S3CredentialSource.Container => new GenericContainerCredentials(),
            S3CredentialSource.InstanceRole => new InstanceProfileAWSCredentials(),
            _ => null,
        };
    }

    // The SDK parses a response with blocking reads, which would wait for ever on the thread that polls the socket.
    private static AmazonSecurityTokenServiceClient CreateStsClient(RegionEndpoint? region)
    {
        AmazonSecurityTokenServiceConfig config = new() { HttpClientFactory = StsHttp };
        if (region is not null) config.RegionEndpoint = region;
        return new AmazonSecurityTokenServiceClient(new AnonymousAWSCredentials(), config);
    }

    private static RegionEndpoint? Region(S3Settings settings) => settings.Region is { } name ? RegionEndpoint.GetBySystemName(name) : null;

    /// <summary>Reads the file for each request, so that new keys take effect at once.</summary>
    private sealed class FileCredentials(string path) : AWSCredentials
    {
        private volatile ImmutableCredentials? _last;

        public override ImmutableCredentials GetCredentials()
        {
            string problem = $"it lacks {S3Settings.AccessKeyName} or {S3Settings.SecretKeyName}";
            try
            {
                Dictionary<string, string> file = JavaProperties.ReadFile(path);
                if ((Find(S3Settings.AccessKeyName), Find(S3Settings.SecretKeyName)) is ({ } id, { } secret))
                {
                    return _last = new ImmutableCredentials(id, secret, Find(S3Settings.SessionTokenName));
                }

                string? Find(string name) =>
                    (file.GetValueOrDefault("rsm.config.storage." + name) ?? file.GetValueOrDefault(name))?.Trim() is { Length: > 0 } value
                        ? value : null;
            }
            catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException)
            {
                // The message of a syntax error could quote a secret.
                problem = cause is FormatException ? "it is not a properties file" : cause.Message.TrimEnd('.');
            }

            // The file may be in the middle of being rewritten.
            return _last ?? throw new ObjectStoreException(ObjectStoreError.Refused, $"Cannot use the credentials file {path}: {problem}.");
        }
    }
}
