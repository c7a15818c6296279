using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>Distinguishes failed requests to another node from faults of this process.</summary>
public static class RequestFailures
{
    /// <summary>
    /// Whether the request got no usable response: the connection failed or was closed here, it timed out, or the response was malformed.
    /// The server may still have carried it out.
    /// </summary>
    public static bool IsNoResponse(Exception cause) =>
        cause is IOException or TimeoutException or WireFormatException or ObjectDisposedException;
}
