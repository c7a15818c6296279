using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>The way to the brokers of one cluster. Thread-safe.</summary>
public interface IBrokerConnections
{
    /// <summary>Sends a request to a broker. If it gets no response, <see cref="RequestFailures.IsNoResponse"/> holds.</summary>
    /// <param name="timeout">The timeout of the whole call, including connecting.</param>
    /// <param name="frame">The buffer for the response, which is valid until the buffer is reused; null to allocate one.</param>
    Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse>;

    /// <summary>Closes the connection to a broker; the next request makes another.</summary>
    void Drop(int brokerId);
}
