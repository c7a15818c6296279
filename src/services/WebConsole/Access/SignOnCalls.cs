using System.Net;
using System.Security.Cryptography;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Single sign-on by authorization code with PKCE. The access token then counts like one that was pasted.</summary>
internal sealed class SignOnCalls(IConsoleNode node, ConsoleIssuer issuer, ConsoleSessions sessions)
{
    private const int StateLength = 32;

    // In characters; it must fit into a cookie.
    private const int TargetLengthMax = 1_000;

    private readonly SignOnAttempts _attempts = new();

    private string ConsoleUrl => issuer.Config.Url.AbsoluteUri;

    private string ReturnUrl => $"{ConsoleUrl}api/callback";

    private bool IsSecure => issuer.Config.Url.Scheme == Uri.UriSchemeHttps;

    /// <summary>The issuer's address for the browser, and the header with the cookie that it must bring back.</summary>
    /// <exception cref="RefusedCallException">The target is no page of the console, or the issuer cannot be used.</exception>
    public async Task<(string Address, string Cookie)> BeginAsync(HttpRequest request)
    {
        string target = Arguments.Of(request, "target").TextOrNull("target") ?? "#/";
        if (target is not ['#', '/', ..] || target.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw Refuse(request, HttpStatusCode.BadRequest, "The target of a sign-on must be a page of the console, such as #/topics.");
        }

        string state = RandomNumberGenerator.GetHexString(StateLength);
        try
        {
            string address = await FlowOf(state).BeginAsync(state, issuer.Config.Parameters).WithoutHostPool();
            string cookie = _attempts.Seal(state, target.Length > TargetLengthMax ? "#/" : target, node.MonotonicMs);

            // Its cookie is about to be replaced, after which no log-out could end it.
            sessions.End(new ConsoleCookies(node).SessionOf(request));
            return (address, ConsoleCookies.SetAttempt(state, cookie, IsSecure));
        }
        catch (IOException cause)
        {
            throw Refuse(request, HttpStatusCode.ServiceUnavailable, cause.Message);
        }
    }

    /// <summary>
    /// The only route that takes a request from another site. It responds with a page that moves on, because a browser withholds the strict
    /// cookie of the session from all redirects that another site has begun.
    /// </summary>
    public async Task<HttpResponse> FinishAsync(HttpRequest request)
    {
        string state = request.Query.FirstOrDefault(static pair => pair.Name == "state").Value ?? "";
        if (_attempts.Open(state, ConsoleCookies.AttemptOf(request, state), node.MonotonicMs) is not { } target)
        {
            return Failure(Refuse(
                request, HttpStatusCode.BadRequest,
                "The state of this sign-on is unknown: it was used already, is older than five minutes, or began in another browser or at "
                + "another node. A load balancer must keep a browser on one node."), "");
        }

        string spent = ConsoleCookies.SetAttempt(state, null, IsSecure);
        try
        {
            IssuedTokens tokens = await RedeemAsync(request, state).WithoutHostPool();
            string key = await sessions.SignOnAsync(issuer.Client, tokens, new(null, request)).WithoutHostPool();
            string next = WebUtility.HtmlEncode(ConsoleUrl + target);
            return ConsoleFiles.Page(
                HttpStatusCode.OK, $"""<meta http-equiv="refresh" content="0; url={next}"><a href="{next}">Continue</a>""",
                spent, new ConsoleCookies(node).SetSession(key, IsSecure));
        }
        catch (RefusedCallException cause)
        {
            return Failure(cause, target, spent);
        }
    }

    private CodeFlow FlowOf(string state) => new(issuer.Client, ReturnUrl, new(_attempts.VerifierOf(state)));

    // It is not cancelled when the browser leaves, so that the route's queue also limits the requests to the issuer.
    private async Task<IssuedTokens> RedeemAsync(HttpRequest request, string state)
    {
        try
        {
            return await FlowOf(state).FinishAsync(request.Query).WithoutHostPool();
        }
        catch (IOException cause)
        {
            HttpStatusCode status = cause is IssuerRefusedException ? HttpStatusCode.Unauthorized : HttpStatusCode.ServiceUnavailable;
            throw Refuse(request, status, cause.Message);
        }
    }

    private RefusedCallException Refuse(HttpRequest request, HttpStatusCode status, string cause)
    {
        ConsoleLog.AuthenticationFailed(node.Logger, request.RemoteAddress, HttpService.Console.Place, cause);
        node.AuditAuthentication(HttpService.Console, request.RemoteAddress, user: null, cause);
        return new(status, cause);
    }

    private HttpResponse Failure(RefusedCallException cause, string target, params string[] cookies) => ConsoleFiles.Page(
        cause.Status,
        $"""
        <main class="card entry stack"><h1>The sign-on has failed</h1><p class="notice bad">{WebUtility.HtmlEncode(cause.Message)}</p>
        <a href="{WebUtility.HtmlEncode(ConsoleUrl + target)}">Try again</a></main>
        """,
        cookies);
}
