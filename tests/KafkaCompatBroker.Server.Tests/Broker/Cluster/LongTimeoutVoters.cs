namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>
/// Voters with a long fetch timeout, so that a stall on a busy machine does not start an election. An election changes the epoch and causes
/// retries of requests that were already executed.
/// </summary>
internal static class LongTimeoutVoters
{
    public static Dictionary<string, string> Properties(Dictionary<string, string>? more = null) => new(more ?? [])
    {
        ["controller.quorum.fetch.timeout.ms"] = "15000",
        ["controller.quorum.request.timeout.ms"] = "15000",
    };
}
