using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>--command-config against listeners with TLS and authentication.</summary>
public sealed class SecuredToolTests : IAsyncLifetime, IDisposable
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private const string Scram = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private const string AsAda = $"sasl.mechanism=PLAIN \nsasl.jaas.config={Plain} \\\n  username='ada' \\\n  password=\"secret\";";

    private readonly TestCertificates _certificates = new();
    private readonly ScratchDirectory _files = new();
    private TestBroker _broker = null!;

    public async Task InitializeAsync() => _broker = await TestBroker.StartAsync(new Dictionary<string, string>
    {
        ["listeners"] = "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
        ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
        ["ssl.keystore.location"] = _certificates.IssueStore("CN=broker"),
        ["ssl.keystore.password"] = TestCertificates.Password,
        ["ssl.truststore.type"] = "PEM",
        ["ssl.truststore.location"] = _certificates.Authority,
        ["listener.name.ssl.ssl.client.auth"] = "required",
        ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-512",
        ["listener.name.sasl_ssl.plain.sasl.jaas.config"] = $"{Plain} user_ada=\"secret\";",
        ["listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config"] = $"{Scram};",
        ["delegation.token.secret.key"] = "for-tests",
    });

    public Task DisposeAsync() => _broker.DisposeAsync().AsTask();

    public void Dispose()
    {
        _certificates.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Of_two_keys_the_one_that_the_broker_trusts_is_shown(bool isTrustedFirst)
    {
        using TestCertificates root = new();
        using TestCertificates foreign = new(root);
        X509Certificate2[] keys = [foreign.Issue("CN=there"), _certificates.Issue("CN=here")];
        if (isTrustedFirst) Array.Reverse(keys);
        File.WriteAllBytes(_files["two.p12"], new X509Certificate2Collection(keys).Export(X509ContentType.Pkcs12, "secret")!);

        await ToolRun.OutputAsync($"topics --list {At("SSL", $"ssl.keystore.location={_files["two.p12"]}\nssl.keystore.password=secret")}");
    }

    [Fact]
    public async Task The_doctor_finds_the_open_listener_and_the_certificate_of_one_day()
    {
        CommandResult result = await ToolRun.ToEndAsync($"doctor {At("SASL_SSL", AsAda)}");

        Assert.Matches(@"WARNING openListener: .*\n  node 1: PLAINTEXT://127.0.0.1:0\n", result.Output);
        Assert.Matches("WARNING expiringCertificate: .*\n.*CN=broker expires", result.Output);
    }

    [Fact]
    public async Task Records_go_in_with_a_certificate_and_come_out_with_a_password()
    {
        string store = $"ssl.keystore.location={_certificates.IssueStore("CN=bob")}\nssl.keystore.password={TestCertificates.Password}";
        await ToolRun.OutputAsync($"console-producer --topic t --sync {At("SSL", store)}", "hello");
        await ToolRun.OutputAsync($"configs --alter --user eve --add-config SCRAM-SHA-512=[password=word] {At("SASL_SSL", AsAda)}");
        string read = $"console-consumer --topic t --from-beginning --max-messages 1 {ByScram("username=\"eve\" password=\"word\"")}";
        await UntilAsync(() => ToolRun.ToEndAsync(read), result => result.Output == "hello\n");
    }

    [Fact]
    public async Task A_token_authenticates_until_it_is_expired()
    {
        string tokens = $"delegation-tokens {At("SASL_SSL", AsAda)}";
        string made = await ToolRun.OutputAsync($"{tokens} --create --max-life-time-period -1 --renewer-principal User:bob");
        string[] cells = made.Split('\n')[^2].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["User:ada", "User:ada", "[User:bob]"], cells[2..5]);
        string list = $"topics --list {ByScram($"username=\"{cells[0]}\" password=\"{cells[1]}\" tokenauth=\"true\"")}";
        await UntilAsync(() => ToolRun.ToEndAsync(list), result => result.ExitCode == 0);
        Assert.EndsWith(made.Split('\n')[^2] + "\n", await ToolRun.OutputAsync($"{tokens} --describe"));
        Assert.Contains("Completed renew", await ToolRun.OutputAsync($"{tokens} --renew --renew-time-period -1 --hmac {cells[1]}"));
        await ToolRun.OutputAsync($"{tokens} --expire --expiry-time-period -1 --hmac {cells[1]}");
        await UntilAsync(() => ToolRun.ToEndAsync(list), result => result.Errors.Contains("SaslAuthenticationException"));
    }

    [Fact]
    public async Task The_cause_of_a_connection_failure_is_reported()
    {
        using TestCertificates strangers = new();
        Assert.Contains("SaslAuthenticationException", await FailureAsync(AsAda.Replace("secret", "wrong")));
        Assert.Contains("SSL handshake failed", await FailureAsync($"{AsAda}\nssl.truststore.location={strangers.Authority}"));
        Assert.Contains("Does security.protocol fit", await FailureAsync("security.protocol=SSL\nretry.backoff.ms=60000"));
        Assert.Contains("Does security.protocol fit", await FailureAsync("security.protocol=PLAINTEXT\nretry.backoff.ms=60000"));

        async Task<string> FailureAsync(string properties)
        {
            CommandResult result = await ToolRun.ToEndAsync($"topics --list {At("SASL_SSL", properties)}");
            Assert.Equal(1, result.ExitCode);
            return result.Errors;
        }
    }

    private string ByScram(string options) => At("SASL_SSL", $"sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={Scram} {options};");

    private string At(string listener, string properties)
    {
        string text = $"security.protocol={listener}\nssl.truststore.type=PEM\nssl.truststore.location={_certificates.Authority}\n";
        string file = _files.Write(Path.GetRandomFileName(), $"\uFEFF{text}{properties}".ReplaceLineEndings("\r\n"));
        return $"--bootstrap-server 127.0.0.1:{_broker.Server.Endpoints[listener].Port} --command-config {file}";
    }
}
