using System.IO.Pipelines;

namespace KafkaCompatBroker.Network;

/// <summary>Serves connections whose protocol has no length prefix, such as HTTP.</summary>
public interface IStreamHandler
{
    /// <summary>
    /// Reads the requests of one connection until its input completes. It runs on the socket callback and must not block. The handler
    /// leaves a partial request in the pipe, where the limits on memory and time see it, and bounds its size. For each request that it has
    /// consumed it calls <see cref="Connection.TryOpenSlot"/>. Nothing more is received while the pipe has bytes that it has not examined.
    /// </summary>
    Task ServeAsync(Connection connection, PipeReader input);
}
