using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>Where the credentials come from when the properties have neither keys nor a file.</summary>
public enum S3CredentialSource
{
    /// <summary>The first that the AWS SDK finds.</summary>
    DefaultChain,
    Environment,
    WebIdentity,
    Container,
    InstanceRole,

    /// <summary>The profile in ~/.aws that AWS_PROFILE names.</summary>
    Profile,
}

/// <summary>The settings of an S3 bucket, under the names of Aiven's plugin.</summary>
public sealed class S3Settings() : BucketSettings(PartBytesDefault)
{
    public const string AccessKeyName = "aws.access.key.id";
    public const string SecretKeyName = "aws.secret.access.key";
    public const string SessionTokenName = "aws.session.token";
    public const int PartBytesLeast = 5 * 1024 * 1024;

    private const int PartBytesDefault = 64 * 1024 * 1024;
    private const string ProviderPackage = "software.amazon.awssdk.auth.credentials.";

    public required string Bucket { get; init; }

    /// <summary>Null leaves it to the environment.</summary>
    public string? Region { get; init; }

    /// <summary>Null for AWS.</summary>
    public Uri? Endpoint { get; init; }

    public bool UsesPathStyle { get; init; }

    /// <summary>Null for the bucket's default.</summary>
    public string? StorageClass { get; init; }

    /// <summary>Whether the SDK adds and validates S3's optional checksums, which some other stores refuse.</summary>
    public bool UsesChecksums { get; init; }

    public string? AccessKeyId { get; init; }

    public string? SecretAccessKey { get; init; }

    public string? SessionToken { get; init; }

    /// <summary>A properties file with the keys. It may change while the node runs.</summary>
    public string? CredentialsFile { get; init; }

    public S3CredentialSource CredentialSource { get; init; }

    internal override (int Bytes, string Advice)? ProbedParts => PartBytes == int.MaxValue ? null
        : (PartBytesLeast, "This was a multipart upload. If the store has none, set storage.s3.multipart.upload.part.size=2147483647.");

    /// <summary>Reads storage.* properties that stand alone, outside the properties of a node.</summary>
    /// <exception cref="BrokerConfigException">A property is missing, unknown or invalid.</exception>
    public static S3Settings Read(IReadOnlyDictionary<string, string> storage) => ReadAll(storage, "a bucket", Read);

    /// <summary>Whether the objects of a storage class can be read only after the store has restored them.</summary>
    public static bool IsArchive(string? storageClass) => storageClass is "GLACIER" or "DEEP_ARCHIVE";

    internal static S3Settings Read(StoreProperties properties)
    {
        properties.Refuse(
            "storage.aws.certificate.check.enabled", false, "certificates are always checked; set SSL_CERT_FILE for your own CA");
        Uri? endpoint = properties.Url("storage.s3.endpoint.url");
        S3Settings settings = new()
        {
            Bucket = properties.Required("storage.s3.bucket.name", "the bucket for remote segments"),
            Region = properties.Text("storage.s3.region"),
            Endpoint = endpoint,
            UsesPathStyle = properties.Boolean("storage.s3.path.style.access.enabled") ?? false,
            StorageClass = ReadStorageClass(properties),
            PartBytes = properties.Number("storage.s3.multipart.upload.part.size", PartBytesLeast) ?? PartBytesDefault,
            CallTimeout = Duration(properties.Number("storage.s3.api.call.timeout", least: 1)),
            AttemptTimeout = Duration(properties.Number("storage.s3.api.call.attempt.timeout", least: 1)),
            UsesChecksums = properties.Boolean("storage.aws.checksum.check.enabled") ?? false,
            AccessKeyId = properties.Text("storage." + AccessKeyName),
            SecretAccessKey = properties.Text("storage." + SecretKeyName),
            SessionToken = properties.Text("storage." + SessionTokenName),
            CredentialsFile = properties.Text("storage.aws.credentials.file"),
            CredentialSource = ReadCredentialSource(properties),
        };
        settings.CheckCredentials(properties.FullName("storage."));
        return settings;
    }

    private static TimeSpan? Duration(int? milliseconds) => milliseconds is { } given ? TimeSpan.FromMilliseconds(given) : null;

    private static string? ReadStorageClass(StoreProperties properties)
    {
        const string Name = "storage.s3.storage.class";
        string? name = properties.Text(Name)?.ToUpperInvariant();
        return IsArchive(name)
            ? throw properties.Invalid(Name, "consumers could not read such objects without a restore; use GLACIER_IR") : name;
    }

    private static S3CredentialSource ReadCredentialSource(StoreProperties properties)
    {
        const string Name = "storage.aws.credentials.provider.class";
        return properties.Text(Name) switch
        {
            null or ProviderPackage + "DefaultCredentialsProvider" => S3CredentialSource.DefaultChain,
            ProviderPackage + "EnvironmentVariableCredentialsProvider" => S3CredentialSource.Environment,
            ProviderPackage + "WebIdentityTokenFileCredentialsProvider" => S3CredentialSource.WebIdentity,
            ProviderPackage + "ContainerCredentialsProvider" => S3CredentialSource.Container,
            ProviderPackage + "InstanceProfileCredentialsProvider" => S3CredentialSource.InstanceRole,
            ProviderPackage + "ProfileCredentialsProvider" => S3CredentialSource.Profile,
            _ => throw properties.Invalid(
                Name, "this Java class is not built in; remove the property to use the environment, a web identity or a role"),
        };
    }

    private void CheckCredentials(string prefix)
    {
        if ((AccessKeyId is null) != (SecretAccessKey is null) || (SessionToken is not null && AccessKeyId is null))
        {
            throw new BrokerConfigException($"{prefix}{AccessKeyName} and {prefix}{SecretKeyName} must be set together.");
        }

        bool[] sources = [AccessKeyId is not null, CredentialsFile is not null, CredentialSource != S3CredentialSource.DefaultChain];
        if (sources.Count(static isSet => isSet) > 1)
        {
            throw new BrokerConfigException(
                $"Only one of {prefix}{AccessKeyName}, {prefix}aws.credentials.file and "
                + $"{prefix}aws.credentials.provider.class may be set.");
        }
    }
}
