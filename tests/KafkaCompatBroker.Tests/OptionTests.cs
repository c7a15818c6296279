using System.Collections.Concurrent;
using Confluent.Kafka;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tests;

public sealed class OptionTests
{
    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task Users_authenticate_with_each_mechanism_and_acls_apply_to_them(int nodes, bool hasTls)
    {
        KafkaBrokerOptions options = Clients.WithTopic();
        (options.Tls, options.Users["alice"], options.Users["b ob"]) = (hasTls, "a\"b\\c; ${x:y} {directory} é", "other");
        options.Acls.Add(new() { Principal = "User:alice", Operation = KafkaAclOperation.Write, Topic = "t" });
        options.Acls.Add(new() { Principal = "User:*", Operation = KafkaAclOperation.Read, Topic = "t", Group = "g", Prefixed = true });
        await using KafkaCluster cluster = await KafkaCluster.StartAsync(nodes, options);
        Assert.Equal(hasTls ? "sasl_ssl" : "sasl_plaintext", cluster.GetClientProperties()["security.protocol"]);

        foreach (SaslMechanism mechanism in (SaslMechanism[])[SaslMechanism.Plain, SaslMechanism.ScramSha256, SaslMechanism.ScramSha512])
        {
            using var alice = cluster.Producer(config => config.SaslMechanism = mechanism, "alice");
            await alice.ProduceAsync("t", new() { Value = "a" });
        }

        using var bob = cluster.Producer(user: "b ob");
        var denial = await Assert.ThrowsAnyAsync<KafkaException>(() => bob.ProduceAsync("t", new() { Value = "b" }));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, denial.Error.Code);
        using var consumer = cluster.Consumer(static config => config.GroupId = "group", "b ob");
        Assert.Equal("a", consumer.Consume(Clients.Timeout).Message.Value);
        Assert.Equal("aaa", await cluster.ValuesAsync());
    }

    [Fact]
    public async Task The_certificate_and_the_addresses_of_console_and_registry_outlast_a_restart()
    {
        await using KafkaBroker broker =
            await KafkaBroker.StartAsync(new() { Tls = true, EnableConsole = true, EnableSchemaRegistry = true });
        (string console, string registry, var client) = (broker.ConsoleUrl, broker.SchemaRegistryUrl, broker.GetClientProperties());
        await broker.RestartAsync();

        using var producer = new ProducerBuilder<Null, string>(client).Build();
        await producer.ProduceAsync("t", new() { Value = "a" });
        using HttpClient http = new() { DefaultRequestHeaders = { { "Accept", "text/html, */*" } } };
        Assert.Contains("<html", await http.GetStringAsync(console), StringComparison.OrdinalIgnoreCase);
        using StringContent schema = new("""{"schema": "\"string\""}""", null, "application/json");
        using HttpResponseMessage response = await http.PostAsync($"{registry}/subjects/t-value/versions", schema);
        Assert.Contains("\"id\":1", await response.Content.ReadAsStringAsync());
        Assert.Equal("ssl", client["security.protocol"]);
    }

    [Theory]
    [InlineData("SASL_PLAINTEXT://127.0.0.1:0")]
    [InlineData("PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0")]
    public async Task A_sasl_listener_needs_no_protocol_map(string listeners)
    {
        KafkaBrokerOptions options = new() { Listeners = listeners, Properties = { ["sasl.enabled.mechanisms"] = "PLAIN" } };
        options.Properties["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = "a.PlainLoginModule required user_alice=secret;";
        await using KafkaBroker broker = await KafkaBroker.StartAsync(options);

        using var producer = broker.Producer(config =>
        {
            (config.BootstrapServers, config.SecurityProtocol) = (broker.AddressOf("SASL_PLAINTEXT"), SecurityProtocol.SaslPlaintext);
            (config.SaslMechanism, config.SaslUsername, config.SaslPassword) = (SaslMechanism.Plain, "alice", "secret");
        });
        await producer.ProduceAsync("t", new() { Value = "a" });
        Assert.Equal("a", await broker.ValuesAsync());
    }

    [Fact]
    public async Task An_option_that_could_not_take_effect_is_refused()
    {
        const string Plaintext = "PLAINTEXT://localhost:0";
        Assert.Contains("Users needs", await RefusalAsync(new() { Listeners = Plaintext, Users = { ["a"] = "b" } }));
        Assert.Contains("Tls needs", await RefusalAsync(new() { Listeners = Plaintext, Tls = true }));
        KafkaAcl acl = new() { Principal = "User:a", Operation = KafkaAclOperation.All };
        Assert.Contains("needs a Topic", await RefusalAsync(new() { Acls = { acl } }));
        KafkaTopic topic = new() { Name = "t", Properties = { ["retension.ms"] = "1" } };
        Assert.Contains("did you mean 'retention.ms'?", await RefusalAsync(new() { Topics = { topic } }));
    }

    [Theory]
    [InlineData("log.retenshun.ms", "log.retention.ms")]
    [InlineData("retention.ms", "log.retention.ms")]
    [InlineData("console.mdoe", "console.mode")]
    [InlineData("listener.name.a.ssl.client.aut", "listener.name.a.ssl.client.auth")]
    public async Task A_mistyped_property_is_reported_with_the_nearest_name(string typed, string nearest)
    {
        Warnings warnings = new();
        using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddProvider(warnings));
        KafkaBrokerOptions options = new() { Properties = { [typed] = "1" }, LoggerFactory = loggers };
        await using KafkaBroker broker = await KafkaBroker.StartAsync(options);
        options.RejectUnknownProperties = true;

        string expected = $"Unknown property '{typed}'; did you mean '{nearest}'?";
        Assert.Contains($"{expected} It is ignored.", warnings.Lines);
        Assert.Equal(expected, await RefusalAsync(options));
    }

    private static async Task<string> RefusalAsync(KafkaBrokerOptions options) =>
        (await Assert.ThrowsAsync<KafkaBrokerException>(() => KafkaBroker.StartAsync(options))).Message;

    private sealed class Warnings : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
