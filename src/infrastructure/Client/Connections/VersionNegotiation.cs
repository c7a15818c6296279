using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client.Connections;

/// <summary>The API versions that a server supports, and the choice of the one to use (KIP-35).</summary>
internal sealed class VersionNegotiation
{
    /// <summary>The version of ApiVersions that a new connection uses: every server with KRaft supports it.</summary>
    public const short FirstVersion = 3;

    private readonly Dictionary<short, ApiVersionRange> _supported = [];

    /// <exception cref="ServerErrorException">The response is an error.</exception>
    public VersionNegotiation(ApiVersionsResponse response)
    {
        if (response.ErrorCode != ErrorCode.None) throw new ServerErrorException(response.ErrorCode);
        Response = response;
        foreach (ApiVersionsResponse.ApiVersion api in response.ApiKeys) _supported[api.ApiKey] = new(api.MinVersion, api.MaxVersion);
    }

    public ApiVersionsResponse Response { get; }

    public static ApiVersionsRequest Request(string softwareName) =>
        new() { ClientSoftwareName = softwareName, ClientSoftwareVersion = "1" };

    public bool Supports(ApiKey api) => _supported.ContainsKey((short)api);

    /// <summary>The latest version that both sides support, not above <paramref name="highest"/>; null when there is none.</summary>
    public short? Choose(ApiKey api, short highest = short.MaxValue)
    {
        if (!_supported.TryGetValue((short)api, out ApiVersionRange theirs)) return null;
        ApiVersionRange own = ApiVersionRange.Stable(api);
        short version = Math.Min(Math.Min(own.Highest, theirs.Highest), highest);
        return version >= Math.Max(own.Lowest, theirs.Lowest) ? version : null;
    }
}
