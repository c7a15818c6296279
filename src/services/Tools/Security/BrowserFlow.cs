using System.Diagnostics.Metrics;
using System.Net.Sockets;
using System.Security.Cryptography;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Security.SignOn;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>The log-in of a native application (RFC 8252): the issuer sends the browser back to a port of this tool on loopback.</summary>
internal static class BrowserFlow
{
    public const string DefaultRedirectUri = "http://127.0.0.1/callback";

    // Enough for a password and a second factor.
    private const int WaitMinutes = 10;

    /// <exception cref="IOException">The issuer cannot be reached, or refuses.</exception>
    public static async Task<IssuedTokens> RunAsync(
        ToolContext context, IssuerClient issuer, Dictionary<string, string> parameters, string redirectUri)
    {
        if (!Uri.TryCreate(redirectUri, UriKind.Absolute, out Uri? url) || url is not { Scheme: "http", IsLoopback: true, Fragment: "" })
        {
            throw new ToolFailure($"--redirect-uri must be an address on loopback, such as {DefaultRedirectUri}.");
        }

        string state = RandomNumberGenerator.GetHexString(32);
        TaskCompletionSource<HttpRequest> returned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using Meter meter = new(nameof(BrowserFlow));
        await using NetworkServer network = new(new(), context.Time, meter, NullLogger<NetworkServer>.Instance);
        int port = Listen(network, url, new([new("GET", "/{*path}", Respond)], context.Time, NullLogger.Instance));

        // Issuers compare the text, so even a slash must not be added.
        if (url.IsDefaultPort) redirectUri = redirectUri.Insert($"http://{url.Host}".Length, $":{port}");
        CodeFlow flow = new(issuer, redirectUri, ProofKey.CreateRandom());
        context.Say($"Open {await flow.BeginAsync(state, parameters)} in a browser on this machine.");
        try
        {
            HttpRequest request = await returned.Task.WaitAsync(TimeSpan.FromMinutes(WaitMinutes), context.Time, context.Stop);
            await network.StopAsync(grace: TimeSpan.FromSeconds(5));
            return await flow.FinishAsync(request.Query);
        }
        catch (Exception cause) when (cause is TimeoutException or OperationCanceledException)
        {
            throw new ToolFailure(cause is OperationCanceledException ? "The login was cancelled."
                : $"No browser has returned in {WaitMinutes} minutes. Check that the client may redirect to {redirectUri}.");
        }

        // Any page and any user of this machine can reach the port, so a request without the state does not end the wait.
        HttpResponse Respond(HttpRequest request) => request.Query.Contains(("state", state)) && returned.TrySetResult(request)
            ? HttpResponse.Of(200, "You can close this page. kafka-broker login shows the result.\n")
            : HttpResponse.Of(400, "This is not the login that kafka-broker login waits for. Open the address that it has printed.\n");
    }

    private static int Listen(NetworkServer network, Uri url, HttpServer server)
    {
        try
        {
            string host = url.HostNameType == UriHostNameType.Dns ? "127.0.0.1" : url.IdnHost;
            ListenerOptions options = HttpServer.ListenerOf("HTTP", host, url.IsDefaultPort ? 0 : url.Port);

            // A stop would not let an auxiliary listener finish its response.
            TcpListenerLoop listener = network.Bind(options with { IsAuxiliary = false }, server);
            listener.Start();
            return listener.LocalEndPoint.Port;
        }
        catch (SocketException cause)
        {
            throw new ToolFailure($"Cannot listen at {url.Authority}: {cause.Message}. Free the port, or choose another --redirect-uri.");
        }
    }
}
