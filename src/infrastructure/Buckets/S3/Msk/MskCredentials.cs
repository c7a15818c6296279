using Amazon;
using Amazon.Runtime;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.S3.Msk;

/// <summary>
/// The credentials that the options of a login module name. Unlike AWS's library for Java, it never falls back from a profile or a role
/// to another identity.
/// </summary>
internal sealed class MskCredentials
{
    private const string Profile = "awsProfileName";
    private const string Role = "awsRoleArn";
    private const string SessionName = "awsRoleSessionName";
    private const string ExternalId = "awsRoleExternalId";
    private const string AccessKey = "awsRoleAccessKeyId";
    private const string SecretKey = "awsRoleSecretAccessKey";
    private const string SessionToken = "awsRoleSessionToken";
    private const string StsRegion = "awsStsRegion";
    private const int TimeoutSeconds = 30;

    // It is part of the principal, which a policy may name, so it is that of the library for Java.
    private const string DefaultSessionName = "aws-msk-iam-auth";

    private readonly JaasModule _module;
    private volatile AWSCredentials? _credentials;

    /// <exception cref="BrokerConfigException">An option is not supported, or does not fit the others.</exception>
    public MskCredentials(JaasModule module)
    {
        _module = module;
        foreach ((string name, string value) in module.Options)
        {
            if (FindProblem(name, value) is { } problem) throw new BrokerConfigException($"The JAAS option {name} {problem}.");
        }
    }

    /// <summary>Where the credentials come from, for messages.</summary>
    public string Source => _module.Option(Role) is { } role ? $"the role {role}"
        : _module.Option(Profile) is { } profile ? $"the profile {profile}" : "AWS's default sources";

    /// <param name="region">The cluster's region, whose STS is asked unless the options name another.</param>
    /// <exception cref="IOException">There are no credentials.</exception>
    public ImmutableCredentials Get(string region)
    {
        try
        {
            // The SDK looks for credentials with blocking calls that cannot be cancelled.
            return Task.Run(() => (_credentials ??= Create(region)).GetCredentials())
                .WaitAsync(TimeSpan.FromSeconds(TimeoutSeconds)).GetAwaiter().GetResult();
        }
        catch (Exception failure) when (failure is AmazonClientException or AmazonServiceException or IOException or TimeoutException
            or HttpRequestException or OperationCanceledException or InvalidOperationException or InvalidDataException or ArgumentException)
        {
            string reason = S3Calls.Classify(failure).Reason.ReplaceLineEndings(" ").TrimEnd('.', ' ');
            string remedy = _module.Option(Role) is null && _module.Option(Profile) is null
                ? $" Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the JAAS option {Profile}." : "";
            throw new IOException($"Cannot get AWS credentials from {Source}: {reason}.{remedy}");
        }
    }

    private string? FindProblem(string name, string value) => name switch
    {
        Profile when _module.Option(Role) is not null => $"cannot be combined with {Role}: put role_arn into the profile instead",
        SessionName or ExternalId or AccessKey or SecretKey or SessionToken when _module.Option(Role) is null => $"needs {Role}",
        AccessKey when _module.Option(SecretKey) is null => $"needs {SecretKey}",
        SecretKey or SessionToken when _module.Option(AccessKey) is null => $"needs {AccessKey}",
        StsRegion when !MskLogin.RegionName().IsMatch(value) => $"is '{value}', which is not an AWS region such as eu-west-1",
        Profile or Role or SessionName or ExternalId or AccessKey or SecretKey or SessionToken or StsRegion => null,
        "awsAddDefaultProviders" or "awsDebugCreds" or "awsShouldUseFips" =>
            value.Equals("false", StringComparison.OrdinalIgnoreCase) ? null : "can only be false here: remove it",
        _ => "is not supported for Amazon MSK: remove it",
    };

    private AWSCredentials Create(string clusterRegion)
    {
        RegionEndpoint region = RegionEndpoint.GetBySystemName(_module.Option(StsRegion) ?? clusterRegion);
        CredentialServices.Register(region);
        return AssumedRole.Replace(Find(region), region, _module.Option(StsRegion));
    }

    private AWSCredentials Find(RegionEndpoint region)
    {
        if (_module.Option(Profile) is { } profile) return S3Credentials.ReadProfile(profile);
        AWSCredentials source = (_module.Option(AccessKey), _module.Option(SessionToken)) switch
        {
            (null, _) => new S3Credentials.DefaultChain(region),
            (var key, null) => new BasicAWSCredentials(key, _module.Option(SecretKey)),
            (var key, var token) => new SessionAWSCredentials(key, _module.Option(SecretKey), token),
        };
        if (_module.Option(Role) is not { } role) return source;
        AssumeRoleAWSCredentialsOptions options = new() { ExternalId = _module.Option(ExternalId) };
        return new AssumeRoleAWSCredentials(source, role, _module.Option(SessionName) ?? DefaultSessionName, options);
    }
}
