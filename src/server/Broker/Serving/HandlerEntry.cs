using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>A registered handler with its types erased, so that the dispatcher can keep all handlers in one table.</summary>
internal abstract class HandlerEntry(ApiKey key, ApiVersionRange versions, bool mayOverlap, bool isAdvertised)
{
    public ApiKey Key { get; } = key;

    public ApiVersionRange Versions { get; } = versions;

    public bool MayOverlap { get; } = mayOverlap;

    public bool IsAdvertised { get; } = isAdvertised;

    /// <summary>Whether this API is sent between nodes of the cluster; client quotas do not apply to it.</summary>
    public bool IsClusterAction { get; } = key is ApiKey.WriteTxnMarkers
        or ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch or ApiKey.FetchSnapshot or ApiKey.UpdateRaftVoter
        or ApiKey.AlterPartition or ApiKey.AllocateProducerIds or ApiKey.AssignReplicasToDirs or ApiKey.Envelope
        or ApiKey.BrokerRegistration or ApiKey.BrokerHeartbeat or ApiKey.ControllerRegistration or ApiKey.ReportReplicas
        or ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState
        or ApiKey.DeleteShareGroupState or ApiKey.ReadShareGroupStateSummary;

    /// <summary>A decoded fetch refers to no bytes of its frame, and never waits for memory again. It may wait long for records.</summary>
    public bool ReleasesFrameOnceStarted => Key == ApiKey.Fetch;

    /// <summary>Whether a small body is copied, so that its frame is released before the handler starts.</summary>
    public bool CopiesSmallBody => Key != ApiKey.Produce && !ReleasesFrameOnceStarted;

    public KeyValuePair<string, object?> Tag { get; } = RequestMetrics.Tag(key);

    /// <summary>Decodes the body and runs the handler; ends in <see cref="RequestExchange.Respond"/> now or later.</summary>
    public abstract void Start(RequestExchange exchange, ReadOnlyMemory<byte> body);

    /// <summary>Decodes the body and returns the handler's response; used for a request that came inside another.</summary>
    public abstract ValueTask<IMessage?> CallAsync(RequestContext context, ReadOnlyMemory<byte> body);

    /// <summary>Completes a request whose handler did not finish synchronously. Like the dispatcher, it catches every exception.</summary>
    protected static async Task RespondLaterAsync<TResult>(RequestExchange exchange, ValueTask<TResult> response)
        where TResult : class?, IMessage?
    {
        exchange.Context.Quota?.Pause();
        exchange.Timing?.MarkWaiting();
        try
        {
            TResult result = await response.WithoutHostPool();
            await HomeThread.ReturnIfBusy(exchange.Home);
            exchange.Respond(result);
        }
        catch (Exception exception)
        {
            FailOrStop(exchange, exception);
        }
    }

    private static void FailOrStop(RequestExchange exchange, Exception failure)
    {
        try
        {
            exchange.Fail(failure);
        }
        catch (Exception cause)
        {
            Supervisor.Current.Fail(cause);
            throw;
        }
    }
}

internal sealed class HandlerEntry<TRequest, TResponse>(
    IRequestHandler<TRequest, TResponse> handler, bool isAdvertised, Func<TRequest, ErrorCode, string, TResponse>? refusal = null)
    : HandlerEntry(TRequest.ApiKey, handler.Versions, handler.MayOverlap, isAdvertised)
    where TRequest : class, IRequest<TRequest>
    where TResponse : class?, IMessage?
{
    public override void Start(RequestExchange exchange, ReadOnlyMemory<byte> body)
    {
        ValueTask<TResponse> response = refusal is null
            ? ServeAsync(exchange.Context, Read(exchange.Context, body))
            : HandleActiveAsync(exchange.Context, Read(exchange.Context, body), refusal);
        if (response.IsCompletedSuccessfully) exchange.Respond(response.Result);
        else RespondLaterAsync(exchange, response).IgnoreFailure();
    }

    // NotLeaderException propagates, so that the forwarding caller can look for another controller.
    public override async ValueTask<IMessage?> CallAsync(RequestContext context, ReadOnlyMemory<byte> body) => refusal is null
        ? await ServeAsync(context, Read(context, body)).WithoutHostPool()
        : await HandleBoundedAsync(context, Read(context, body), refusal).WithoutHostPool();

    private ValueTask<TResponse> ServeAsync(RequestContext context, TRequest request)
    {
        if (!context.Authorizer.IsOn) return HandleAsync(context, request);
        AuthorizationResult<TResponse> authorization = handler.Authorize(context, request);
        if (authorization.Refusal is { } refusal) return ValueTask.FromResult(refusal);
        ValueTask<TResponse> response = HandleAsync(context, request);
        return authorization.Complete is { } complete ? CompleteAsync(response, complete) : response;
    }

    private ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request)
    {
        ValueTask<TResponse> response = handler.HandleAsync(context, request, context.Session.Closed);
        if (context.Audit?.Observes(Key) != true) return response;
        if (!response.IsCompletedSuccessfully) return AuditAsync(context, request, response);

        // Most produce requests end here, and would spend more on a state machine than on the audit.
        TResponse result = response.Result;
        context.Audit.OnHandled(context, request, result);
        return new(result);
    }

    private static async ValueTask<TResponse> AuditAsync(RequestContext context, TRequest request, ValueTask<TResponse> pending)
    {
        TResponse response = await pending.WithoutHostPool();
        context.Audit!.OnHandled(context, request, response);
        return response;
    }

    private static async ValueTask<TResponse> CompleteAsync(ValueTask<TResponse> pending, Action<TResponse> complete)
    {
        TResponse response = await pending.WithoutHostPool();
        complete(response);
        return response;
    }

    private async ValueTask<TResponse> HandleActiveAsync(
        RequestContext context, TRequest request, Func<TRequest, ErrorCode, string, TResponse> refuse)
    {
        try
        {
            return await HandleBoundedAsync(context, request, refuse).WithoutHostPool();
        }
        catch (NotLeaderException)
        {
            return refuse(request, ErrorCode.NotController, ErrorCode.NotController.Message());
        }
    }

    private async ValueTask<TResponse> HandleBoundedAsync(
        RequestContext context, TRequest request, Func<TRequest, ErrorCode, string, TResponse> refuse)
    {
        try
        {
            return await ServeAsync(context, request).WithoutHostPool();
        }
        catch (CommandTooLargeException cause)
        {
            return refuse(request, ErrorCode.PolicyViolation, cause.Message);
        }
    }

    private static TRequest Read(RequestContext context, ReadOnlyMemory<byte> body)
    {
        // Trailing bytes after the body are ignored, as in Kafka.
        var reader = new WireReader(body) { Account = context.Memory };
        return TRequest.Read(ref reader, context.ApiVersion);
    }
}
