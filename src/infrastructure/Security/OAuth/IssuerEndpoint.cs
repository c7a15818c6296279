using System.Net;
using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>An endpoint of an issuer: a file, or an HTTP URL that uses the ssl.* options of the login module.</summary>
internal sealed class IssuerEndpoint
{
    // Key sets and tokens are a few thousand bytes long.
    private const int ResponseBytesMax = 1024 * 1024;
    private const int DefaultTimeoutMs = 10_000;

    private readonly Uri _address;
    private readonly TlsClient? _tls;
    private readonly IssuerProxy? _proxy;
    private readonly TimeSpan _connectTimeout;
    private readonly TimeSpan _readTimeout;

    /// <exception cref="BrokerConfigException">The property is not a valid URL.</exception>
    public IssuerEndpoint(ListenerProperties properties, string property, JaasModule? module, Action<string> warn)
        : this(properties, property, AllowedUrl(properties, property), module, warn)
    {
    }

    /// <summary>For a URL that is no property of Kafka's, such as one in the issuer's discovery document.</summary>
    public IssuerEndpoint(ListenerProperties properties, string property, string text, JaasModule? module, Action<string> warn)
    {
        // Java writes file:/path, which .NET does not accept as a URL.
        if (text.StartsWith("file:/", StringComparison.Ordinal)) text = "file:///" + text["file:".Length..].TrimStart('/');
        _address = Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https" or "file"
            ? address : throw new BrokerConfigException($"{property}: expected a URL that begins with https:, http: or file:.");
        Name = $"{property}={_address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)}";
        _proxy = IsFile ? null : new IssuerProxy(properties);
        if (_proxy?.GetProxy(_address) is { } proxy) Name += $" through the proxy {proxy.Host}:{proxy.Port}";
        _tls = IsFile ? null : new TlsClient(properties.ForIssuer(module), warn);
        _connectTimeout = TimeOf("sasl.login.connect.timeout.ms");
        _readTimeout = TimeOf("sasl.login.read.timeout.ms");

        TimeSpan TimeOf(string name) => TimeSpan.FromMilliseconds(
            properties.Text(name, SaslMechanisms.OAuth) is not null && properties.Number(name, SaslMechanisms.OAuth) is > 0 and var ms
                ? ms : DefaultTimeoutMs);
    }

    /// <summary>The name for messages, without the parts of the URL that may be secret.</summary>
    public string Name { get; }

    public bool IsFile => _address.IsFile;

    public string LocalPath => _address.LocalPath;

    public bool IsHttps => _address.Scheme == Uri.UriSchemeHttps;

    /// <summary>The value of the Accept header.</summary>
    public string AcceptedTypes { private get; init; } = "application/json";

    /// <summary>What the request contains and no message may repeat. Some issuers quote the token that they refuse.</summary>
    public IEnumerable<string?> Secrets { private get; set; } = [];

    /// <summary>The initial backoff after a retriable failure; it doubles with each retry.</summary>
    public required long BackoffMs { private get; init; }

    /// <summary>The maximum total of all backoffs.</summary>
    public required long BackoffMsMax { private get; init; }

    /// <summary>Sends a request to the issuer and returns the response body.</summary>
    /// <param name="fill">Customizes the request, which is otherwise a plain GET. Such a request follows no redirect.</param>
    /// <exception cref="IOException">The issuer does not respond, or responds with an error.</exception>
    public async Task<string> SendAsync(Action<HttpRequestMessage>? fill = null)
    {
        if (IsFile) return await Workers.Run(() => File.ReadAllText(LocalPath)).WithoutHostPool();
        string? distrust = null;
        using SocketsHttpHandler handler = new()
        {
            SslOptions = _tls!.Options(_address.IdnHost, problem => distrust = problem),
            ConnectCallback = Connector.ConnectHttpAsync,
            ConnectTimeout = _connectTimeout,
            // Secrets are sent only to the configured address.
            AllowAutoRedirect = fill is null,
            Proxy = _proxy,
        };
        TimeSpan timeout = Deadlines.Wait((long)(_connectTimeout + _readTimeout).TotalMilliseconds);
        using HttpClient client = HttpClients.Create(handler, timeout, ResponseBytesMax);
        RetryPause backoff = new(Deadlines.Wait(BackoffMs), Deadlines.Wait(long.MaxValue));
        for (TimeSpan left = Deadlines.Span(BackoffMsMax); ;)
        {
            TimeSpan pause = backoff.Next();
            string? error = null;
            try
            {
                using HttpRequestMessage request = new(HttpMethod.Get, _address) { Headers = { { "Accept", AcceptedTypes } } };
                fill?.Invoke(request);
                using HttpResponseMessage response = await client.SendAsync(request).WithoutHostPool();
                byte[] body = await response.Content.ReadAsByteArrayAsync().WithoutHostPool();
                if (response.IsSuccessStatusCode) return System.Text.Encoding.UTF8.GetString(body);
                (error, string details) = ErrorIn(body);
                throw new HttpRequestException(
                    $"the response has the status {(int)response.StatusCode} ({response.StatusCode}){details}", null, response.StatusCode);
            }
            catch (Exception cause) when (cause is HttpRequestException or OperationCanceledException)
            {
                if (distrust is not null || pause > left || !IsRetriable(cause))
                {
                    throw error is null || !MayBeRefusal(cause)
                        ? new IOException(distrust ?? cause.Message, cause) : new IssuerRefusedException(error, cause.Message);
                }
            }

            left -= pause;
            await Task.Delay(pause, Workers.Time).WithoutHostPool();
        }
    }

    private static string AllowedUrl(ListenerProperties properties, string property)
    {
        string text = properties.Text(property, SaslMechanisms.OAuth)?.Trim() ?? "";
        return properties.SystemProperty(JavaOptions.AllowedOAuthUrls)?.Split(',', StringSplitOptions.TrimEntries).Contains(text) != false
            ? text : throw new BrokerConfigException($"{property}: the URL is not among those of -D{JavaOptions.AllowedOAuthUrls}.");
    }

    // Only the fields of RFC 6749, 5.2: an error page may repeat the request with its secret.
    private (string? Error, string Details) ErrorIn(byte[] body)
    {
        try
        {
            JsonElement fields = JsonText.ObjectOf(body);
            string?[] parts = [fields.Text("error"), fields.Text("error_description")];
            return (parts[0], string.Concat(parts.OfType<string>().Select(part => $": {JsonText.Printable(Redact(part))}")));
        }
        catch (FormatException)
        {
            return (null, "");
        }
    }

    private string Redact(string text) => Secrets.OfType<string>().Where(static secret => secret != "")
        .Aggregate(text, static (rest, secret) => rest.Replace(secret, "[hidden]", StringComparison.Ordinal));

    // Gateways send JSON with an error too, under other statuses. Auth0 refuses with 403.
    private static bool MayBeRefusal(Exception failure) => failure is HttpRequestException { StatusCode: var status }
        && status is HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

    // A timeout is not retried, because it has already taken long enough.
    private static bool IsRetriable(Exception failure) =>
        failure is HttpRequestException { StatusCode: null or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError };
}
