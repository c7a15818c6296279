namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>
/// Voters that take no stall of a busy machine for the end of their leader. An election changes the epoch, and has requests repeated that
/// were carried out already.
/// </summary>
internal static class PatientVoters
{
    public static Dictionary<string, string> Properties(Dictionary<string, string>? more = null) => new(more ?? [])
    {
        ["controller.quorum.fetch.timeout.ms"] = "15000",
        ["controller.quorum.request.timeout.ms"] = "15000",
    };
}
