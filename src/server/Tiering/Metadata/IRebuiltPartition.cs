using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>What a rebuild of the remote log metadata asks the cluster about one partition.</summary>
public interface IRebuiltPartition
{
    /// <summary>Sends a request to the partition's leader. It retries, and throws if the error remains.</summary>
    Task<TResponse> CallLeaderAsync<TResponse>(IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : IMessage<TResponse>;

    /// <summary>The segments that the metadata lists now.</summary>
    Task<RemoteSegments> ReadListedAsync();
}
