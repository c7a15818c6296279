namespace KafkaCompatBroker.Coordinators;

/// <summary>
/// A request that is waiting for its response. A shard may hold it for any time and responds exactly once. The coordinator runtime derives
/// from it.
/// </summary>
public abstract class Reply;

/// <summary>A request that is waiting for a response of a given type.</summary>
public abstract class Reply<TResponse> : Reply
    where TResponse : class
{
    /// <summary>The response. A step sets it, and it is sent once that step's records are committed.</summary>
    public TResponse? Response { get; internal set; }
}
