namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The client that sent a group request.</summary>
/// <param name="ClientId">The client id of the request header; empty when it has none.</param>
/// <param name="ClientHost">The client's address as Kafka shows it: a slash and the address.</param>
/// <param name="ApiVersion">Version of the request, on which the response may depend.</param>
public readonly record struct GroupClient(string ClientId, string ClientHost, short ApiVersion)
{
    /// <summary>
    /// Whether the client is authorized to describe a topic; regular expressions match only such topics. Null allows all topics.
    /// </summary>
    public Func<string, bool>? MaySee { get; init; }
}
