using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class AccessTests
{
    private static readonly object Schema = new { schema = "\"int\"" };

    [Fact]
    public async Task Users_of_a_secured_cluster_authenticate_and_have_their_permissions_on_the_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Listener);
        using RegistryCaller registry = new(broker);
        await registry.ExpectAsync("401 401", "GET /subjects");
        LogIn("ann:wrong");
        await registry.ExpectAsync("401 401", "GET /subjects");
        LogIn("ann:secret");
        await registry.ExpectAsync("403 40301", "GET /subjects");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "_schemas");
        await Eventually.UntilAsync(async () => await registry.CallAsync("GET /subjects") == "[]");
        await registry.ExpectAsync("403 40301", "POST /subjects/s/versions", Schema);
        await broker.AllowAsync("User:ann", AclOperation.Write, AclResourceType.Topic, "_schemas");
        await Eventually.UntilAsync(async () => await registry.CallAsync("POST /subjects/s/versions", Schema) == """{"id":1}""");
        await registry.ExpectAsync("403 40301", "PUT /config", new { compatibility = "NONE" });

        await broker.AddUserAsync(ScramHash.Sha256, "eve", "old");
        LogIn("eve:old");
        await Eventually.UntilAsync(async () => await registry.CallAsync("GET /schemas/ids/1") == "403 40301");
        await broker.AddUserAsync(ScramHash.Sha256, "eve", "new");
        await Eventually.UntilAsync(async () => await registry.CallAsync("GET /schemas/ids/1") == "401 401");

        void LogIn(string userInfo) =>
            registry.Http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(userInfo)));
    }

    [Fact]
    public async Task With_TLS_a_client_certificate_names_the_user()
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("schema.registry.listeners", "https://127.0.0.1:0"), ("ssl.keystore.location", certificates.IssueStore("CN=localhost")),
            ("ssl.keystore.type", "PKCS12"), ("ssl.keystore.password", TestCertificates.Password), ("ssl.truststore.type", "PEM"),
            ("listener.name.schemaregistry.ssl.truststore.location", certificates.Authority),
            ("listener.name.schemaregistry.ssl.client.auth", "requested"));
        await broker.AllowAsync("User:CN=app", AclOperation.All, AclResourceType.Topic, "_schemas");
        using X509Certificate2 own = certificates.Issue("CN=app");
        using RegistryCaller app = new(broker, HandlerWith(own), "https"), stranger = new(broker, HandlerWith(), "https");
        await Eventually.UntilAsync(async () => await app.CallAsync("POST /subjects/s/versions", Schema) == """{"id":1}""");
        await stranger.ExpectAsync("401 401", "GET /schemas/ids/1");
    }

    [Fact]
    public async Task The_password_of_a_listener_that_requires_certificates_counts_only_with_one()
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("schema.registry.listeners", "https://127.0.0.1:0"), ("ssl.keystore.location", certificates.IssueStore("CN=localhost")),
            ("ssl.keystore.type", "PKCS12"), ("ssl.keystore.password", TestCertificates.Password), ("ssl.truststore.type", "PEM"),
            ("ssl.truststore.location", certificates.Authority), ("listener.name.schemaregistry.ssl.client.auth", "requested"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL"),
            ("listener.name.clients.ssl.client.auth", "required"));
        using X509Certificate2 own = certificates.Issue("CN=app");
        using RegistryCaller app = new(broker, HandlerWith(own), "https"), stranger = new(broker, HandlerWith(), "https");
        await app.As("root").ExpectAsync("[]", "GET /subjects");
        await stranger.As("root").ExpectAsync("401 401", "GET /subjects");
    }

    [Fact]
    public async Task A_remembered_password_and_a_trusted_certificate_end_with_the_change_of_their_listener()
    {
        using TestCertificates certificates = new(), others = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("schema.registry.listeners", "https://127.0.0.1:0"), ("ssl.keystore.location", certificates.IssueStore("CN=localhost")),
            ("ssl.keystore.password", TestCertificates.Password), ("ssl.truststore.location", certificates.Authority),
            ("listener.name.schemaregistry.ssl.client.auth", "requested"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL"));
        using X509Certificate2 own = certificates.Issue("CN=app");
        using RegistryCaller app = new(broker, HandlerWith(own), "https"), stranger = new(broker, HandlerWith(), "https");
        using TestClient admin = await broker.ConnectAsync();
        await stranger.As("root").ExpectAsync("[]", "GET /subjects");

        await SetAsync("ssl.client.auth", "required");
        await stranger.As("root").ExpectAsync("401 401", "GET /subjects");
        await app.As("root").ExpectAsync("[]", "GET /subjects");

        await SetAsync("ssl.truststore.location", others.Authority);
        await app.As("root").ExpectAsync("401 401", "GET /subjects");

        async Task SetAsync(string name, string value) => Assert.Null(
            (await admin.SetAsync(ConfigResourceType.Broker, "1", $"listener.name.clients.{name}", value)).ErrorMessage);
    }

    [Fact]
    public async Task A_dynamic_listener_secures_the_registry_from_the_start_even_if_it_cannot_be_opened()
    {
        using TestCertificates certificates = new();
        string store = certificates.IssueStore("CN=localhost");
        await using TestBroker broker = await TestBroker.StartAsync(Properties(
            ("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"), ("sasl.enabled.mechanisms", "SCRAM-SHA-512"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_SSL"),
            ("ssl.keystore.location", store), ("ssl.keystore.password", TestCertificates.Password)));
        using (TestClient admin = await broker.ConnectAsync())
        {
            string listeners = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,USERS://127.0.0.1:{Ports.Next()}";
            Assert.Null((await admin.SetAsync(ConfigResourceType.Broker, "1", "listeners", listeners)).ErrorMessage);
        }

        foreach (bool canOpen in (bool[])[true, false])
        {
            if (!canOpen) File.Delete(store);
            await broker.RestartAsync();
            Assert.Equal(canOpen, broker.Server.Endpoints.ContainsKey("USERS"));
            using RegistryCaller stranger = new(broker);
            await stranger.ExpectAsync("401 401", "GET /subjects");
        }
    }

    [Theory]
    [InlineData("SASL_SSL", "401 401")]
    [InlineData("SSL", "403 40301")]
    public async Task An_inherited_truststore_admits_a_certificate_only_if_a_Kafka_listener_does(string protocol, string response)
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("schema.registry.listeners", "https://127.0.0.1:0"), ("ssl.keystore.location", certificates.IssueStore("CN=localhost")),
            ("ssl.keystore.password", TestCertificates.Password), ("ssl.truststore.location", certificates.Authority),
            ("ssl.client.auth", "requested"), ("listener.name.schemaregistry.ssl.client.auth", "requested"),
            ("listener.security.protocol.map", $"PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:{protocol}"));
        using X509Certificate2 own = certificates.Issue("CN=app");
        using RegistryCaller app = new(broker, HandlerWith(own), "https");

        // The second request finds the certificate remembered.
        await app.ExpectAsync(response, "GET /subjects");
        await app.ExpectAsync(response, "GET /subjects");
    }

    [Theory]
    [InlineData("clients")]
    [InlineData("schemaregistry")]
    public async Task A_certificate_has_the_name_that_a_Kafka_listener_gives_it_unless_HTTP_has_its_own_rules(string listener)
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("schema.registry.listeners", "https://127.0.0.1:0"), ("ssl.keystore.location", certificates.IssueStore("CN=localhost")),
            ("ssl.keystore.password", TestCertificates.Password), ("ssl.truststore.location", certificates.Authority),
            ("listener.name.schemaregistry.ssl.truststore.location", certificates.Authority), ("ssl.client.auth", "requested"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SSL"),
            ("listener.name.schemaregistry.ssl.client.auth", "requested"),
            ($"listener.name.{listener}.ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/"));
        using X509Certificate2 own = certificates.Issue("CN=root");
        using RegistryCaller root = new(broker, HandlerWith(own), "https");

        await root.ExpectAsync("""{"id":1}""", "POST /subjects/s/versions", Schema);
    }

    /// <summary>Confluent's client looks for its CA among the certificates that the server sends.</summary>
    [LinuxFact("other systems choose the certificates to send")]
    public async Task Confluents_client_accepts_the_registry_with_the_file_of_its_CA()
    {
        await ConnectWithCAAsync(placeOfRoot: "ssl.keystore.certificate.chain");
        await ConnectWithCAAsync(placeOfRoot: "ssl.truststore.certificates");
    }

    [Fact]
    public async Task The_keystore_of_cluster_init_has_the_CA_for_that()
    {
        using ScratchDirectory files = new();
        await ToolRun.OutputAsync($"cluster init localhost --dir {files["cluster"]}");
        Assert.EndsWith(File.ReadAllText(files["cluster/ca.pem"]), File.ReadAllText(files["cluster/localhost/node.pem"]));
    }

    [Fact]
    public async Task A_page_of_another_site_cannot_use_the_registry_but_a_client_may_use_any_host_name()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        registry.Http.DefaultRequestHeaders.Host = "registry.invalid";
        await registry.ExpectAsync("[]", "GET /subjects");
        registry.Http.DefaultRequestHeaders.Add("User-Agent", "Mozilla/5.0");
        await registry.ExpectAsync("403 40301", "GET /subjects");
        registry.Http.DefaultRequestHeaders.Clear();
        registry.Http.DefaultRequestHeaders.Add("Origin", "http://site.invalid");
        await registry.ExpectAsync("403 40301", "POST /subjects/s/versions", Schema);
    }

    [Theory]
    [InlineData("schema.registry.login.required", "true", "none could")]
    [InlineData("schema.registry.listeners", "127.0.0.1:0", "expected http://HOST:PORT")]
    [InlineData("schema.compatibility.level", "sideways", "expected one of NONE")]
    public async Task A_property_that_cannot_be_obeyed_stops_the_start(string name, string value, string reason)
    {
        BrokerConfigException refusal = await Assert.ThrowsAsync<BrokerConfigException>(async () =>
        {
            await using TestBroker broker = TestBroker.Prepare(Properties((name, value)));
            await broker.RunAsync();
        });
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task ConnectWithCAAsync(string placeOfRoot)
    {
        using TestCertificates certificates = new();
        using X509Certificate2 own = certificates.Issue("CN=localhost");
        using ECDsa key = own.GetECDsaPrivateKey()!;
        Dictionary<string, string> properties = new()
        {
            ["schema.registry.listeners"] = "https://127.0.0.1:0",
            ["ssl.keystore.key"] = key.ExportPkcs8PrivateKeyPem(),
            ["ssl.keystore.certificate.chain"] = own.ExportCertificatePem(),
        };
        properties[placeOfRoot] = $"{properties.GetValueOrDefault(placeOfRoot)}\n{await File.ReadAllTextAsync(certificates.Authority)}";
        await using TestBroker broker = await TestBroker.StartAsync(properties);
        using Confluent.SchemaRegistry.CachedSchemaRegistryClient client = new(new Confluent.SchemaRegistry.SchemaRegistryConfig
        {
            Url = $"https://{broker.Server.SchemaRegistryEndpoint}",
            SslCaLocation = certificates.Authority,
        });
        Assert.Empty(await client.GetAllSubjectsAsync());
    }

    private static SocketsHttpHandler HandlerWith(params X509Certificate2[] shown) => new()
    {
        UseProxy = false,
        SslOptions = new SslClientAuthenticationOptions
        {
            ClientCertificates = new(shown),
            RemoteCertificateValidationCallback = static (_, server, _, _) => server?.Subject == "CN=localhost",
        },
    };
}
