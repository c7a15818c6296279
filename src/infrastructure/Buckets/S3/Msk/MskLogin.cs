using System.Text.RegularExpressions;
using Amazon.Runtime;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.S3.Msk;

/// <summary>Logs in to Amazon MSK with IAM. Each authentication signs a new request, so no token is kept or renewed.</summary>
/// <param name="mechanism">OAUTHBEARER or AWS_MSK_IAM.</param>
/// <param name="module">The login module, with the options of AWS's library for Java.</param>
/// <param name="time">Dates the signature.</param>
public sealed partial class MskLogin(string mechanism, JaasModule module, TimeProvider time)
{
    private readonly MskCredentials _credentials = new(module);

    /// <exception cref="IOException">The region or the credentials cannot be found.</exception>
    public ISaslClient Begin(string host)
    {
        string region = RegionOf(host);
        ImmutableCredentials keys = _credentials.Get(region);

        // A token of OAUTHBEARER is valid for every broker of its region.
        string signedHost = mechanism == SaslMechanisms.OAuth ? $"kafka.{region}.amazonaws.com" : host;
        string identity = $"the access key that ends in {keys.AccessKey[Math.Max(0, keys.AccessKey.Length - 4)..]}, "
            + $"from {_credentials.Source}, for the region {region}";
        return new MskClient(mechanism, new ConnectRequest(signedHost, region, keys, time.GetUtcNow()), identity);
    }

    /// <exception cref="IOException">Neither the host's name nor the environment has a region.</exception>
    public static string RegionOf(string host)
    {
        // As in b-1.orders.abc123.c2.kafka.eu-west-1.amazonaws.com. The cluster's own name may look like a region.
        string[] labels = host.Split('.');
        for (int index = labels.Length - 1; index > 0; index--)
        {
            if (labels[index - 1] is "kafka" or "kafka-serverless" && RegionName().IsMatch(labels[index])) return labels[index];
        }

        string region = Environment.GetEnvironmentVariable("AWS_REGION")
            ?? Environment.GetEnvironmentVariable("AWS_DEFAULT_REGION")
            ?? FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName
            ?? throw new IOException($"The AWS region of {host} is unknown, because its name has none. Set AWS_REGION.");
        return RegionName().IsMatch(region)
            ? region : throw new IOException($"'{region}' is not an AWS region. Set AWS_REGION to the cluster's, such as eu-west-1.");
    }

    /// <summary>By its form, because AWS has more regions than any version of the SDK knows.</summary>
    [GeneratedRegex(@"^[a-z]{2,4}(-[a-z]+)+-[0-9]+\z")]
    internal static partial Regex RegionName();
}
