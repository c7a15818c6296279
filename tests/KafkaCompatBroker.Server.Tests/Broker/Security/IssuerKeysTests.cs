using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>How a listener fetches the keys of its issuer.</summary>
public sealed class IssuerKeysTests : IDisposable
{
    private const string Url = "sasl.oauthbearer.jwks.endpoint.url";
    private const string BearerFile = "listener.name.clients.oauthbearer.sasl.oauthbearer.jwks.bearer.token.file";

    private readonly TestIssuer _issuer = new();
    private readonly string _file = Path.GetTempFileName();
    private readonly OneTimer _time = new();
    private readonly ConcurrentQueue<string> _warnings = [];

    public void Dispose()
    {
        _issuer.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Keys_are_accepted_in_the_media_type_of_their_standard()
    {
        ConcurrentQueue<string?> accepted = Record("Accept");
        await Open().Fetching;
        Assert.Contains("application/jwk-set+json", Assert.Single(accepted), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_are_refreshed_in_the_background_and_only_an_unknown_key_waits()
    {
        IssuerKeys keys = Open();
        await keys.Fetching;
        JwtToken old = Token();
        _issuer.ChangeKey();
        TaskCompletionSource response = new();
        _issuer.Receiving = _ => response.Task;
        Assert.Equal(TimeSpan.FromHours(1), _time.Fire());

        Assert.True(keys.RefreshFor(old).IsCompleted);
        Assert.Null(keys.FindSignatureProblem(old));
        Task waiting = keys.RefreshFor(Token());
        Assert.Same(keys.Fetching, waiting);
        response.SetResult();
        await waiting;
        Assert.Null(keys.FindSignatureProblem(Token()));
        Assert.NotNull(keys.FindSignatureProblem(old));
    }

    [Fact]
    public async Task A_failed_refresh_keeps_the_keys_and_is_repeated_within_a_minute()
    {
        IssuerKeys keys = Open();
        await keys.Fetching;
        _issuer.Outage = 1;
        _time.Fire();
        await keys.Fetching;
        Assert.Contains("503", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Null(keys.FindSignatureProblem(Token()));

        _issuer.ChangeKey();
        Assert.InRange(_time.Fire(), TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
        await keys.Fetching;
        Assert.Null(keys.FindSignatureProblem(Token()));
    }

    [Theory]
    [InlineData("http", "GET http://127.0.0.1:{0}/ HTTP/1.1")]
    [InlineData("https", "CONNECT 127.0.0.1:{0} HTTP/1.1")]
    public async Task The_issuer_is_reached_through_the_proxy_of_its_scheme(string scheme, string expected)
    {
        using TcpListener proxy = new(IPAddress.Loopback, 0);
        proxy.Start();
        string port = $"{new Uri(_issuer.Address).Port}";
        IssuerKeys keys = Open(
            (Url, $"{scheme}://127.0.0.1:{port}/"), ($"{scheme}.proxyHost", "127.0.0.1"),
            ($"{scheme}.proxyPort", $"{((IPEndPoint)proxy.LocalEndpoint).Port}"), ("http.nonProxyHosts", ""));
        await UntilAsync(() => proxy.Pending() || keys.Fetching.IsCompleted);
        Assert.True(proxy.Pending());
        using TcpClient client = await proxy.AcceptTcpClientAsync();
        using StreamReader request = new(client.GetStream());
        Assert.Equal(expected.Replace("{0}", port, StringComparison.Ordinal), await request.ReadLineAsync());
        await client.GetStream().WriteAsync("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        await keys.Fetching;
        Assert.Contains($"through the proxy {proxy.LocalEndpoint}", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://login.example", null, "proxy.example:443")]
    [InlineData("http://login.example", null, null)]
    [InlineData("https://login.example", "other|*.EXAMPLE", null)]
    [InlineData("https://login.example.org", "*.example", "proxy.example:443")]
    [InlineData("https://localhost", null, null)]
    [InlineData("https://[::1]", "other", null)]
    [InlineData("https://localhost", "", "proxy.example:443")]
    public void Hosts_are_exempt_from_the_proxy_as_in_Java(string url, string? exempt, string? expected)
    {
        Dictionary<string, string> given = new() { ["https.proxyHost"] = "proxy.example" };
        if (exempt is not null) given["http.nonProxyHosts"] = exempt;
        Assert.Equal(expected, new IssuerProxy(ListenerProperties.OfClient(given)).GetProxy(new(url))?.Authority);
    }

    [Theory]
    [InlineData("http.proxyHost", "http://127.0.0.1")]
    [InlineData("http.proxyPort", "70000")]
    public void A_malformed_proxy_is_refused_by_name(string name, string value) => Assert.StartsWith(
        $"-D{name}: ",
        Assert.Throws<BrokerConfigException>(() => Open(("http.nonProxyHosts", ""), ("http.proxyHost", "127.0.0.1"), (name, value)))
            .Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_malformed_proxy_that_is_not_needed_is_not_read()
    {
        IssuerKeys keys = Open(("https.proxyHost", "http://127.0.0.1"));

        await keys.Fetching;

        Assert.Null(keys.FindSignatureProblem(Token()));
    }

    [Fact]
    public async Task The_bearer_token_is_read_for_each_fetch_and_never_logged()
    {
        using TestCertificates certificates = new();
        ConcurrentQueue<string?> sent = Record("Authorization");
        await File.WriteAllTextAsync(_file, "first\n");
        IssuerKeys keys = OpenWithBearer(certificates);
        await keys.Fetching;
        foreach (string content in (string[])["second", "two\nsecrets"])
        {
            await File.WriteAllTextAsync(_file, content);
            _time.Fire();
            await keys.Fetching;
        }

        Assert.Equal(["Bearer first", "Bearer second"], sent);
        Assert.Null(keys.FindSignatureProblem(Token()));
        Assert.Contains($"bearer.token.file={_file}: expected one token", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.DoesNotContain("secrets", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_with_the_bearer_token_follows_no_redirect()
    {
        using TestCertificates certificates = new();
        await File.WriteAllTextAsync(_file, "first");
        _issuer.Moved = "/elsewhere";
        await OpenWithBearer(certificates).Fetching;
        Assert.Contains("status 302", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_bearer_token_needs_https() =>
        Assert.Contains("only over HTTPS", Assert.Throws<BrokerConfigException>(() => Open((BearerFile, _file))).Message);

    [Theory]
    [InlineData(BearerFile)]
    [InlineData("listener.name.clients." + Url)]
    public void A_dynamic_change_decides_neither_which_file_is_sent_nor_where_to(string name)
    {
        string address = _issuer.Address.Replace("http:", "https:", StringComparison.Ordinal);
        Dictionary<string, string> changed = new() { [name] = address + "other" };
        ListenerProperties properties =
            new("CLIENTS", ResolverOf((Url, address), (BearerFile, _file)), () => DynamicBrokerConfigs.None with { OfBroker = changed });
        Assert.Contains(
            "only in the node's properties file",
            Assert.Throws<BrokerConfigException>(() => new IssuerKeys(properties, module: null, _time, _warnings.Enqueue)).Message);
    }

    private IssuerKeys OpenWithBearer(TestCertificates certificates) => Open(
        (Url, _issuer.Secure(certificates.Issue("CN=issuer"))), (JavaOptions.TrustStore, certificates.Authority), (BearerFile, _file));

    private JwtToken Token() => JwtToken.Parse(_issuer.Token("ann"))!;

    private ConcurrentQueue<string?> Record(string header)
    {
        ConcurrentQueue<string?> values = [];
        _issuer.Receiving = call =>
        {
            values.Enqueue(call.Request.Headers[header]);
            return Task.CompletedTask;
        };
        return values;
    }

    private IssuerKeys Open(params (string Name, string Value)[] given) =>
        new(new ListenerProperties("CLIENTS", ResolverOf(given)), module: null, _time, _warnings.Enqueue);

    private ConfigResolver ResolverOf(params (string Name, string Value)[] given)
    {
        Dictionary<string, string> all = new() { [Url] = _issuer.Address, ["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"] = "0" };
        foreach ((string name, string value) in given) all[name] = value;
        return new(all);
    }

    /// <summary>Its timer fires only when the test says so.</summary>
    private sealed class OneTimer : TimeProvider
    {
        private Action? _callback;
        private TimeSpan _dueTime;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (_callback, _dueTime) = (() => callback(state), dueTime);
            return new Handle(this);
        }

        /// <summary>Returns the time that the timer was set to.</summary>
        public TimeSpan Fire()
        {
            TimeSpan dueTime = _dueTime;
            Assert.NotNull(_callback);
            _callback();
            return dueTime;
        }

        private sealed class Handle(OneTimer time) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                time._dueTime = dueTime;
                return true;
            }

            public void Dispose()
            {
            }

            public ValueTask DisposeAsync() => default;
        }
    }
}
