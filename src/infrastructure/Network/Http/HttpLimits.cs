using KafkaCompatBroker.Network.Limits;

namespace KafkaCompatBroker.Http;

/// <summary>The limits of every HTTP listener. Those of a route's work are in its <see cref="RequestQueue"/>.</summary>
public static class HttpLimits
{
    /// <summary>Request line and headers together; twice what common proxies pass on.</summary>
    public const int HeadBytesMax = 16 * 1024;

    /// <summary>A head with a bearer token may be longer by the largest token with groups that a Kafka listener accepts.</summary>
    public const int TokenBytesMax = 64 * 1024;

    /// <summary>Header lines of a request; browsers send about twenty.</summary>
    public const int HeadersMax = 100;

    /// <summary>Parameters in the query of a request.</summary>
    public const int QueryParametersMax = 100;

    /// <summary>A Kafka record of the usual largest size fits, in Base64.</summary>
    public const int BodyBytesMax = 2 * 1024 * 1024;

    /// <summary>The size lines and trailers of a chunked body together: enough for the largest body in chunks of 50 bytes.</summary>
    public const int ChunkFramingBytesMax = 256 * 1024;

    /// <summary>Above this rate, over all connections, each request waits <see cref="OverloadDelay"/> before it is handled.</summary>
    public const int RequestsPerSecondMax = 2_000;

    /// <summary>Short enough for a health check, and it holds a connection to ten requests a second.</summary>
    public static TimeSpan OverloadDelay { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Waiting and work of one request. Shorter than the timeout of its connection, so that the client gets a 503.</summary>
    public static TimeSpan RequestTimeout { get; } = TimeSpan.FromSeconds(25);

    /// <summary>Without a grace: a health check must get in at once, and HTTP clients reconnect without complaint.</summary>
    public static UnauthenticatedLimits Connections { get; } = new(AuthenticationPoint.Never) { ConnectionsMax = 1024, GraceMs = 0 };
}
