using System.Diagnostics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>
/// The times of one request that is measured. One thread at a time; the network tells it when the answer leaves.
/// </summary>
/// <param name="arrivedTicks">Since when its bytes were there, in ticks of <see cref="Stopwatch"/>; 0 when that is not known.</param>
/// <param name="weight">How many requests it stands for.</param>
/// <param name="trace">Who wants to know of single requests; null for nobody.</param>
internal sealed class RequestTiming(long arrivedTicks, int weight, RequestTrace? trace) : IResponseWatch, IErrorCounts
{
    private readonly long _startedTicks = Stopwatch.GetTimestamp();
    private long _waitingTicks;
    private long _answeredTicks;
    private long _sendingTicks;
    private long _sentTicks;
    private ApiMeasures? _measures;
    private RequestContext? _context;

    /// <summary>The first error of the answer; looked for only when the request is traced.</summary>
    public ErrorCode Error { get; private set; }

    private long ArrivedTicks => arrivedTicks == 0 ? _startedTicks : Math.Min(arrivedTicks, _startedTicks);

    private long HandledTicks => _waitingTicks == 0 ? _answeredTicks : _waitingTicks;

    /// <summary>How long a stage took, once the answer is sent.</summary>
    public TimeSpan this[RequestStage stage] => stage switch
    {
        RequestStage.Queue => Stopwatch.GetElapsedTime(ArrivedTicks, _startedTicks),
        RequestStage.Local => Stopwatch.GetElapsedTime(_startedTicks, HandledTicks),
        RequestStage.Remote => Stopwatch.GetElapsedTime(HandledTicks, _answeredTicks),
        RequestStage.ResponseQueue => Stopwatch.GetElapsedTime(_answeredTicks, _sendingTicks),
        RequestStage.ResponseSend => Stopwatch.GetElapsedTime(_sendingTicks, _sentTicks),
        RequestStage.Total => Stopwatch.GetElapsedTime(ArrivedTicks, _sentTicks),
        _ => TimeSpan.FromMilliseconds(_context?.Quota?.ThrottleMs ?? 0),
    };

    /// <summary>The handler waits for something.</summary>
    public void Waits() => _waitingTicks = Stopwatch.GetTimestamp();

    /// <summary>The answer is there; the times will go to these measures.</summary>
    public void Answered(ApiMeasures measures, RequestContext context, IMessage? response)
    {
        _answeredTicks = Stopwatch.GetTimestamp();
        (_measures, _context) = (measures, context);
        if (trace is not null && response is IErrorResponse answer)
            answer.CountErrors(this);
    }

    public void OnSending() => _sendingTicks = Stopwatch.GetTimestamp();

    public void OnSent()
    {
        // The connection ended first.
        if (_sendingTicks == 0)
            return;

        _sentTicks = Stopwatch.GetTimestamp();
        _measures!.Add(this, weight);
        trace?.Tell(_context!, this);
    }

    /// <summary>The request has no answer: everything is over when it is handled.</summary>
    public void EndWithoutAnswer()
    {
        _sendingTicks = _answeredTicks;
        OnSent();
    }

    void IErrorCounts.Add(ErrorCode code) => Error = Error == ErrorCode.None ? code : Error;
}
