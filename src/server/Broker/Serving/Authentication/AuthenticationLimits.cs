using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Broker.Serving.Authentication;

/// <summary>What the connections of a Kafka listener may use before they have authenticated.</summary>
public static class AuthenticationLimits
{
    // The memory limit always leaves room for this many messages of the largest size.
    private const long MessagesMin = 8;

    /// <summary>Null for a listener without TLS and SASL.</summary>
    public static UnauthenticatedLimits? Of(ListenerIdentity listener)
    {
        if (listener is { Sasl: null, Tls: null }) return null;
        UnauthenticatedLimits limits = new(listener.Sasl is null ? AuthenticationPoint.TlsHandshake : AuthenticationPoint.Handler);
        return listener.Sasl is not { } sasl ? limits : limits with
        {
            FrameBytesMax = sasl.MessageBytesMax,
            MemoryBytesMax = Math.Max(limits.MemoryBytesMax, MessagesMin * sasl.MessageBytesMax),
            TimeoutMs = limits.TimeoutMs + (long)sasl.FailureDelay.TotalMilliseconds,
        };
    }
}
