using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Api;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole;

/// <summary>The console at the HTTP endpoint: gives out its files, and lets calls through that their visitor may make.</summary>
internal sealed class ConsoleSite(IConsoleNode node) : IHttpSite, IDisposable
{
    private const string Root = "/console";
    private const string Folder = Root + "/";
    private const string ApiFolder = Folder + "api/";

    // The arguments of a change that go to the log: what it was about, never a password or a record.
    private static readonly string[] SubjectNames = ["principal", "type", "name", "topic", "group", "user"];

    private readonly ConsoleSessions _sessions = new(node);

    private ConsoleConfig Config => node.Config.Observation.Console;

    // Browsers keep cookies by host, not by port, and several nodes may share a machine.
    private string CookieName => $"kafka-console-{Uri.EscapeDataString(node.ClusterId)}-{node.Config.NodeId}";

    public bool Serves(HttpRequest request) => Config.Mode != ConsoleMode.Off && (request.Path == "/"
        ? request.Header("Accept")?.Contains("text/html", StringComparison.Ordinal) == true
        : request.Path == Root || request.Path.StartsWith(Folder, StringComparison.Ordinal));

    public async Task<HttpAnswer> AnswerAsync(HttpRequest request, Connection connection)
    {
        // Relative, as all addresses of the page: a proxy may put it under any path.
        if (!request.Target.StartsWith(Folder, StringComparison.Ordinal))
            return HttpAnswer.Of(302, "") with { Headers = ["Location: console/"] };
        if (!request.Path.StartsWith(ApiFolder, StringComparison.Ordinal))
            return ConsoleFiles.Find(request.Path == Root ? "index.html" : request.Path[Folder.Length..]);
        try
        {
            return await CallAsync(request.Path[ApiFolder.Length..], request, connection).ConfigureAwait(false);
        }
        catch (Exception cause) when (cause is RefusedCallException || RequestFailures.IsNoResponse(cause))
        {
            HttpStatusCode status = (cause as RefusedCallException)?.Status ?? HttpStatusCode.ServiceUnavailable;
            return Answer(new() { ["error"] = cause.Message }, status);
        }
    }

    public void Dispose() => _sessions.Dispose();

    private async Task<HttpAnswer> CallAsync(string name, HttpRequest request, Connection connection)
    {
        var peer = (IPEndPoint)connection.RemoteAddress;
        RequestOrigin.Check(request, node.Config);
        Entrance entrance = _sessions.FindEntrance();
        bool mayChange = Config.Mode == ConsoleMode.Full
            || (Config.Mode == ConsoleMode.Auto && (entrance.KnowsVisitors || RequestOrigin.IsThisMachine(request, peer)));
        Visit visit = new(KeyOf(request), peer.Address, RequestOrigin.IsProxied(request), connection.PeerCertificate);
        switch (name)
        {
            case "login" when request.Method == "POST":
                return WithCookie(request, await _sessions.LogInAsync(Arguments.Of(request), visit).ConfigureAwait(false));
            case "logout" when request.Method == "POST":
                if (entrance.NeedsLogIn) _sessions.End(visit.Key);
                return WithCookie(request, null);
            case "session":
                return Answer(await DescribeAsync(entrance, _sessions.Find(visit), mayChange).ConfigureAwait(false));
            default:
                break;
        }

        ConsoleSession session = _sessions.Find(visit) ?? throw new RefusedCallException(HttpStatusCode.Unauthorized, "Log in first.");
        if (Routes.Questions.TryGetValue(name, out Route? ask))
            return Answer(await ask(new(node, session, Arguments.Of(request))).ConfigureAwait(false));
        if (!Routes.Changes.TryGetValue(name, out Route? change))
            throw new RefusedCallException(HttpStatusCode.NotFound, "There is no such call.");
        if (!mayChange) throw RefusedCallException.Forbidden($"This console is read-only ({ConsoleConfig.ModeProperty}).");
        if (request.Method != "POST") throw new RefusedCallException(HttpStatusCode.MethodNotAllowed, "A change is asked for by POST.");
        Arguments given = Arguments.Of(request);
        string subject = string.Join(' ', SubjectNames.Select(given.TextOrNull).OfType<string>());
        JsonObject outcome = await change(new(node, session, given)).ConfigureAwait(false);
        session.Watch.Outdate();
        ConsoleLog.ChangedByConsole(node.Logger, session.Principal.Text, peer.Address, name, subject);
        return Answer(outcome);
    }

    private async Task<JsonObject> DescribeAsync(Entrance entrance, ConsoleSession? session, bool mayChange)
    {
        JsonObject answer = new() { ["takesPasswords"] = entrance.TakesPasswords, ["takesTokens"] = entrance.TakesTokens };
        if (session is null) return answer;
        answer["user"] = session.Principal.Name;
        answer["isKnown"] = entrance.KnowsVisitors;
        answer["cluster"] = node.ClusterId;
        answer["node"] = node.Config.NodeId;
        answer["mayChange"] = mayChange;
        answer["hasAuthorizer"] = node.Authorizer is not null;
        answer["may"] = (await session.Link.FindRightsAsync().ConfigureAwait(false)).ToJson();

        // Nearly every page needs the picture next: it is made while the browser prepares.
        _ = session.Watch.LookAsync();
        return answer;
    }

    private string? KeyOf(HttpRequest request) => request.Header("Cookie")?.Split(';', StringSplitOptions.TrimEntries)
        .Select(static cookie => cookie.Split('=', 2)).FirstOrDefault(pair => pair[0] == CookieName)?.ElementAtOrDefault(1);

    private HttpAnswer WithCookie(HttpRequest request, string? key)
    {
        long seconds = key is null ? 0 : ConsoleSession.LifetimeMs / 1000;
        string secure = request.Header("Origin")?.StartsWith("https:", StringComparison.Ordinal) ?? Config.HasTls ? "; Secure" : "";
        return Answer([]) with { Headers = [$"Set-Cookie: {CookieName}={key}; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}"] };
    }

    private static HttpAnswer Answer(JsonObject body, HttpStatusCode status = HttpStatusCode.OK) =>
        HttpAnswer.Of((int)status, body.ToJsonString(), "application/json");
}
