namespace KafkaCompatBroker;

/// <summary>
/// Describes a fault of the next requests of clients. Set <see cref="Api"/>, <see cref="Topic"/> or both, and at least one of
/// <see cref="Error"/>, <see cref="Delay"/> and <see cref="DropResponse"/>.
/// </summary>
public sealed class KafkaRequestFault
{
    /// <summary>The API of the requests; null for all APIs that name topics.</summary>
    public KafkaApi? Api { get; init; }

    /// <summary>Limits the fault to requests that name this topic. Other topics in the same request do not get the error.</summary>
    public string? Topic { get; init; }

    /// <summary>The number of requests to affect. With <see cref="int.MaxValue"/>, the fault lasts until it is disposed.</summary>
    public int Count { get; init; } = 1;

    /// <summary>
    /// The name of an error of the Kafka protocol, such as <c>NOT_ENOUGH_REPLICAS</c>. The broker responds with it, and appends or commits
    /// nothing.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>
    /// How long the response is held back after the request has been handled. <see cref="Timeout.InfiniteTimeSpan"/> holds it until the
    /// fault is disposed. Later responses on the same connection wait behind it.
    /// </summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Whether the broker handles the request and then closes the connection instead of responding.</summary>
    public bool DropResponse { get; init; }
}
