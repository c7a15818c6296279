using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Api;
using KafkaCompatBroker.WebConsole.Subjects;

namespace KafkaCompatBroker.WebConsole;

/// <summary>
/// The routes of the console: its files, and the API calls that the user may make. Files, log-ins and the calls of anonymous users on other
/// machines each have a small budget of their own, so none of them delays a user who has logged in.
/// </summary>
internal sealed class ConsoleRoutes(IConsoleNode node, IOwnRegistry? ownRegistry, ConsoleIssuer? issuer) : IDisposable
{
    private const string ApiTemplate = "/console/api/{*call}";

    private readonly ConsoleSessions _sessions = new(node, issuer?.Listener);
    private readonly ConsoleCookies _cookies = new(node);
    private readonly ConsoleRegistry _registry = new(node, ownRegistry);
    private readonly ReplaySteps _replays = new(MemoryPlan.OfProcess.ReplayResultBytes);

    private ConsoleConfig Config => node.Config.Observation.Console;

    public HttpRoute[] CreateRoutes() => Config.Mode == ConsoleMode.Off ? [] :
    [
        .. issuer is null ? [] : RoutesOf(new(node, issuer, _sessions)),
        new("POST", ApiTemplate, new RequestQueue(4, 0.1, node.Time), RespondAsync) { When = IsLogIn },
        new("GET POST", ApiTemplate, new RequestQueue(64, null, node.Time), RespondAsync) { When = IsTrusted },
        new("GET POST", ApiTemplate, new RequestQueue(8, 0.25, node.Time), RespondAsync),
        new("GET", "/", Redirect) { When = IsFromBrowser },
        new("GET", "/console", Redirect) { When = static request => !request.Target.StartsWith("/console/", StringComparison.Ordinal) },
        new("GET", "/console/{*file}", new RequestQueue(2, 0.1, node.Time), static (request, _) =>
            Task.FromResult(ConsoleFiles.Find(request.PathParameters["file"] is { Length: > 0 } name ? name : "index.html"))),
    ];

    // Relative, like all addresses of the page: a proxy may serve it under any path.
    private static HttpResponse Redirect(HttpRequest request) => HttpResponse.Of(302, "") with { Headers = ["Location: console/"] };

    private static bool IsFromBrowser(HttpRequest request) =>
        request.Header("Accept")?.Contains("text/html", StringComparison.Ordinal) == true;

    // By the decoded path, as the call itself is chosen: another spelling must not lead to another queue.
    private static bool IsLogIn(HttpRequest request) => request.PathParameters["call"] == "login";

    // Only chooses the queue. What the user may do is decided for each call.
    private bool IsTrusted(HttpRequest request) => Config.Mode == ConsoleMode.Full || request.ClientCertificate is not null
        || RequestOrigin.IsThisMachine(request) || _sessions.IsLoggedIn(_cookies.SessionOf(request));

    // They have a queue of their own, so that a slow issuer delays no other log-in.
    private HttpRoute[] RoutesOf(SignOnCalls signOn)
    {
        RequestQueue queue = new(8, 0.1, node.Time);
        return
        [
            new("POST", "/console/api/sign-on", queue, (request, _) => OrRefusalAsync(BeginAsync(request))),
            new("GET", "/console/api/callback", queue, (request, _) => signOn.FinishAsync(request)),
        ];

        async Task<HttpResponse> BeginAsync(HttpRequest request)
        {
            RequestOrigin.Check(request, node.Config);
            (string address, string cookie) = await signOn.BeginAsync(request).WithoutHostPool();
            return Json(new() { ["address"] = address }) with { Headers = [cookie] };
        }
    }

    private Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation) =>
        OrRefusalAsync(CallAsync(request.PathParameters["call"], request, cancellation));

    private async Task<HttpResponse> OrRefusalAsync(Task<HttpResponse> call)
    {
        try
        {
            return await call.WithoutHostPool();
        }
        catch (Exception cause) when (RefusedCallException.IsRefusal(cause))
        {
            HttpStatusCode status = (cause as RefusedCallException)?.Status ?? HttpStatusCode.ServiceUnavailable;
            JsonObject body = new() { ["error"] = RequestFailures.IsNoResponse(cause) ? Silence.Explain(cause, node) : cause.Message };
            if (cause is RefusedCallException { Details: { } details }) body["details"] = details;
            return Json(body, status);
        }
    }

    public void Dispose()
    {
        _sessions.Dispose();
        _registry.Dispose();
    }

    private async Task<HttpResponse> CallAsync(string name, HttpRequest request, CancellationToken cancellation)
    {
        RequestOrigin.Check(request, node.Config);
        ConsoleListener access = _sessions.FindListener(request);
        bool mayChange = Config.Mode == ConsoleMode.Full
            || (Config.Mode == ConsoleMode.Auto && (access.AuthenticatesUsers || RequestOrigin.IsThisMachine(request)));
        Caller caller = new(_cookies.SessionOf(request), request);
        switch (name)
        {
            case "login" when request.Method == "POST":
                Arguments credentials = Arguments.Of(request, "user password token");
                return WithCookie(request, await _sessions.LogInAsync(credentials, caller, cancellation).WithoutHostPool());
            case "logout" when request.Method == "POST":
                Arguments.Of(request, accepted: "");
                if (access.NeedsLogIn) _sessions.LogOut(caller.Key);
                return WithCookie(request, null);
            case "session":
                Arguments.Of(request, accepted: "");
                return Json(await DescribeAsync(access, caller, mayChange, cancellation).WithoutHostPool());
            default:
                break;
        }

        ConsoleSession session = await _sessions.FindAsync(caller, cancellation).WithoutHostPool() ?? throw new RefusedCallException(
            HttpStatusCode.Unauthorized, "Log in first. A script sends the header Authorization, and no Origin or browser's User-Agent.");
        try
        {
            return await CallInSessionAsync(name, request, session, access, mayChange, cancellation).WithoutHostPool();
        }
        catch (RefusedCallException cause) when (cause.Status == HttpStatusCode.Forbidden)
        {
            AuditedAction refused = new("console-call", $"call:{name}", ("arguments", CallSubject.Of(request)), ("reason", cause.Message));
            node.Audit(HttpService.Console, request, session.Principal, refused, AuditOutcome.Denied);
            throw;
        }
    }

    private async Task<HttpResponse> CallInSessionAsync(
        string name, HttpRequest request, ConsoleSession session, ConsoleListener access, bool mayChange, CancellationToken cancellation)
    {
        bool isStranger = !access.AuthenticatesUsers && !RequestOrigin.IsThisMachine(request);
        bool isAtKafkaPort = request.Listener is not (null or HttpService.HttpListener);
        if (isStranger && ApiCalls.MessageQueries.Contains(name) && !MessageAccess.IsShown(node, isAtKafkaPort))
        {
            throw RefusedCallException.Forbidden(
                "Without a login, messages and schemas are shown only to a browser that opens localhost on the broker's machine. To show "
                + $"them to everybody who reaches this port, set {ConsoleConfig.ListenerProperty}={access.Listener.Name}, or "
                + $"{ConsoleConfig.ModeProperty}=full (KAFKA_CONSOLE_MODE=full for a container), which also allows changes.");
        }

        RegistryLink? registry = _registry.For(session.Principal, request);
        if (ApiCalls.Queries.TryGetValue(name, out ApiCall? query))
        {
            ConsoleCall call = new(node, session, registry, _replays, Arguments.Of(request, query.Takes), cancellation);
            return Json(await query.RunAsync(call).WithoutHostPool());
        }

        if (!ApiCalls.Changes.TryGetValue(name, out ApiCall? change))
        {
            throw new RefusedCallException(HttpStatusCode.NotFound, "There is no such call.");
        }

        if (!mayChange) throw RefusedCallException.Forbidden($"This console is read-only ({ConsoleConfig.ModeProperty}).");
        if (request.Method != "POST") throw new RefusedCallException(HttpStatusCode.MethodNotAllowed, "A change needs POST.");
        Arguments given = Arguments.Of(request, change.Takes);
        string subject = CallSubject.Of(request);
        TopicIds.RequireCurrent(given, node.Image);

        // A change runs to its end even if the user leaves, so that it is logged.
        Task<JsonObject> changing = change.RunAsync(new(node, session, registry, _replays, given, CancellationToken.None));
        await changing.SuppressThrowing();

        // One that has failed may have done a part.
        session.Cache.Invalidate();

        // The calls that write or delete records give their own account of what they have done.
        bool tellsItself = name.StartsWith("records/", StringComparison.Ordinal);
        if (!tellsItself && Silence.OfChange(changing.Exception?.InnerException, node) is { } open) throw open;
        JsonObject outcome = await changing.WithoutHostPool();
        bool isUncertain = (int?)outcome["uncertain"] > 0;
        string perhaps = isUncertain ? $", perhaps {outcome["uncertain"]} more" : "";
        if ((bool?)outcome["isRepeated"] == true) subject += " (repeated step, copied nothing)";
        else if (outcome["copied"] is { } copied) subject += $" (copied {copied}{perhaps})";
        ConsoleLog.ChangedByConsole(node.Logger, session.Principal.Text, request.RemoteAddress, name, subject);

        // The lines of the Kafka requests have the address of this node; only this one has the browser's.
        AuditedAction changed = new("console-call", $"call:{name}", ("arguments", subject));
        node.Audit(HttpService.Console, request, session.Principal, changed, isUncertain ? AuditOutcome.Unknown : AuditOutcome.Success);
        return Json(outcome);
    }

    private async Task<JsonObject> DescribeAsync(ConsoleListener access, Caller caller, bool mayChange, CancellationToken cancellation)
    {
        JsonObject response = new() { ["takesPasswords"] = access.TakesPasswords, ["takesTokens"] = access.TakesTokens };
        if (issuer is not null) response["signOnAt"] = issuer.Config.Url.AbsoluteUri;
        if (await _sessions.FindAsync(caller, cancellation).WithoutHostPool() is not { } session) return response;
        response["user"] = session.Principal.Name;
        Identity client = node.Groups.IdentityOf(session.Principal);
        response["groups"] = client.OfToken.Names.Union(client.OfLists.Names).ToJson(static name => name);
        response["groupsProblem"] = session.Principal.GroupsProblem;
        response["isKnown"] = access.AuthenticatesUsers;
        response["cluster"] = node.ClusterId;
        response["node"] = node.Config.NodeId;
        response["mayChange"] = mayChange;
        response["hasAuthorizer"] = node.Authorizer is not null;
        await RightCalls.AddAsync(response, session.Link, _registry.For(session.Principal, caller.Request)).WithoutHostPool();

        // Nearly every page needs the overview next, so it is made while the browser loads the page.
        session.Cache.GetOverviewAsync().IgnoreFailure();
        return response;
    }

    private HttpResponse WithCookie(HttpRequest request, string? key)
    {
        bool isSecure = request.Header("Origin")?.StartsWith("https:", StringComparison.Ordinal) ?? Config.HasTls;
        return Json([]) with { Headers = [_cookies.SetSession(key, isSecure)] };
    }

    private static HttpResponse Json(JsonObject body, HttpStatusCode status = HttpStatusCode.OK) =>
        HttpResponse.Of((int)status, body.ToJsonString(), "application/json");
}
