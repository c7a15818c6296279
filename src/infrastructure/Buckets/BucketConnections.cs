using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Buckets;

/// <summary>The connections to a store and to the services that issue its credentials.</summary>
public static class BucketConnections
{
    // The addresses of a store change, and only a new connection resolves the name again.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>It follows no redirects, which would take credentials to another host.</summary>
    public static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        PooledConnectionLifetime = ConnectionLifetime,
        ConnectCallback = Connector.ConnectHttpAsync,
        ConnectTimeout = ConnectTimeout,
    };
}
