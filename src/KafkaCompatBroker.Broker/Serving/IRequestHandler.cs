using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Serves one API. Called on the connection's socket callback: what runs before the first incomplete await must not block. A response
/// type declared nullable (<c>ProduceResponse?</c>) may be null, which means that this request has no answer.
/// </summary>
/// <remarks>
/// Memory of the request (bytes, records) is a slice of the frame, valid until the returned task completes. Memory that the response
/// refers to is kept alive by <see cref="RequestContext.AddLease"/>. <see cref="CloseConnectionException"/> closes the connection.
/// </remarks>
public interface IRequestHandler<TRequest, TResponse>
    where TRequest : class, IRequest<TRequest>
    where TResponse : class?, IMessage?
{
    /// <summary>
    /// What ApiVersions offers and the dispatcher lets through: what the specification calls stable, unless the handler says otherwise.
    /// </summary>
    ApiVersionRange Versions => ApiVersionRange.Stable(TRequest.ApiKey);

    /// <summary>
    /// True: the next request of the connection may start while this one waits, provided that it is of the same API. The handler then has
    /// done everything that order matters for (appended the records) before its first incomplete await. False is Kafka's own
    /// behaviour: one request of a connection at a time.
    /// </summary>
    bool MayOverlap => false;

    /// <summary>
    /// Checks the client's ACLs, and may remove from the request what the client is not authorized for. Called before
    /// <see cref="HandleAsync"/> when the node has an authorizer. There is no default, so that no API is open by oversight.
    /// </summary>
    AuthorizationResult<TResponse> Authorize(RequestContext context, TRequest request);

    /// <param name="context">Who asks, in which version, when.</param>
    /// <param name="request">The decoded request.</param>
    /// <param name="token">Cancelled when the connection ends.</param>
    ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request, CancellationToken token);
}
