using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>Serves routes on one or more listeners, one request at a time on each connection. The first route that fits wins.</summary>
public sealed class HttpServer(IReadOnlyList<HttpRoute> routes, TimeProvider time, ILogger logger) : IConnectionHandler, IStreamHandler
{
    private readonly UnsentResponses _unsent = new();
    private readonly RepeatedFailures _refusals = new(time);
    private readonly Lock _rateGate = new();
    private long _second;
    private int _requestsInSecond;

    /// <summary>The options of a listener that speaks only HTTP, with the limits of <see cref="HttpLimits.Connections"/>.</summary>
    public static ListenerOptions ListenerOf(string name, string? host, int port) =>
        new() { Name = name, Host = host, Port = port, IsAuxiliary = true, Unauthenticated = HttpLimits.Connections };

    /// <summary>For a listener that serves another protocol as well: whether a connection begins as HTTP.</summary>
    public static bool Recognizes(ReadOnlySpan<byte> firstBytes) => RequestParser.Recognizes(firstBytes);

    public IStreamHandler ChooseStreamHandler(ReadOnlySpan<byte> firstBytes) => this;

    public void OnOpened(Connection connection)
    {
        // All state of a connection is in ServeAsync.
    }

    public void OnClosed(Connection connection, CloseReason reason)
    {
        // A request in progress is cancelled by the connection's token.
    }

    public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame) => throw new NotSupportedException("HTTP has no frames.");

    public async Task ServeAsync(Connection connection, PipeReader input)
    {
        RequestParser parser = new();
        while (await input.ReadAsync().WithoutHostPool() is { IsCompleted: false, Buffer: var buffered })
        {
            int length = parser.Measure(buffered);
            if (length == 0 || length > buffered.Length)
            {
                input.AdvanceTo(buffered.Start, buffered.End);
                continue;
            }

            if (parser.Head is not { } head)
            {
                if (parser.HasTooLongToken && _refusals.ShouldLog("token", "too long"))
                {
                    HttpLog.TokenTooLong(logger, connection.RemoteAddress, HttpLimits.TokenBytesMax);
                }

                ResponseFrame refusal = parser.Refusal!.ToFrame(hasBody: true, keepsAlive: false);
                connection.TryOpenSlot(length)?.CompleteAndClose(refusal, CloseReason.ClosedByHandler);
                return;
            }

            if (connection.TryOpenSlot(length) is not { } slot) return;
            SentResponse sent = new();
            ReadOnlySequence<byte> bytes = buffered.Slice(0, length);
            HttpRequest request = new(head.Method, head.Target, head.Headers, ((IPEndPoint)connection.RemoteAddress).Address)
            {
                Body = parser.CopyBody(bytes),
                LocalAddress = ((IPEndPoint)connection.LocalAddress).Address,
                Listener = connection.ListenerName,
                ClientCertificate = connection.PeerCertificate,
            };
            input.AdvanceTo(bytes.End);
            parser = new();
            RespondAsync(connection, slot, request, head.KeepsAlive, sent).OnFailure(connection.Fail);
            // Waiting for the send stops a client that pipelines requests and reads no responses.
            await sent.Task.WithoutHostPool();
        }
    }

    private async Task RespondAsync(Connection connection, ResponseSlot slot, HttpRequest request, bool keepsAlive, SentResponse sent)
    {
        HttpResponse response;
        try
        {
            if (IsOverloaded()) await Task.Delay(HttpLimits.OverloadDelay, time).WithoutHostPool();
            response = await RouteAsync(request, connection).WithoutHostPool();
        }
        catch (OperationCanceledException)
        {
            response = HttpResponse.Of(503, "The request has timed out.\n");
        }
        catch (Exception cause)
        {
            // A handler's failure costs its own request only.
            HttpLog.RequestFailed(logger, cause, request.Path);
            response = HttpResponse.Of(500, "The request has failed; the log of the node says why.\n");
        }

        // A client that uses a wrong method may not be speaking to the server it thinks it is.
        keepsAlive &= response.Status != 405;
        ResponseFrame frame = response.ToFrame(hasBody: request.Method != "HEAD", keepsAlive);
        frame.AddLease(sent);
        if (!connection.IsClosed) _unsent.Add(connection, frame);
        if (keepsAlive) slot.Complete(frame);
        else slot.CompleteAndClose(frame, CloseReason.ClosedByHandler);
    }

    private Task<HttpResponse> RouteAsync(HttpRequest request, Connection connection)
    {
        string[] path = request.Path.Split('/');
        List<string> allowed = [];
        foreach (HttpRoute route in routes)
        {
            if (route.Match(path) is not { } parameters) continue;
            HttpRequest routed = request with { PathParameters = parameters };
            if (route.When?.Invoke(routed) == false) continue;
            if (route.Methods.Contains(request.Method)) return HandleAsync(route, routed, connection);
            allowed.AddRange(route.Methods);
        }

        if (allowed.Count == 0) allowed.AddRange(["GET", "HEAD"]);
        string methods = string.Join(", ", allowed.Distinct());
        return Task.FromResult(allowed.Contains(request.Method) ? HttpResponse.Of(404, "There is no such page.\n")
            : HttpResponse.Of(405, $"The methods allowed here are {methods}.\n") with { Headers = [$"Allow: {methods}"] });
    }

    private async Task<HttpResponse> HandleAsync(HttpRoute route, HttpRequest request, Connection connection)
    {
        if (route is { Queue: null, Guard: null }) return await RunAsync(request, CancellationToken.None).WithoutHostPool();
        using CancellationTokenSource timeout = new(HttpLimits.RequestTimeout, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, connection.Closed);
        if (route.Guard is { } guard && await guard(request, cancellation.Token).WithoutHostPool() is { } refusal) return refusal;
        if (route.Queue is not { } queue) return await RunAsync(request, cancellation.Token).WithoutHostPool();
        return (await queue.RunAsync(request, RunAsync!, cancellation.Token).WithoutHostPool())!;

        // Compressing belongs to the work that the queue limits.
        async Task<HttpResponse> RunAsync(HttpRequest routed, CancellationToken token) =>
            (await route.Handler(routed, token).WithoutHostPool()).EncodeFor(routed);
    }

    private bool IsOverloaded()
    {
        long second = time.GetTimestamp() / time.TimestampFrequency;
        lock (_rateGate)
        {
            if (second != _second)
            {
                _second = second;
                _requestsInSecond = 0;
            }

            return ++_requestsInSecond > HttpLimits.RequestsPerSecondMax;
        }
    }

    /// <summary>Completes when a response is sent or dropped. The next request does not start on the thread that was sending.</summary>
    private sealed class SentResponse : Completion, IDisposable
    {
        public void Dispose() => TrySetResult();
    }
}
