using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>The way to the brokers of one cluster. Thread-safe.</summary>
public interface IBrokerConnections
{
    /// <summary>Sends a request to a broker. If it gets no response, <see cref="RequestFailures.IsNoResponse"/> holds.</summary>
    /// <param name="timeout">How long to wait for a connection, and then for the response. Without one the connection is closed.</param>
    /// <param name="frame">The buffer for the response, which is valid until the buffer is reused; null to allocate one.</param>
    Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse>;
}
