using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>Variables and files that were written for Bitnami's image, through the start script of ours.</summary>
public sealed class BitnamiTests : IDisposable
{
    private const string Config = "bitnami/kafka/config";
    private readonly UnpackedImage _image = new();

    [BrokerExecutableFact]
    public async Task Clients_need_a_certificate_unless_a_variable_says_otherwise()
    {
        await MakeCertificatesAsync();
        string[] node = [.. _image.Bitnami("SSL"), "KAFKA_TLS_TYPE=PEM"];
        string[] anonymous =
        [
            "security.protocol=SSL", "ssl.truststore.type=PEM",
            $"ssl.truststore.location={_image[$"{Config}/certs/kafka.truststore.pem"]}",
        ];
        string[] known = [.. anonymous, "ssl.keystore.type=PEM", $"ssl.keystore.location={_image[$"{Config}/certs/client.pem"]}"];
        await using (await _image.StartAsync(node))
        {
            Assert.True(await IsServedAsync(known));
            Assert.False(await IsServedAsync([.. anonymous, "default.api.timeout.ms=3000", "request.timeout.ms=3000"]));
        }

        await using (await _image.StartAsync([.. node, "KAFKA_TLS_SSL_CLIENT_AUTH=none"])) Assert.True(await IsServedAsync(anonymous));

        File.Delete(_image[$"{Config}/certs/kafka.truststore.pem"]);
        Assert.Contains("needs a truststore", await _image.RefusedAsync(node), StringComparison.Ordinal);
    }

    [BrokerExecutableFact]
    public async Task Users_authenticate_with_every_mechanism_and_the_default_password_is_never_used()
    {
        string[] node = [.. _image.Bitnami("SASL_PLAINTEXT"), "KAFKA_CFG_CONNECTION_FAILED_AUTHENTICATION_DELAY_MS=0"];
        Assert.Contains("no default", await _image.RefusedAsync(node), StringComparison.Ordinal);
        Assert.Contains("no default", await _image.RefusedAsync([.. node, "KAFKA_CLIENT_USERS=ann"]), StringComparison.Ordinal);

        await using BrokerProcess broker = await _image.StartAsync(
        [
            .. node, "KAFKA_CLIENT_USERS=ann,bob", $"KAFKA_CLIENT_PASSWORDS_FILE={_image.Write("passwords", "first,s=c]nd\n")}",
            "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
            "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN", "KAFKA_CONTROLLER_PASSWORD=of \"controllers\"",
            "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512", "KAFKA_INTER_BROKER_USER=peer",
            "KAFKA_INTER_BROKER_PASSWORD=a,b",
        ]);
        foreach (string mechanism in (string[])["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"])
        {
            Assert.True(await IsServedAsync(User(mechanism, "bob", "s=c]nd")));
            Assert.False(await IsServedAsync(User(mechanism, "user", "bitnami")));
        }

        (await _image.TopicsAsync(_image.Port, User("SCRAM-SHA-512", "peer", "a,b"), "--list")).Succeeded();
        Assert.DoesNotContain(broker.Output, line => line.Contains("Unknown property", StringComparison.Ordinal));
    }

    [BrokerExecutableFact]
    public async Task A_mounted_key_store_and_JAAS_file_are_found_by_their_names()
    {
        await MakeCertificatesAsync();
        _image.Write(
            $"{Config}/kafka_jaas.conf", "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a=b; };");
        await using BrokerProcess broker = await _image.StartAsync(
            [.. _image.Bitnami("SASL_SSL"), "KAFKA_CERTIFICATE_PASSWORD=changeit", "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN"]);

        Assert.True(await IsServedAsync(
        [
            .. User("PLAIN", "a", "b"), "security.protocol=SASL_SSL", "ssl.truststore.type=PEM",
            $"ssl.truststore.location={_image[$"{Config}/certs/kafka.truststore.pem"]}",
        ]));
    }

    [BrokerExecutableFact]
    public async Task The_users_of_the_variables_apply_only_if_the_named_JAAS_file_is_missing()
    {
        string[] node =
        [
            .. _image.Bitnami("SASL_PLAINTEXT"), "KAFKA_CFG_CONNECTION_FAILED_AUTHENTICATION_DELAY_MS=0", "KAFKA_CLIENT_PASSWORDS=secret",
            $"KAFKA_OPTS=-Djava.security.auth.login.config=file:{_image["jaas.conf"]}", "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN",
        ];
        Assert.Contains("jaas.conf", await _image.RefusedAsync([.. node, "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN,GSSAPI"]));
        await using (await _image.StartAsync(node)) Assert.True(await IsServedAsync(User("PLAIN", "user", "secret")));

        _image.Write("jaas.conf", "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a=b; };");
        await using (await _image.StartAsync(node)) Assert.False(await IsServedAsync(User("PLAIN", "user", "secret")));
    }

    [BrokerExecutableFact]
    public async Task A_variable_reaches_a_listener_whose_name_has_an_underscore()
    {
        await using BrokerProcess broker = await _image.StartAsync(
        [
            .. _image.Bitnami("SASL_PLAINTEXT"), "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN",
            "KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG="
            + "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"secret\";",
        ]);

        Assert.True(await IsServedAsync(User("PLAIN", "ann", "secret")));
    }

    [BrokerExecutableFact]
    public async Task A_mounted_file_with_an_authorizer_applies_and_variables_do_not_weaken_it()
    {
        _image.Write($"{Config}/server.properties", $"""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@localhost:{_image.ControllerPort}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://localhost:{_image.Port},CONTROLLER://localhost:{_image.ControllerPort}
            log.dirs={_image["bitnami/kafka/data"]}
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            """);
        await using BrokerProcess broker = await _image.StartAsync("KAFKA_CFG_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true");

        CommandResult created = await _image.TopicsAsync(_image.Port, [], "--create", "--topic", "t");

        Assert.Contains("Authorization failed", created.Output + created.Errors, StringComparison.Ordinal);
        Assert.Contains(broker.Output, line => line.Contains("ignored: KAFKA_CFG_ALLOW_EVERYONE", StringComparison.Ordinal));
    }

    [BrokerExecutableFact]
    public async Task Scripts_run_before_the_first_start_only_and_commands_in_variables_are_refused()
    {
        Directory.CreateDirectory(_image["bitnami/kafka/data"]);
        _image.Write("docker-entrypoint-initdb.d/first.sh", $"echo ran >> {_image["trace"]}\n");
        string[] node = [.. _image.Bitnami("PLAINTEXT"), "KAFKA_NODE_ID_COMMAND=hostname"];

        Assert.StartsWith("KAFKA_NODE_ID_COMMAND", await _image.RefusedAsync(node), StringComparison.Ordinal);
        await _image.RefusedAsync(node);

        Assert.Equal("ran\n", File.ReadAllText(_image["trace"]));
    }

    public void Dispose() => _image.Dispose();

    private static string[] User(string mechanism, string name, string password) =>
    [
        "security.protocol=SASL_PLAINTEXT", $"sasl.mechanism={mechanism}",
        $"sasl.jaas.config=org.apache.kafka.common.security.{(mechanism == "PLAIN" ? "plain.Plain" : "scram.Scram")}LoginModule "
        + $"required username=\"{name}\" password=\"{password}\";",
    ];

    private async Task<bool> IsServedAsync(string[] client) =>
        (await _image.TopicsAsync(_image.SecuredPort, client, "--list")).ExitCode == 0;

    private async Task MakeCertificatesAsync() => (await CommandResult.RunAsync(
        "sh",
        [
            "-ec",
            """
            new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 "$@"; }
            new -subj /CN=authority -keyout ca.key -out kafka.truststore.pem
            issue() { new -CA kafka.truststore.pem -CAkey ca.key -addext basicConstraints=CA:FALSE "$@"; }
            issue -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout kafka.keystore.key -out kafka.keystore.pem
            issue -subj /CN=client -keyout client.key -out client.crt
            openssl pkcs12 -export -in kafka.keystore.pem -inkey kafka.keystore.key -passout pass:changeit -out kafka.keystore.jks
            cat client.key client.crt > client.pem
            """,
        ],
        workingDirectory: Directory.CreateDirectory(_image[$"{Config}/certs"]).FullName)).Succeeded();
}
