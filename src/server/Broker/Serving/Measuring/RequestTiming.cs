using System.Diagnostics;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>The times of one sampled request. Used by one thread at a time; the network layer reports when the response is sent.</summary>
/// <param name="arrivedTicks">When its bytes arrived, in <see cref="Stopwatch"/> ticks; 0 if unknown.</param>
/// <param name="weight">How many requests this sample represents.</param>
/// <param name="trace">Traces individual requests; null if tracing is off.</param>
internal sealed class RequestTiming(long arrivedTicks, int weight, RequestTrace? trace) : IResponseWatch, IErrorCounts
{
    private readonly long _startedTicks = Stopwatch.GetTimestamp();
    private long _waitingTicks;
    private long _responseReadyTicks;
    private long _sendingTicks;
    private long _sentTicks;
    private ApiMeasures? _measures;
    private RequestContext? _context;

    /// <summary>The first error in the response; set only when the request is traced.</summary>
    public ErrorCode Error { get; private set; }

    private long ArrivedTicks => arrivedTicks == 0 ? _startedTicks : Math.Min(arrivedTicks, _startedTicks);

    private long HandledTicks => _waitingTicks == 0 ? _responseReadyTicks : _waitingTicks;

    /// <summary>The duration of a stage; valid once the response is sent.</summary>
    public TimeSpan this[RequestStage stage] => stage switch
    {
        RequestStage.Queue => Stopwatch.GetElapsedTime(ArrivedTicks, _startedTicks),
        RequestStage.Local => Stopwatch.GetElapsedTime(_startedTicks, HandledTicks),
        RequestStage.Remote => Stopwatch.GetElapsedTime(HandledTicks, _responseReadyTicks),
        RequestStage.ResponseQueue => Stopwatch.GetElapsedTime(_responseReadyTicks, _sendingTicks),
        RequestStage.ResponseSend => Stopwatch.GetElapsedTime(_sendingTicks, _sentTicks),
        RequestStage.Total => Stopwatch.GetElapsedTime(ArrivedTicks, _sentTicks),
        _ => TimeSpan.FromMilliseconds(_context?.Quota?.ThrottleMs ?? 0),
    };

    /// <summary>Marks that the handler has started to wait.</summary>
    public void MarkWaiting() => _waitingTicks = Stopwatch.GetTimestamp();

    /// <summary>Marks that the response is ready, and sets the metrics that will receive the times.</summary>
    public void MarkResponseReady(ApiMeasures measures, RequestContext context, IMessage? response)
    {
        _responseReadyTicks = Stopwatch.GetTimestamp();
        _measures = measures;
        _context = context;
        if (trace is not null && response is IErrorResponse errors) errors.CountErrors(this);
    }

    public void OnSending() => _sendingTicks = Stopwatch.GetTimestamp();

    public void OnSent()
    {
        // The connection closed before the response was sent.
        if (_sendingTicks == 0) return;

        _sentTicks = Stopwatch.GetTimestamp();
        _measures!.Add(this, weight);
        trace?.Report(_context!, this);
    }

    /// <summary>Ends the timing of a request that has no response.</summary>
    public void EndWithoutResponse()
    {
        _sendingTicks = _responseReadyTicks;
        OnSent();
    }

    void IErrorCounts.Add(ErrorCode code, string? message) => Error = Error == ErrorCode.None ? code : Error;
}
