using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records.Compression;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Threading.Buffers;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>One request from its header to its response. It ends exactly once, on whichever thread completes the handler.</summary>
internal sealed class RequestExchange(
    HandlerEntry entry, RequestContext context, Connection connection, ResponseSlot slot, RequestMetrics metrics, ILogger logger)
    : RequestMemory(connection.MessageMemory, entry.Key, connection.OpenRequests)
{
    private ReadOnlyMemory<byte> _body;
    private bool _isEnded;

    public RequestContext Context { get; } = context;

    public HomeThread? Home => connection.Home;

    /// <summary>Times this request; null if it is not sampled.</summary>
    public RequestTiming? Timing { get; init; }

    /// <summary>Runs the handler. Its failure closes its connection and never stops the broker.</summary>
    public void Start(ReadOnlyMemory<byte> body)
    {
        _body = body;
        Context.Memory = this;
        try
        {
            Charge(RequestCosts.OfBody(entry.Key, body.Length));
            entry.Start(this, body);
            if (!entry.ReleasesFrameOnceStarted) return;

            _body = default;
            slot.ReleaseFrame();
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    /// <summary>Encodes the response and hands it to the connection; null sends none.</summary>
    public void Respond(IMessage? response)
    {
        RequestQuota? quota = Context.Quota;
        quota?.Settle(response);
        ResponseFrame? frame = response is null ? null : Encode(response);
        if (response is null)
        {
            Context.DisposeLeases();
            Dispose();
        }
        End();
        ApiMeasures row = metrics.Count(Context, response);
        Timing?.MarkResponseReady(row, Context, response);
        if (frame is not null) frame.Watch = Timing;
        else Timing?.EndWithoutResponse();
        slot.Complete(frame);
        quota?.Sent();
    }

    /// <summary>Closes the connection after a bad request or an unexpected error. Lack of memory only delays.</summary>
    public void Fail(Exception exception)
    {
        if (_isEnded)
        {
            // The response was already handed over, so the failure belongs to the connection.
            BrokerLog.RequestFailed(logger, exception, Context.ApiKey, Context.ApiVersion, Context.ConnectionId);
            return;
        }
        Context.DisposeLeases();
        if (exception is MemorySpentException)
        {
            StartAgainAsync().StopNodeOnFailure();
            return;
        }
        Dispose();
        End();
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
            case RequestTooLargeException or DecompressionMemoryException or InsufficientMemoryException:
                metrics.Failed(entry.Tag, "closed");
                slot.CompleteAndClose(null, CloseReason.RequestMemoryExhausted, $"{request}: {exception.Message}");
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

    // A group may keep the context of its member, and an unread response keeps this object. Neither must keep the frame.
    private void End() => (_isEnded, _body, Context.Memory) = (true, default, null);

    private async Task StartAgainAsync()
    {
        try
        {
            // Later produce requests of the connection must not append first.
            Context.Session.InFlightApi = null;
            Context.Quota?.Pause();

            // A producer with acks=0 may disconnect as soon as it has sent.
            await WaitForMemoryAsync(entry.Key == ApiKey.Produce ? default : Context.Session.Closed).WithoutHostPool();
            Start(_body);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    private ResponseFrame Encode(IMessage response)
    {
        MustFinish = !RequestCosts.IsQuery(entry.Key);
        var buffer = new WireBuffer
        {
            Pool = BufferPool.OfProcess,
            Account = this,
            CopiedBytesMax = (int)Math.Min(BytesMax / 16, int.MaxValue),
        };
        try
        {
            buffer.WriteInt32(Context.CorrelationId);
            if (ApiTable.ResponseHeaderVersion(Context.ApiKey, Context.ApiVersion) > 0) buffer.WriteUnsignedVarint(0);
            if (!MustFinish) buffer.Expect(response.Size(Context.ApiVersion));
            response.Write(buffer, Context.ApiVersion);
        }
        catch
        {
            buffer.Dispose();
            throw;
        }
        ResponseFrame frame = Context.Frame;
        if (buffer.TryGetWhole(out ReadOnlyMemory<byte> whole)) frame.Add(whole);
        else foreach (ReadOnlyMemory<byte> segment in buffer.Segments) frame.Add(segment);
        frame.AddLease(buffer);
        if (KeepOnly(buffer.Capacity)) frame.AddLease(this);
        return Context.TakeFrame();
    }
}
