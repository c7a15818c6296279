using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// The handlers of one kind of listener, registered when the broker is composed. ApiVersions is computed from this table: an API that is
/// not in it is neither advertised nor served.
/// </summary>
public sealed class HandlerTable(ApiListeners kind, Authorizer authorizer)
{
    private readonly HandlerEntry?[] _byKey = new HandlerEntry?[ApiTable.SlotCount];

    public ApiListeners Kind { get; } = kind;

    public Authorizer Authorizer { get; } = authorizer;

    /// <summary>Every API with a handler, advertised or not.</summary>
    public IEnumerable<ApiKey> Registered => _byKey.OfType<HandlerEntry>().Select(entry => entry.Key);

    /// <summary>The APIs that ApiVersions advertises, ordered by key.</summary>
    public IEnumerable<(ApiKey Key, ApiVersionRange Versions)> Advertised(bool withHidden) =>
        _byKey.OfType<HandlerEntry>().Where(entry => entry.IsAdvertised || withHidden).Select(entry => (entry.Key, entry.Versions));

    /// <exception cref="ArgumentException">
    /// The API already has a handler, does not belong on this kind of listener, or lacks one of the handler's versions.
    /// </exception>
    public HandlerTable Add<TRequest, TResponse>(IRequestHandler<TRequest, TResponse> handler)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class?, IMessage? =>
        Add(new HandlerEntry<TRequest, TResponse>(handler, true));

    /// <summary>Serves an API that ApiVersions may leave out (telemetry without a subscription).</summary>
    public HandlerTable AddHidden<TRequest, TResponse>(IRequestHandler<TRequest, TResponse> handler)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class?, IMessage? =>
        Add(new HandlerEntry<TRequest, TResponse>(handler, false));

    /// <summary>Serves an API as long as this node is the active controller.</summary>
    /// <param name="handler">Throws <see cref="KafkaCompatBroker.Quorum.NotLeaderException"/> when it is not.</param>
    /// <param name="refusal">Builds the NOT_CONTROLLER response.</param>
    public HandlerTable AddActive<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler, Func<TRequest, ErrorCode, string, TResponse> refusal)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class?, IMessage? =>
        Add(new HandlerEntry<TRequest, TResponse>(handler, true, refusal));

    /// <summary>Handles a request that the broker makes on a client's behalf, as if the client had sent it.</summary>
    /// <exception cref="CloseConnectionException">There is no response.</exception>
    internal async Task<IMessage?> CallForAsync<TRequest>(RequestContext client, TRequest request)
        where TRequest : class, IRequest<TRequest>
    {
        HandlerEntry entry = Find(TRequest.ApiKey) ?? throw new CloseConnectionException($"{TRequest.ApiKey} is not served here");
        short version = entry.Versions.Highest;
        using var body = new WireBuffer();
        request.Write(body, version);
        return await entry.CallAsync(client.For(TRequest.ApiKey, version), body.ToArray()).WithoutHostPool();
    }

    /// <summary>
    /// Replaces each handler with one that may stand in front of it. Call it before clients are accepted. An ordinary start of the
    /// executable does not, so its requests pay nothing for it.
    /// </summary>
    internal void Wrap(Func<HandlerEntry, HandlerEntry> wrap)
    {
        foreach (HandlerEntry entry in _byKey.OfType<HandlerEntry>()) _byKey[ApiTable.SlotOf(entry.Key)] = wrap(entry);
    }

    internal HandlerEntry? Find(ApiKey key) => ApiTable.SlotOf(key) is >= 0 and var slot ? _byKey[slot] : null;

    internal HandlerTable Add(HandlerEntry entry)
    {
        ApiInfo api = ApiTable.Find(entry.Key) ?? throw new ArgumentException($"{entry.Key} has no messages");
        if ((api.Listeners & Kind) == 0) throw new ArgumentException($"{entry.Key} is not served on {Kind} listeners");
        if (entry.Versions.Lowest < api.LowestVersion || entry.Versions.Highest > api.HighestVersion)
        {
            throw new ArgumentException(
                $"{entry.Key} has versions {api.LowestVersion} to {api.HighestVersion}, the handler says {entry.Versions}");
        }
        if (_byKey[ApiTable.SlotOf(entry.Key)] is not null) throw new ArgumentException($"{entry.Key} has two handlers");
        _byKey[ApiTable.SlotOf(entry.Key)] = entry;
        return this;
    }
}
