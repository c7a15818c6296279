using Amazon;
using Amazon.Runtime;
using Amazon.RuntimeDependencies;
using Amazon.SecurityToken;
using Amazon.SSO;
using Amazon.SSOOIDC;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.S3;

/// <summary>
/// The clients of the services that issue credentials. The SDK would load them by reflection, which a native executable does not have.
/// </summary>
internal static class CredentialServices
{
    // The SDK's registry belongs to the process, so these clients outlive any one store.
    private static readonly SdkHttpClients Http = new(watchesProgress: false);

    public static void Register(RegionEndpoint? region)
    {
        GlobalRuntimeDependencyRegistry registry = GlobalRuntimeDependencyRegistry.Instance;
        AnonymousAWSCredentials none = new();
        registry.RegisterSecurityTokenServiceClient(context => Sts(none, context.SecurityTokenServiceClientContextData?.Region ?? region));
        registry.RegisterSSOClient(context =>
            new AmazonSSOClient(none, Configure(new AmazonSSOConfig(), context.SSOClientContextData.Region)));
        registry.RegisterSSOOIDCClient(context =>
            new AmazonSSOOIDCClient(none, Configure(new AmazonSSOOIDCConfig(), context.SSOOIDCClientContextData.Region)));
    }

    public static AmazonSecurityTokenServiceClient Sts(AWSCredentials credentials, RegionEndpoint? region, string? signingRegion = null) =>
        new(credentials, Configure(new AmazonSecurityTokenServiceConfig { AuthenticationRegion = signingRegion }, region));

    private static T Configure<T>(T config, RegionEndpoint? region)
        where T : ClientConfig
    {
        config.HttpClientFactory = Http;
        config.ClientAppId = HttpClients.UserAgent;
        if (region is not null) config.RegionEndpoint = region;
        return config;
    }
}
