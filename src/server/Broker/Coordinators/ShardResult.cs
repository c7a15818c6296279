using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>The result of a command: the shard's response, or an error.</summary>
/// <param name="Error">
/// NOT_COORDINATOR if the shard is not on this broker, COORDINATOR_LOAD_IN_PROGRESS if it is loading, COORDINATOR_NOT_AVAILABLE if it
/// cannot write. Another error if the log rejected the records themselves. None if there is a response.
/// </param>
/// <param name="Response">Null if there is an error.</param>
public readonly record struct ShardResult<TResponse>(ErrorCode Error, TResponse? Response)
    where TResponse : class;
