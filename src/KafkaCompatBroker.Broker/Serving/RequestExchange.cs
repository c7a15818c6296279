using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>One request from its header to its response. It ends exactly once, on whichever thread completes the handler.</summary>
internal sealed class RequestExchange(HandlerEntry entry, RequestContext context, ResponseSlot slot, RequestMetrics metrics, ILogger logger)
{
    private bool _isEnded;

    public RequestContext Context { get; } = context;

    /// <summary>Times this request; null if it is not sampled.</summary>
    public RequestTiming? Timing { get; init; }

    /// <summary>Encodes the response and hands it to the connection; null sends none.</summary>
    public void Respond(IMessage? response)
    {
        RequestQuota? quota = Context.Quota;
        quota?.Settle(Context.ApiKey, response);
        ResponseFrame? frame = response is null ? null : Encode(response);
        if (response is null) Context.DisposeLeases();
        _isEnded = true;
        ApiMeasures row = metrics.Count(Context, response);
        Timing?.MarkResponseReady(row, Context, response);
        if (frame is not null) frame.Watch = Timing;
        else Timing?.EndWithoutResponse();
        slot.Complete(frame);
        quota?.Sent();
    }

    /// <summary>Closes the connection after a malformed or rejected request, or an unexpected error.</summary>
    public void Fail(Exception exception)
    {
        if (_isEnded)
        {
            // The response was already handed over, so the failure belongs to the connection.
            BrokerLog.RequestFailed(logger, exception, Context.ApiKey, Context.ApiVersion, Context.ConnectionId);
            return;
        }
        Context.DisposeLeases();
        _isEnded = true;
        string request = $"{Context.ApiKey} v{Context.ApiVersion}";
        switch (exception)
        {
            case WireFormatException:
                metrics.Failed(entry.Tag, "malformed");
                slot.CompleteAndClose(null, CloseReason.ProtocolViolation, $"{request}: {exception.Message}");
                break;
            case CloseConnectionException:
                metrics.Failed(entry.Tag, "closed");
                slot.CompleteAndClose(null, CloseReason.ClosedByHandler, $"{request}: {exception.Message}");
                break;
            case OperationCanceledException when Context.Session.Closed.IsCancellationRequested:
                slot.Complete(null);
                break;
            default:
                metrics.Failed(entry.Tag, "unexpected");
                BrokerLog.RequestFailed(logger, exception, Context.ApiKey, Context.ApiVersion, Context.ConnectionId);
                slot.CompleteAndClose(null, CloseReason.HandlerFailed, request);
                break;
        }
    }

    private ResponseFrame Encode(IMessage response)
    {
        var buffer = new WireBuffer();
        try
        {
            buffer.WriteInt32(Context.CorrelationId);
            if (ApiTable.ResponseHeaderVersion(Context.ApiKey, Context.ApiVersion) > 0) buffer.WriteUnsignedVarint(0);
            response.Write(buffer, Context.ApiVersion);
        }
        catch
        {
            buffer.Dispose();
            throw;
        }
        var frame = new ResponseFrame();
        if (buffer.TryGetWhole(out ReadOnlyMemory<byte> whole)) frame.Add(whole);
        else foreach (ReadOnlyMemory<byte> segment in buffer.Segments) frame.Add(segment);
        frame.AddLease(buffer);
        foreach (IDisposable lease in Context.TakeLeases() ?? []) frame.AddLease(lease);
        return frame;
    }
}
