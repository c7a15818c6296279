namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>The versions of an API that a handler serves, both ends included.</summary>
public readonly record struct ApiVersionRange(short Lowest, short Highest)
{
    /// <summary>Every version that Kafka 4.4 serves.</summary>
    public static ApiVersionRange Stable(ApiKey key)
    {
        ApiInfo api = ApiTable.Find(key) ?? throw new ArgumentException($"there is no API {key}", nameof(key));
        return new ApiVersionRange(api.LowestVersion, api.HighestStableVersion);
    }

    /// <summary>
    /// The entry for this range in an ApiVersions response. Produce is advertised from version 0, although versions 0-2 close the
    /// connection, because librdkafka before 2.0 looks for them (KIP-896).
    /// </summary>
    public ApiVersionsResponse.ApiVersion Offer(ApiKey key) => new()
    {
        ApiKey = (short)key,
        MinVersion = key == ApiKey.Produce ? (short)0 : Lowest,
        MaxVersion = Highest,
    };

    public bool Contains(short version) => version >= Lowest && version <= Highest;
}
