using System.Net;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>What differs between the connections of one <see cref="Connector"/>.</summary>
public sealed record ConnectOptions
{
    /// <summary>The socket receive buffer size; the system default when not positive.</summary>
    public int ReceiveBufferBytes { get; init; } = -1;

    /// <summary>How long the addresses may be silent, for a caller that has other servers to try or must end sooner.</summary>
    public int SilenceMsMax { get; init; } = int.MaxValue;

    /// <summary>Whether the name stands for many equal servers, as for S3, so that a connection to an old address may stay.</summary>
    public bool HasManyServers { get; init; }

    /// <summary>Is told the addresses that are being tried, and at last the one that has accepted.</summary>
    public Action<IPAddress[]>? OnResolved { get; init; }

    /// <summary>Polled while connecting; true ends that with an <see cref="OperationCanceledException"/>.</summary>
    public Func<bool>? ShouldAbort { get; init; }
}
