namespace KafkaCompatBroker.Broker.Serving.Authorization;

/// <summary>
/// The outcome of authorizing a request. The default lets it through; a response refuses all of it; an action belongs to a request from
/// which the unauthorized parts were removed.
/// </summary>
/// <param name="Refusal">The response to send without handling the request.</param>
/// <param name="Complete">Adds the errors for the removed parts to the handler's response, or hides parts of that response.</param>
public readonly record struct AuthorizationResult<TResponse>(TResponse? Refusal, Action<TResponse>? Complete)
{
    public static implicit operator AuthorizationResult<TResponse>(TResponse? refusal) => new(refusal, null);

    public static implicit operator AuthorizationResult<TResponse>(Action<TResponse>? complete) => new(default, complete);
}
