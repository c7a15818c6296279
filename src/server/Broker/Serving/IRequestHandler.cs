using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Handles one API. It is called on the connection's socket callback, so code before the first incomplete await must not block. If the
/// response type is nullable (<c>ProduceResponse?</c>), null means that no response is sent.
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
    /// The versions that ApiVersions advertises and the dispatcher accepts; by default the stable versions of the specification.
    /// </summary>
    ApiVersionRange Versions => ApiVersionRange.Stable(TRequest.ApiKey);

    /// <summary>
    /// If true, the connection's next request of the same API may start while this one waits. The handler must then finish all
    /// order-dependent work (such as appending records) before its first incomplete await. False is Kafka's behaviour: one request per
    /// connection at a time.
    /// </summary>
    bool MayOverlap => false;

    /// <summary>
    /// Checks the client's ACLs, and may remove from the request what the client is not authorized for. Called before
    /// <see cref="HandleAsync"/> when the node has an authorizer. There is no default, so that no API is open by oversight.
    /// </summary>
    AuthorizationResult<TResponse> Authorize(RequestContext context, TRequest request);

    /// <param name="context">The client, the API version and the time of arrival.</param>
    /// <param name="request">The decoded request.</param>
    /// <param name="token">Cancelled when the connection ends.</param>
    ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request, CancellationToken token);
}
