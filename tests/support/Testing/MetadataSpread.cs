using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// A change is acknowledged once the active controller has it, and the next request may go to a node that does not have it yet.
/// </summary>
public static class MetadataSpread
{
    /// <summary>Waits until each of these nodes of ours knows all that any of them knows now.</summary>
    public static async Task UntilEverywhereAsync(int[] ports)
    {
        long newest = (await Task.WhenAll(ports.Select(OffsetAsync))).Max();
        foreach (int port in ports)
        {
            await UntilAsync(() => OffsetAsync(port), offset => offset >= newest, offset => $"port {port} is at {offset} of {newest}");
        }
    }

    // The epoch of the features is the offset of the last record of metadata that a node has acted on.
    private static async Task<long> OffsetAsync(int port)
    {
        using TestClient client = await TestClient.ConnectAsync(port);
        return (await client.CallAsync(
            new ApiVersionsRequest { ClientSoftwareName = "tests", ClientSoftwareVersion = "1" }, 3)).FinalizedFeaturesEpoch;
    }
}
