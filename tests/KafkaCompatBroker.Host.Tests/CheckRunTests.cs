using System.Collections;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Host.Tests;

public sealed class CheckRunTests
{
    [Fact]
    public void One_run_names_everything_in_a_file_of_Strimzi_that_is_refused_or_ignored()
    {
        (bool canStart, string[] lines) = Check(
            "config.providers=strimzienv,strimzisecrets",
            "config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
            "config.providers.strimzisecrets.class=io.strimzi.kafka.KubernetesSecretConfigProvider",
            "principal.builder.class=io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder",
            "client.quota.callback.class=io.strimzi.kafka.quotas.StaticQuotaCallback",
            "remote.log.storage.system.enable=true", "remote.log.storage.manager.class.name=com.example.HdfsStore",
            "metric.reporters=com.linkedin.CruiseControlMetricsReporter,org.apache.kafka.common.metrics.JmxReporter",
            "num.partitions=many", "log.format=xml", "num.io.threads=8", "retention.hours=1", "listener.name.gone.ssl.client.auth=required",
            "listeners=PLAINTEXT://localhost:9092,SSL://localhost:9094,CONTROLLER://localhost:9093",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT", "ssl.keystore.location=/no/store",
            "create.topics=t:x", "replica.selector.class=com.example.Selector");

        Assert.False(canStart);
        string[] refused =
        [
            "KubernetesSecretConfigProvider", "OAuthKafkaPrincipalBuilder", "StaticQuotaCallback", "com.example.HdfsStore",
            "num.partitions", "log.format=xml", "/no/store", "'t:x'",
        ];
        string[] ignored =
        [
            "CruiseControlMetricsReporter", "'num.io.threads' has no effect",
            "Unknown property 'retention.hours'", "listener.name.gone", "com.example.Selector",
        ];
        Assert.All(refused, text => Assert.DoesNotContain("Warning", Assert.Single(lines, line => line.Contains(text))));
        Assert.All(ignored, text => Assert.StartsWith("Warning", Assert.Single(lines, line => line.Contains(text))));
        Assert.Equal(refused.Length + ignored.Length, lines.Length);
    }

    [Theory]
    [InlineData("num.partition", "num.partitions")]
    [InlineData("retention.ms", "log.retention.ms")]
    [InlineData("schema.registery.listener", "schema.registry.listeners")]
    [InlineData("create.topic", "create.topics")]
    public void A_mistyped_property_gets_a_suggestion(string typed, string meant) =>
        Assert.Equal($"Warning: Unknown property '{typed}' is ignored; did you mean '{meant}'?", Check($"{typed}=1").Lines[0]);

    [Theory]
    [InlineData("log.scrub.enable=x")]
    [InlineData("console.schema.registry.url=x")]
    [InlineData("offsets.topic.compression.codec=9")]
    [InlineData("group.coordinator.rebalance.protocols=consumer")]
    [InlineData("connection.failed.authentication.delay.ms=700000")]
    [InlineData("broker.session.timeout.ms=0")]
    public void The_check_continues_without_the_property_at_fault(string property)
    {
        string[] lines = Check(property, "schema.registry.listeners=http://localhost:9092").Lines;

        Assert.StartsWith(property.Split('=')[0], lines[0]);
        Assert.StartsWith("schema.registry.listeners has the port 9092", lines[1]);
    }

    [Fact]
    public void Json_has_the_errors_and_the_warnings()
    {
        using StringWriter output = new();
        HostOptions options = HostOptions.Parse(["check", "--json", "--override", "num.partitions=\"x", "--override", "no.such.thing=1"]);

        Assert.False(CheckRun.Run(options, new Hashtable(), output));

        JsonNode result = JsonNode.Parse(output.ToString())!;
        Assert.False((bool)result["canStart"]!);
        Assert.Contains("\"x", (string)Assert.Single(result["errors"]!.AsArray())!);
        Assert.Equal("Unknown property 'no.such.thing' is ignored", (string)Assert.Single(result["warnings"]!.AsArray())!);
    }

    [Fact]
    public void The_TLS_properties_of_the_registry_are_not_called_ignored() =>
        Assert.DoesNotContain(Check("listener.name.schemaregistry.ssl.client.auth=requested").Lines, line => line.Contains("is ignored"));

    [Theory]
    [InlineData("console.oidc.client.secret is a variable", "console.oidc.client.id=a", "console.oidc.client.secret=${env:SECRET}")]
    [InlineData("Warning: delegation.token.secret.key is a variable", "delegation.token.secret.key=${env:KEY}")]
    [InlineData("Warning: super.users names Group:admins", "super.users=User:node; Group:admins")]
    public void A_secret_without_a_value_and_a_group_without_members_are_named(string text, params string[] properties) =>
        Assert.Contains(Check(["console.url=https://kafka.example.com/", .. properties]).Lines, line => line.Contains(text));

    [Fact]
    public void Properties_of_Confluent_Server_are_one_warning_and_do_not_stop_the_start()
    {
        (bool canStart, string[] lines) = Check("confluent.license=x", "confluent.support.metrics.enable=false");

        Assert.True(canStart);
        Assert.Equal(2, lines.Length);
        Assert.StartsWith("Warning: confluent.license, confluent.support.metrics.enable: ignored", lines[0]);
    }

    [Theory]
    [InlineData("metrics.login.required=true", "nobody could authenticate")]
    [InlineData("http.ssl.enable=true", "has no certificate")]
    [InlineData("audit.events=everything", "audit.events")]
    [InlineData("policy.a.refuse=create", "policy.a.refuse")]
    public void What_would_stop_the_start_is_reported(string property, string finding)
    {
        (bool canStart, string[] lines) = Check(property);

        Assert.False(canStart);
        Assert.Contains(finding, Assert.Single(lines));
    }

    [Fact]
    public void A_controller_that_could_not_format_itself_is_refused() =>
        Assert.Contains("KAFKA_INITIAL_CONTROLLERS", Check("controller.quorum.bootstrap.servers=localhost:9093,localhost:9193").Lines[0]);

    [Theory]
    [InlineData("\n")]
    [InlineData("\\n\n")]
    [InlineData("\n    ")]
    public void No_line_of_a_key_that_was_pasted_without_backslashes_is_shown(string lineEnd)
    {
        using var key = RSA.Create(2048);
        string[] pem = key.ExportPkcs8PrivateKeyPem().Split('\n');

        string shown = string.Concat(Check($"ssl.keystore.key={string.Join(lineEnd, pem)}").Lines);

        Assert.Contains("backslash", shown);
        Assert.DoesNotContain("Unknown property", shown);
        Assert.All(pem[1..^2], line => Assert.DoesNotContain(line, shown));
    }

    [Fact]
    public void A_key_in_a_variable_is_one_value()
    {
        using var key = RSA.Create(2048);
        string pem = key.ExportPkcs8PrivateKeyPem();

        Assert.Equal(
            pem, NodePropertiesTests.Load(null, [], new Hashtable { ["KAFKA_SSL_KEYSTORE_KEY"] = pem + "\n" })["ssl.keystore.key"]);
    }

    private static (bool CanStart, string[] Lines) Check(params string[] lines)
    {
        using var scratch = new ScratchDirectory();
        string[] node =
        [
            "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER", $"log.dirs={scratch["data"]}",
            "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093", .. lines,
        ];
        using StringWriter output = new();
        HostOptions options = HostOptions.Parse(["check", scratch.Write("server.properties", string.Join('\n', node)), "--auto-format"]);
        return (CheckRun.Run(options, new Hashtable(), output), output.ToString().TrimEnd().Split('\n'));
    }
}
