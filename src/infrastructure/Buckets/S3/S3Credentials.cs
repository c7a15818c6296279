using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.Runtime.Credentials;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.S3;

/// <summary>Chooses the source of credentials. The SDK renews those that expire.</summary>
internal static class S3Credentials
{
    private static string ProfileOfEnvironment =>
        Environment.GetEnvironmentVariable("AWS_PROFILE") ?? SharedCredentialsFile.DefaultProfileName;

    public static AWSCredentials Of(S3Settings settings)
    {
        if (settings.AccessKeyId is { } id)
        {
            return settings.SessionToken is { } token
                ? new SessionAWSCredentials(id, settings.SecretAccessKey, token) : new BasicAWSCredentials(id, settings.SecretAccessKey);
        }

        if (settings.CredentialsFile is { } path) return new FileCredentials(path);
        RegionEndpoint? region = settings.Region is { } name ? RegionEndpoint.GetBySystemName(name) : null;
        CredentialServices.Register(region);
        return settings.CredentialSource switch
        {
            S3CredentialSource.Environment => new EnvironmentVariablesAWSCredentials(),
            S3CredentialSource.WebIdentity => AssumeRoleWithWebIdentityCredentials.FromEnvironmentVariables(),
            S3CredentialSource.Container => new GenericContainerCredentials(),
            S3CredentialSource.InstanceRole => new InstanceProfileAWSCredentials(),
            S3CredentialSource.Profile => AssumedRole.Replace(ReadProfile(ProfileOfEnvironment), region),
            _ => new DefaultChain(region),
        };
    }

    public static AWSCredentials ReadProfile(string name) =>
        new CredentialProfileStoreChain().TryGetAWSCredentials(name, out AWSCredentials? found)
            ? found : throw new ObjectStoreException(ObjectStoreError.Refused, $"~/.aws has no credentials for the profile {name}.");

    /// <summary>Asks the SDK for each request. It returns the same object until a file in ~/.aws changes.</summary>
    public sealed class DefaultChain(RegionEndpoint? region) : AWSCredentials
    {
        private volatile Tuple<AWSCredentials, AWSCredentials>? _last;

        public override ImmutableCredentials GetCredentials()
        {
            AWSCredentials found = DefaultAWSCredentialsIdentityResolver.GetCredentials();
            if (_last is not { } last || last.Item1 != found) _last = last = new(found, AssumedRole.Replace(found, region));
            return last.Item2.GetCredentials();
        }
    }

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
