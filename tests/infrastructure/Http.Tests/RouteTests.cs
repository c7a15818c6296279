using System.Net;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Http.Tests;

public class RouteTests
{
    private readonly TestClock _clock = new();

    [Theory]
    [InlineData("GET", "/subjects/a%2Fb%20c/versions/3?x=1+2&x=%26", "", "200 GET subject=a/b c,version=3 (x, 1 2),(x, &) ")]
    [InlineData("PUT", "/config/orders/", "{}", "200 PUT subject=orders  {}")]
    [InlineData("DELETE", "/config/orders", "why", "200 DELETE subject=orders  why")]
    [InlineData("POST", "/files/a/b.js", "", "200 POST name=a/b.js  ")]
    [InlineData("GET", "/files", "", "200 GET name=  ")]
    [InlineData("HEAD", "/files", "", "200 ")]
    [InlineData("GET", "/subjects//versions/3", "", "404 There is no such page.\n")]
    [InlineData("GET", "/filesystem", "", "404 There is no such page.\n")]
    [InlineData("GET", "/config/orders", "", "405 The methods allowed here are PUT, DELETE.\n")]
    public async Task A_request_reaches_the_route_of_its_method_and_path(string method, string target, string body, string expected)
    {
        await using TestServer server = new(
            _clock,
            new HttpRoute("GET", "/subjects/{subject}/versions/{version}", Describe),
            new HttpRoute("GET POST", "/files/{*name}", Describe),
            new HttpRoute("PUT DELETE", "/config/{subject}", new(1, null, _clock), (request, _) => Task.FromResult(Describe(request))));
        using HttpRequestMessage request = new(new(method), target) { Content = body == "" ? null : new StringContent(body) };
        using HttpResponseMessage response = await server.Client.SendAsync(request);
        Assert.Equal(expected, $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}");
    }

    [Fact]
    public async Task A_chunked_body_reaches_the_handler_whole_and_the_next_request_follows_it()
    {
        await using TestServer server = new(_clock, new HttpRoute("POST", "/", Describe));
        string large = new('x', 0x100000);
        string responses = await server.ExchangeAsync(
            $"POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n100000\r\n{large}\r\n1\r\nc\r\n0\r\n\r\n"
            + "POST / HTTP/1.1\r\nConnection: close\r\nContent-Length: 4\r\n\r\nnext");
        Assert.Contains($" ab{large}cHTTP/1.1 200", responses, StringComparison.Ordinal);
        Assert.EndsWith(" next", responses, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_condition_passes_a_request_on_and_a_guard_refuses_it()
    {
        await using TestServer server = new(
            _clock,
            new HttpRoute("GET", "/", static _ => HttpResponse.Of(200, "first")) { When = static request => request.Query.Count == 0 },
            new HttpRoute("GET", "/", static _ => HttpResponse.Of(200, "second"))
            {
                Guard = static (request, _) => Task.FromResult(request.Query[0].Name == "ok" ? null : HttpResponse.Of(401, "")),
            });
        Assert.Equal(("first", "second"), (await server.Client.GetStringAsync("/"), await server.Client.GetStringAsync("/?ok")));
        Assert.Equal(HttpStatusCode.Unauthorized, (await server.Client.GetAsync("/?no")).StatusCode);
    }

    [Fact]
    public async Task Large_bodies_travel_both_ways_and_pipelined_requests_keep_their_order()
    {
        await using TestServer server = new(_clock, new HttpRoute("POST", "/", static request => new(200, "text/plain", [request.Body])));
        string body = new('a', HttpLimits.BodyBytesMax);
        Assert.Equal(body, await (await server.Client.PostAsync("/", new StringContent(body))).Content.ReadAsStringAsync());
        string responses = await server.ExchangeAsync(
            "POST / HTTP/1.1\r\nContent-Length: 3\r\n\r\nonePOST / HTTP/1.1\r\nContent-Length: 3\r\n\r\ntwononsense\r\n\r\n");
        Assert.Matches(@"(?s)^HTTP/1.1 200 .*\r\n\r\noneHTTP/1.1 200 .*\r\n\r\ntwoHTTP/1.1 400 .*Connection: close", responses);
    }

    [Fact]
    public async Task A_failing_handler_fails_only_its_request()
    {
        await using TestServer server = new(
            _clock, new HttpRoute("GET", "/{n}", new RequestQueue(1, null, _clock), static (request, _) => Task.FromResult(
                request.PathParameters["n"] == "0" ? throw new InvalidOperationException() : HttpResponse.Of(200, "fine"))));
        Assert.Equal(HttpStatusCode.InternalServerError, (await server.Client.GetAsync("/0")).StatusCode);
        Assert.Equal("fine", await server.Client.GetStringAsync("/1"));
    }

    [Fact]
    public async Task Work_is_cancelled_when_its_client_disconnects_or_it_times_out()
    {
        int started = 0, ended = 0;
        await using TestServer server = new(_clock, new HttpRoute("GET", "/", new RequestQueue(1, null, _clock), async (_, cancellation) =>
        {
            Interlocked.Increment(ref started);
            await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Increment(ref ended);
            throw new OperationCanceledException();
        }));

        // With a second request behind the first the connection is not being read.
        using (await server.SendAsync("GET / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n"))
        {
            await UntilAsync(() => started == 1);
        }

        await UntilAsync(() => ended == 1);
        Task<HttpResponseMessage> late = server.Client.GetAsync("/");
        await UntilAsync(() => started == 2);
        _clock.Advance(HttpLimits.RequestTimeout);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await late).StatusCode);
    }

    [Fact]
    public async Task A_client_that_does_not_read_loses_its_response_to_one_that_does()
    {
        byte[] page = new byte[UnsentResponses.BytesMax * 2 / 3];
        await using TestServer server =
            new(_clock, new HttpRoute("GET", "/", _ => new(200, "text/plain", [page]) { IsCompressed = false }));
        using TcpClient stalled = await server.SendAsync("GET / HTTP/1.1\r\n\r\n");
        Connection connection = (await UntilAsync(
            () => Task.FromResult(server.Network.Connections.FirstOrDefault()), static found => found is { UnsentBytes: > 0 }))!;
        Assert.Equal(page.Length, (await server.Client.GetByteArrayAsync("/")).Length);
        Assert.True(connection.IsClosed);
    }

    [Fact]
    public async Task Above_the_rate_requests_are_delayed()
    {
        int handled = 0;
        await using TestServer server =
            new(_clock, new HttpRoute("GET", "/", _ => HttpResponse.Of(200, $"{Interlocked.Increment(ref handled)}")));
        Task<string> responses = server.ExchangeAsync(
            string.Concat(Enumerable.Repeat("GET / HTTP/1.1\r\n\r\n", HttpLimits.RequestsPerSecondMax)) + "GET / HTTP/1.0\r\n\r\n");
        await UntilAsync(() => _clock.PendingTimers == 1 || responses.IsCompleted);
        Assert.Equal(HttpLimits.RequestsPerSecondMax, handled);
        _clock.Advance(HttpLimits.OverloadDelay);
        Assert.EndsWith($"\n{HttpLimits.RequestsPerSecondMax + 1}", await responses, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_holds_memory_for_the_bytes_that_have_arrived_and_none_when_idle()
    {
        await using TestServer server = new(_clock, new HttpRoute("POST", "/", static _ => HttpResponse.Of(200, "")));
        const string Head = "POST / HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n";
        using TcpClient client = await server.SendAsync(Head);
        await UntilAsync(() => HeldBytes() == 2048);
        await client.GetStream().WriteAsync(new byte[300_000]);
        await UntilAsync(() => HeldBytes() is > 300_000 and < 400_000);
        await client.GetStream().WriteAsync(new byte[700_000]);
        Assert.Equal("HTTP/1.1 200 OK", await new StreamReader(client.GetStream()).ReadLineAsync());
        await UntilAsync(() => HeldBytes() == 0);

        // A request that fills its segment is followed by a receive that finds nothing.
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("POST / HTTP/1.1\r\na:".PadRight(2044, 'x') + "\r\n\r\n"));
        Assert.Equal("HTTP/1.1 200 OK", await new StreamReader(client.GetStream()).ReadLineAsync());
        await UntilAsync(() => HeldBytes() == 0);

        long? HeldBytes() => server.Network.Connections.FirstOrDefault()?.HeldRequestBytes;
    }

    [Fact]
    public async Task A_client_that_pipelines_requests_and_reads_nothing_is_not_served_further()
    {
        byte[] page = new byte[UnsentResponses.BytesMax / 4];
        int handled = 0;
        await using TestServer server = new(_clock, new HttpRoute("GET", "/", _ =>
        {
            Interlocked.Increment(ref handled);
            return new(200, "text/plain", [page]) { IsCompressed = false };
        }));
        using TcpClient stalled = await server.SendAsync(string.Concat(Enumerable.Repeat("GET / HTTP/1.1\r\n\r\n", 3)));
        await UntilAsync(() => server.Network.Connections.Any(static connection => connection.UnsentBytes > 0));
        await server.Client.GetByteArrayAsync("/");
        Assert.Equal(2, handled);
    }

    private static HttpResponse Describe(HttpRequest request) => HttpResponse.Of(
        200,
        $"{request.Method} {string.Join(',', request.PathParameters.Select(static pair => $"{pair.Key}={pair.Value}"))} "
        + $"{string.Join(',', request.Query)} {Encoding.UTF8.GetString(request.Body.Span)}");
}

/// <summary>The same on the transport of the systems other than Linux.</summary>
public sealed class PortableRouteTests : RouteTests
{
    public PortableRouteTests() => TestServer.UsePortableTransport();
}
