using System.Net;
using KafkaCompatBroker.Network;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>Serves routes on one or more listeners, one request at a time on each connection. The first route that fits wins.</summary>
public sealed class HttpServer(IReadOnlyList<HttpRoute> routes, TimeProvider time, ILogger logger) : IConnectionHandler
{
    private readonly UnsentResponses _unsent = new();
    private readonly Lock _rateGate = new();
    private long _second;
    private int _requestsInSecond;

    /// <summary>The options of a listener that speaks only HTTP, with the limits of <see cref="HttpLimits.Connections"/>.</summary>
    public static ListenerOptions ListenerOf(string name, string? host, int port) =>
        new() { Name = name, Host = host, Port = port, IsAuxiliary = true, Unauthenticated = HttpLimits.Connections };

    /// <summary>For a listener that serves another protocol as well: the framing of a connection that begins as HTTP, else null.</summary>
    public static IFraming? Recognize(ReadOnlySpan<byte> firstBytes) => RequestParser.Recognizes(firstBytes) ? new RequestParser() : null;

    public IFraming ChooseFraming(ReadOnlySpan<byte> firstBytes) => new RequestParser();

    public void OnOpened(Connection connection)
    {
        // All state of a connection is in its parser.
    }

    public void OnClosed(Connection connection, CloseReason reason)
    {
        // A request in progress is cancelled by the connection's token.
    }

    public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame)
    {
        if (connection.OpenRequests > 0) return false;
        var parser = (RequestParser)connection.Framing!;
        (RequestHead? head, HttpResponse? refusal) = (parser.Head, parser.Refusal);
        byte[] body = head is null ? [] : parser.CopyBody(frame.Span);
        parser.Reset();
        ResponseSlot slot = connection.OpenSlot();
        if (head is null)
        {
            slot.CompleteAndClose(refusal!.ToFrame(hasBody: true, keepsAlive: false), CloseReason.ClosedByHandler);
            return true;
        }

        HttpRequest request = new(head.Method, head.Target, head.Headers, ((IPEndPoint)connection.RemoteAddress).Address)
        {
            Body = body,
            ClientCertificate = connection.PeerCertificate,
        };
        slot.ReleaseFrame();
        _ = ServeAsync(connection, slot, request, head.KeepsAlive);
        return true;
    }

    private async Task ServeAsync(Connection connection, ResponseSlot slot, HttpRequest request, bool keepsAlive)
    {
        HttpResponse response;
        try
        {
            if (IsOverloaded()) await Task.Delay(HttpLimits.OverloadDelay, time).ConfigureAwait(false);
            response = await RouteAsync(request, connection).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            response = HttpResponse.Of(503, "The request has timed out.\n");
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            // A handler's failure costs its own request only.
            HttpLog.RequestFailed(logger, cause, request.Path);
            response = HttpResponse.Of(500, "The request has failed; the log of the node says why.\n");
        }

        // A client that uses a wrong method may not be speaking to the server it thinks it is.
        keepsAlive &= response.Status != 405;
        ResponseFrame frame = response.ToFrame(hasBody: request.Method != "HEAD", keepsAlive);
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
        if (route is { Queue: null, Guard: null }) return await RespondAsync(request, CancellationToken.None).ConfigureAwait(false);
        using CancellationTokenSource timeout = new(HttpLimits.RequestTimeout, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, connection.Closed);
        if (route.Guard is { } guard && await guard(request, cancellation.Token).ConfigureAwait(false) is { } refusal) return refusal;
        if (route.Queue is not { } queue) return await RespondAsync(request, cancellation.Token).ConfigureAwait(false);
        return (await queue.RunAsync(request, RespondAsync!, cancellation.Token).ConfigureAwait(false))!;

        // Compressing belongs to the work that the queue limits.
        async Task<HttpResponse> RespondAsync(HttpRequest routed, CancellationToken token) =>
            (await route.Handler(routed, token).ConfigureAwait(false)).EncodeFor(routed);
    }

    private bool IsOverloaded()
    {
        long second = time.GetTimestamp() / time.TimestampFrequency;
        lock (_rateGate)
        {
            if (second != _second) (_second, _requestsInSecond) = (second, 0);
            return ++_requestsInSecond > HttpLimits.RequestsPerSecondMax;
        }
    }
}
