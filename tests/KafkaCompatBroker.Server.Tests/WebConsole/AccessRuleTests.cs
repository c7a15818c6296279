using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;
using static KafkaCompatBroker.WebConsole.Tests.OwnNetwork;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>
/// An HTTP request gets a user only if a Kafka listener of its node accepts the same credentials from the same place. The expected answers
/// come from the node's Kafka listeners, and <see cref="Expect"/> has the exceptions.
/// </summary>
[Trait("Group", "Slow")]
public sealed class AccessRuleTests
{
    private const string Here = "127.0.0.1";
    private const string All = "0.0.0.0";
    private const string Proxy = "proxy.example";

    private static readonly Listener Passwords = new("USERS", "SASL_PLAINTEXT", All);
    private static readonly Listener Certificates = new("MTLS", "SSL", All, "required");
    private static readonly Listener Both = new("BOTH", "SASL_SSL", All, "required");

    private static readonly Setup[] Setups =
    [
        new("passwords", Passwords),
        new("passwords on loopback", Passwords with { Host = Here }, Certificates with { Host = Outside }),
        new("passwords at one address", Passwords with { Host = Private }) { HasAuthorizer = false },
        new("passwords at a named listener", Passwords with { Host = Private }) { Named = "USERS" },
        new("the console's first choice on loopback", Passwords with { Name = "A", Host = Here }, Passwords),
        new("passwords with certificates", Both),
        new("passwords with the certificates of another CA", Both with { Trust = Issuer.Clients }) { HttpTrust = Issuer.Clients },
        new("optional certificates beside passwords", Both with { ClientAuth = "requested" }) { HasAuthorizer = false },
        new("certificates at one address", Certificates with { Host = Private }) { HasAuthorizer = false },
        new("certificates of a branch", Certificates with { ClientAuth = "requested" }),
        new("a truststore only for Kafka", Certificates with { Trust = Issuer.Cluster }) { Trust = null, Named = "HTTP" },
        new("the system's CAs for Kafka", Certificates) { Trust = null, Named = "HTTP", HasAuthorizer = false },
        new("a truststore for HTTP", Passwords) { HttpTrust = Issuer.Clients },
        new("the general truststore for the console", Passwords) { Named = "HTTP" },
        new("TLS only for Kafka", Passwords with { Protocol = "SASL_SSL" }) { HasHttps = false },
        new("TLS only for Kafka, in full mode", Passwords with { Protocol = "SASL_SSL" }) { HasHttps = false, Mode = "full" },
        new("no TLS", Passwords) { HasHttps = false },
    ];

    private static readonly Place[] Places = [new(Here), new(Here, IsProxied: true), new(Outside), new(Private)];

    private static readonly Client[] Clients =
    [
        new(null, null), new("secret", null), new("wrong", null), new(null, Issuer.Cluster), new(null, Issuer.Branch),
        new(null, Issuer.Clients), new(null, Issuer.Public), new("secret", Issuer.Cluster), new("secret", Issuer.Branch),
        new("secret", Issuer.Clients),
    ];

    private readonly Dictionary<Issuer, TestCertificates> _authorities = [];
    private readonly Dictionary<Issuer, SslStreamCertificateContext> _shown = [];

    private enum Issuer
    {
        Cluster,

        /// <summary>An intermediate CA below the cluster's, which only the client sends.</summary>
        Branch,
        Clients,

        /// <summary>The system trusts it.</summary>
        Public,
    }

    [OwnNetworkFact]
    public Task Http_admits_the_users_that_the_Kafka_listeners_admit() => RunAsync(async systemAuthorities =>
    {
        using TestCertificates cluster = new(), branch = new(cluster), clients = new(), everybody = new();
        File.Copy(everybody.Authority, systemAuthorities);
        foreach ((Issuer issuer, TestCertificates authority) in Enum.GetValues<Issuer>().Zip([cluster, branch, clients, everybody]))
        {
            _authorities[issuer] = authority;
            _shown[issuer] = SslStreamCertificateContext.Create(
                authority.Issue("CN=app"), [X509CertificateLoader.LoadCertificateFromFile(authority.Authority)], offline: true);
        }

        // Thousands of handshakes take a minute of CPU, of which a single thread gets too little beside the other slow tests.
        List<string> differences = [];
        foreach (Setup[] some in Setups.Chunk(6))
        {
            differences.AddRange((await Task.WhenAll(some.Select(CompareAsync))).SelectMany(static lines => lines));
        }

        Assert.True(differences is [], string.Join('\n', differences));
    });

    private static Doors Expect(Setup setup, Place place, Client client, List<Listener> accepting)
    {
        // HTTPS has a handshake of its own.
        Issuer trusted = setup.HttpTrust ?? setup.Trust ?? Issuer.Public;
        if (client.Issuer is { } issuer && (issuer == Issuer.Branch ? Issuer.Cluster : issuer) != trusted) return default;

        bool isMeantForHttp = setup.HttpTrust is not null || (setup.Named == "HTTP" && setup.Trust is not null);
        bool byCertificate = client.Issuer is not null && (isMeantForHttp || accepting.Exists(static listener => !listener.HasSasl));
        bool byPassword = accepting.Exists(static listener => listener.HasSasl);
        bool hasUser = client.Password is not null && setup.Listeners.Any(static listener => listener.HasSasl) ? byPassword : byCertificate;

        // The console connects to its listener without the user's certificate, and keeps that listener's passwords encrypted.
        bool mayLogIn = setup.HasHttps || place.Address == Here || setup.Mode == "full";
        bool inConsole = setup.Named == "HTTP" ? byCertificate : accepting.Exists(listener =>
            listener is { HasSasl: true, ClientAuth: not "required" } && (mayLogIn || !listener.HasTls));
        return new(inConsole, inConsole, hasUser, hasUser || place is { Address: Here, IsProxied: false });
    }

    private async Task<List<string>> CompareAsync(Setup setup)
    {
        await using TestBroker broker = await TestBroker.StartAsync(PropertiesOf(setup));
        List<string> differences = [];
        HashSet<bool> answers = [];
        foreach ((Place place, Client client) in Places.SelectMany(static place => Clients.Select(client => (place, client))))
        {
            if (client.Issuer is not null && !setup.HasHttps) continue;
            List<Listener> accepting = [];
            foreach (Listener listener in setup.Listeners)
            {
                // A request on loopback may use every listener, and any request may use the one that the operator has named.
                bool isLent = listener.Host != All && (place.Address == Here || listener.Name == setup.Named);
                if (await KafkaAdmitsAsync(broker, listener, isLent ? listener.Host : place.Address, client)) accepting.Add(listener);
            }

            answers.Add(accepting is not []);
            Doors expected = Expect(setup, place, client, accepting), actual = await TryDoorsAsync(broker, setup, place, client);
            if (actual != expected) differences.Add($"{setup.Name}, {place}, {client}: expected {expected}, but {actual}");
        }

        Assert.True(answers.Count == 2, $"{setup.Name}: the Kafka listeners admit everybody or nobody.");
        return differences;
    }

    private async Task<bool> KafkaAdmitsAsync(TestBroker broker, Listener listener, string address, Client client)
    {
        if (listener.HasSasl && client.Password is null) return false;
        try
        {
            using TestClient kafka =
                await TestClient.ConnectAsync(broker.Server.Endpoints[listener.Name].Port, address, listener.HasTls ? SecureAsync : null);
            return listener.HasSasl ? (await kafka.AuthenticateAsync(new PlainClient("ann", client.Password!))).ErrorCode == ErrorCode.None
                : (await kafka.CallAsync(new DescribeIdentityRequest(), 0)).Principal == "User:CN=app";
        }
        catch (Exception cause) when (cause is SocketException or IOException or AuthenticationException)
        {
            return false;
        }

        async Task<Stream> SecureAsync(Stream stream)
        {
            SslStream secured = new(stream);
            await secured.AuthenticateAsClientAsync(TlsOf(client));
            return secured;
        }
    }

    private async Task<Doors> TryDoorsAsync(TestBroker broker, Setup setup, Place place, Client client)
    {
        string site = $"{(setup.HasHttps ? "https" : "http")}://{place.Address}";
        string http = $"{site}:{broker.Server.HttpEndpoint!.Port}";
        using HttpClient page = NewClient(), script = NewClient();
        if (client.Password is { } password)
        {
            await SendAsync(page, $"{http}/console/api/login", $$"""{"user":"ann","password":"{{password}}"}""");
            script.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"ann:{password}")));
        }

        return new(
            await SendAsync(page, $"{http}/console/api/quotas"), await SendAsync(script, $"{http}/console/api/quotas"),
            await SendAsync(script, $"{site}:{broker.Server.SchemaRegistryEndpoint!.Port}/subjects"),
            await SendAsync(script, $"{http}/metrics/clients"));

        HttpClient NewClient()
        {
            HttpClient made = new(new SocketsHttpHandler { SslOptions = TlsOf(client), UseProxy = false });
            made.DefaultRequestHeaders.Add("X-Kafka-Console", "1");
            if (place.IsProxied) made.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.1");
            if (place.IsProxied) made.DefaultRequestHeaders.Host = Proxy;
            return made;
        }

        static async Task<bool> SendAsync(HttpClient sender, string url, string? body = null)
        {
            try
            {
                using HttpResponseMessage response =
                    await (body is null ? sender.GetAsync(url) : sender.PostAsync(url, new StringContent(body)));
                Assert.Contains((int)response.StatusCode, (int[])[200, 401, 403]);
                return response.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    private SslClientAuthenticationOptions TlsOf(Client client) => new()
    {
        TargetHost = "localhost",
        AllowTlsResume = false,
        ClientCertificateContext = client.Issuer is { } issuer ? _shown[issuer] : null,
        RemoteCertificateValidationCallback = static (_, shown, _, _) => shown?.Subject == "CN=broker",
    };

    private Dictionary<string, string> PropertiesOf(Setup setup)
    {
        Listener[] listeners = [new("PLAINTEXT", "PLAINTEXT", Here), .. setup.Listeners];
        Dictionary<string, string> properties = new()
        {
            ["listeners"] = $"{Join(static listener => $"{listener.Name}://{listener.Host}:0")},CONTROLLER://{Here}:0",
            ["advertised.listeners"] = Join(static listener => $"{listener.Name}://localhost:0"),
            ["listener.security.protocol.map"] = $"{Join(static listener => $"{listener.Name}:{listener.Protocol}")},CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "PLAINTEXT",
            ["sasl.enabled.mechanisms"] = "PLAIN",
            ["connection.failed.authentication.delay.ms"] = "0",
            ["authorizer.class.name"] = setup.HasAuthorizer ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer" : "",
            ["super.users"] = "User:ANONYMOUS;User:ann;User:CN=app",
            ["ssl.keystore.location"] = _authorities[Issuer.Cluster].IssueStore("CN=broker"),
            ["ssl.keystore.password"] = TestCertificates.Password,
            ["http.listener"] = $"{All}:0",
            ["http.ssl.enable"] = $"{setup.HasHttps}",
            ["schema.registry.listeners"] = $"{(setup.HasHttps ? "https" : "http")}://{All}:0",
            ["console.listener.name"] = setup.Named,
            ["console.mode"] = setup.Mode,
            ["console.hosts"] = Proxy,
        };
        if (setup.Trust is { } general) properties["ssl.truststore.location"] = _authorities[general].Authority;
        Listener https = new("HTTP", "SSL", All, "requested", setup.HttpTrust);
        foreach (Listener listener in (Listener[])[.. setup.Listeners, https, https with { Name = "SCHEMAREGISTRY" }])
        {
            string prefix = $"listener.name.{listener.Name.ToLowerInvariant()}";
            if (listener.HasSasl) properties[$"{prefix}.plain.sasl.jaas.config"] = SecuredBroker.Users;
            if (listener.HasTls) properties[$"{prefix}.ssl.client.auth"] = listener.ClientAuth;
            if (listener.Trust is { } own) properties[$"{prefix}.ssl.truststore.location"] = _authorities[own].Authority;
        }

        return properties;

        string Join(Func<Listener, string> item) => string.Join(',', listeners.Select(item));
    }

    /// <param name="Trust">The truststore under its own prefix.</param>
    private sealed record Listener(string Name, string Protocol, string Host, string ClientAuth = "none", Issuer? Trust = null)
    {
        public bool HasSasl => Protocol.StartsWith("SASL", StringComparison.Ordinal);

        public bool HasTls => Protocol.EndsWith("SSL", StringComparison.Ordinal);
    }

    private sealed record Setup(string Name, params Listener[] Listeners)
    {
        public Issuer? Trust { get; init; } = Issuer.Cluster;

        public Issuer? HttpTrust { get; init; }

        public string Named { get; init; } = "";

        public string Mode { get; init; } = "auto";

        public bool HasHttps { get; init; } = true;

        public bool HasAuthorizer { get; init; } = true;
    }

    /// <param name="Address">Where the request arrives.</param>
    private sealed record Place(string Address, bool IsProxied = false);

    private sealed record Client(string? Password, Issuer? Issuer);

    private readonly record struct Doors(bool Console, bool ConsoleApi, bool Registry, bool Metrics);
}
