using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>When a connection stops counting against <see cref="UnauthenticatedLimits"/>.</summary>
public enum AuthenticationPoint
{
    /// <summary>When its TLS handshake is complete.</summary>
    TlsHandshake,

    /// <summary>When the handler calls <see cref="ConnectionAuthentication.Complete"/>.</summary>
    Handler,

    /// <summary>Never, as with HTTP. The timeout then applies separately to receiving, handling and responding to each request.</summary>
    Never,
}

/// <summary>
/// What the connections of one listener may use together before they have authenticated. They take nothing from the request memory of
/// authenticated connections. When a limit is reached, old connections are closed in favour of new ones: refusing the new ones would let
/// anybody lock the listener by holding connections open.
/// </summary>
public sealed record UnauthenticatedLimits(AuthenticationPoint EndsAt)
{
    /// <summary>Open at once. Generous, because an idle socket is cheap and thousands of clients reconnect after a restart.</summary>
    public int ConnectionsMax { get; init; } = 4096;

    /// <summary>A connection younger than this is not evicted for another, so that a burst of real clients can authenticate.</summary>
    public long GraceMs { get; init; } = 3_000;

    /// <summary>TLS handshakes in progress at once. Further connections wait before they get any TLS state.</summary>
    public int HandshakesMax { get; init; } = MemoryPlan.OfProcess.Handshakes;

    /// <summary>No handshake begins while this many wait for a processor, so that a flood cannot queue before other addresses.</summary>
    public int BusyHandshakesMax { get; init; } = 128;

    /// <summary>After a peer has been slow for this long, its handshake is closed if another waits for its memory.</summary>
    public long HandshakeGraceMs { get; init; } = 3_000;

    /// <summary>Handshakes in progress, together with the TLS connections that have yet to authenticate by SASL.</summary>
    public int TlsSessionsMax { get; init; } = Math.Max(512, MemoryPlan.OfProcess.Handshakes);

    /// <summary>The memory of partial and in-progress requests of all these connections.</summary>
    public long MemoryBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>Largest frame (<c>sasl.server.max.receive.size</c>); null for the usual limit.</summary>
    public int? FrameBytesMax { get; init; }

    /// <summary>Time to authenticate. Kafka's clients give up by then themselves (<c>request.timeout.ms</c>).</summary>
    public long TimeoutMs { get; init; } = 30_000;
}
