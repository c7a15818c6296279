using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Faults;

/// <summary>A client's request on its way to the handler, and the fault that applies to it.</summary>
internal sealed class InterceptedRequest(
    HandlerEntry handler, RequestContext context, ReadOnlyMemory<byte> body, RequestFaults faults, MetadataPublisher metadata)
{
    public RequestContext Context => context;

    public KafkaApi Api => (KafkaApi)context.ApiKey;

    /// <summary>Set by <see cref="TakeError"/>; null if no fault applies.</summary>
    public ActiveFault? Fault { get; private set; }

    public ErrorCode Error => Fault?.Error ?? ErrorCode.None;

    /// <summary>Looks for the request's fault, and returns whether that has an error. Call it once.</summary>
    /// <param name="topics">The topics of the request; null for an API without topics.</param>
    public bool TakeError(IEnumerable<string?>? topics = null)
    {
        Fault = faults.Take(Api, topics);
        return Error != ErrorCode.None;
    }

    /// <summary>Whether a topic of the request gets the error.</summary>
    public bool Fails(string? topic) => Error != ErrorCode.None && (Fault!.Settings.Topic ?? topic) == topic;

    /// <summary>The name of a topic that newer versions of an API identify by id.</summary>
    public string? NameOf(string? name, Uuid id) => string.IsNullOrEmpty(name) ? metadata.Image.Topic(id)?.Name : name;

    public TRequest Read<TRequest>()
        where TRequest : IRequest<TRequest>
    {
        WireReader reader = new(body);
        return TRequest.Read(ref reader, context.ApiVersion);
    }

    /// <summary>Runs the handler for the request as it arrived.</summary>
    public ValueTask<IMessage?> HandleAsync() => handler.CallAsync(context, body);

    /// <summary>Runs the handler for what is left of the request.</summary>
    public ValueTask<IMessage?> HandleAsync(IMessage rest)
    {
        using WireBuffer buffer = new();
        rest.Write(buffer, context.ApiVersion);
        return handler.CallAsync(context, buffer.ToArray());
    }
}
