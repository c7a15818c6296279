namespace KafkaCompatBroker.Http;

/// <summary>Makes the response to a request. The token is cancelled when the client has left or the request has timed out.</summary>
public delegate Task<HttpResponse> HttpHandler(HttpRequest request, CancellationToken cancellation);

/// <summary>Decides whether a request may go on. Returns null if it may, else the response that refuses it.</summary>
public delegate Task<HttpResponse?> HttpGuard(HttpRequest request, CancellationToken cancellation);

/// <summary>
/// A handler for some methods on a path. The template is a path whose segments are literal, <c>{name}</c> for any one segment, or at the
/// end <c>{*name}</c> for all that follow, even none. A route for GET also serves HEAD.
/// </summary>
public sealed record HttpRoute
{
    private readonly string[] _segments;

    /// <summary>A route whose handler takes time or waits: it runs on a pool thread when its queue lets it.</summary>
    /// <param name="methods">Separated by blanks, such as <c>GET POST</c>.</param>
    /// <param name="template">Such as <c>/subjects/{subject}/versions</c>.</param>
    /// <param name="queue">Limits the work; several routes may share one.</param>
    /// <param name="handler">Makes the response.</param>
    public HttpRoute(string methods, string template, RequestQueue queue, HttpHandler handler)
        : this(methods, template, handler) => Queue = queue;

    /// <summary>A route whose handler is quick and never blocks: it runs on the socket callback, whatever else waits.</summary>
    public HttpRoute(string methods, string template, Func<HttpRequest, HttpResponse> respond)
        : this(methods, template, (request, _) => Task.FromResult(respond(request)))
    {
    }

    private HttpRoute(string methods, string template, HttpHandler handler)
    {
        string[] named = methods.Split(' ');
        Methods = named.Contains("GET") ? [.. named, "HEAD"] : named;
        Handler = handler;
        _segments = template.Split('/');
    }

    /// <summary>The path, with its parameters in braces.</summary>
    public string Template => string.Join('/', _segments);

    /// <summary>Leaves other requests to later routes. Runs on the socket callback.</summary>
    public Func<HttpRequest, bool>? When { get; init; }

    /// <summary>Begins on the socket callback, before the request is queued: a refused request takes nothing from the queue.</summary>
    public HttpGuard? Guard { get; init; }

    internal string[] Methods { get; }

    internal RequestQueue? Queue { get; }

    internal HttpHandler Handler { get; }

    /// <summary>The parameters of the template; null when the path does not fit it.</summary>
    internal Dictionary<string, string>? Match(string[] path)
    {
        bool takesRest = _segments[^1].StartsWith("{*", StringComparison.Ordinal);
        int fixedCount = takesRest ? _segments.Length - 1 : _segments.Length;
        if (takesRest ? path.Length < fixedCount : path.Length != fixedCount) return null;
        Dictionary<string, string> parameters = [];
        for (int index = 0; index < fixedCount; index++)
        {
            string segment = path[index];
            if (_segments[index] is ['{', .. var name, '}'] && segment.Length > 0) parameters[name] = Uri.UnescapeDataString(segment);
            else if (_segments[index] != segment) return null;
        }

        if (takesRest) parameters[_segments[^1][2..^1]] = Uri.UnescapeDataString(string.Join('/', path[fixedCount..]));
        return parameters;
    }
}
