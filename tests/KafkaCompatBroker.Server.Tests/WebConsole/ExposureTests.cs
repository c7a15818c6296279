using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Node;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole.Access;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>What other machines can read over HTTP without authentication, and the warnings that the operator gets about it.</summary>
public sealed class ExposureTests
{
    [Theory]
    [InlineData("console.mode", "auto", 403)]
    [InlineData("console.mode", "read", 403)]
    [InlineData("console.mode", "full", 200)]
    [InlineData("console.listener.name", "PLAINTEXT", 200)]
    public async Task Messages_of_a_broker_on_loopback_stay_on_its_machine(string property, string value, int status)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties((property, value)));
        await broker.CreateTopicAsync("orders");
        await broker.AppendAsync("orders", Batches.Of("a"));
        using Browser local = new(broker), remote = new(broker);
        remote.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        Assert.Equal(["a"], await local.ReadAsync("orders"));
        Assert.Equal(["orders"], await remote.ListAsync("topics", "name"));
        foreach (string call in (string[])["records", "record", "recor%64s"])
        {
            Assert.Equal(status, await remote.StatusAsync(call, new { topic = "orders", partition = 0, offset = 0 }));
        }
    }

    [Theory]
    [InlineData("0.0.0.0", "0.0.0.0", false, "", "messages")]
    [InlineData("0.0.0.0", "127.0.0.1", false, "", "")]
    [InlineData("0.0.0.0", "0.0.0.0", false, "console.mode=off", "")]
    [InlineData("127.0.0.1", "0.0.0.0", false, "", "")]
    [InlineData("127.0.0.1", "192.0.2.1", false, "console.mode=full", "messages")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "", "names")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "console.listener.name=PLAINTEXT", "messages names")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "metrics.login.required=false", "")]
    public void The_start_warns_of_what_others_can_read(string kafka, string http, bool hasAuthorizer, string property, string expected)
    {
        Dictionary<string, string> properties = new()
        {
            ["process.roles"] = "broker",
            ["node.id"] = "1",
            ["listeners"] = $"PLAINTEXT://{kafka}:9092",
            ["advertised.listeners"] = "PLAINTEXT://localhost:9092",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "2@localhost:9093",
        };
        if (property.Split('=') is [var name, var value]) properties[name] = value;
        using LineLog log = new();
        HttpExposure.Warn(new UnboundNode(BrokerConfig.From(properties), hasAuthorizer, log), [new(IPAddress.Parse(http), 9404)]);
        Assert.All(log.Lines, line => Assert.StartsWith($"Warning Anybody who reaches {http}:9404 ", line, StringComparison.Ordinal));
        IEnumerable<string> subjects = log.Lines.Select(static line => line.Contains("read messages") ? "messages" : "names");
        Assert.Equal(expected, string.Join(' ', subjects));
    }

    [Theory]
    [InlineData("192.0.2.1", true, 1)]
    [InlineData("192.0.2.1", false, 0)]
    [InlineData("127.0.0.1", true, 0)]
    public void The_start_warns_of_an_open_registry_beyond_loopback(string address, bool isOpen, int warnings)
    {
        using LineLog log = new();
        HttpExposure.WarnOfRegistry(new UnboundNode(null!, false, log), new(IPAddress.Parse(address), 8081), isOpen, false);
        Assert.Equal(warnings, log.Lines.Count(static line => line.Contains("Schema Registry without authentication")));
    }

    [Theory]
    [InlineData("127.0.0.1", "192.0.2.1", 2)]
    [InlineData("127.0.0.1", "127.0.0.1", 0)]
    [InlineData("0.0.0.0", "192.0.2.1", 0)]
    public void The_start_warns_if_the_users_of_a_listener_on_loopback_can_log_in_from_elsewhere(string kafka, string http, int warnings)
    {
        BrokerConfig config = BrokerConfig.From(new Dictionary<string, string>
        {
            ["process.roles"] = "broker",
            ["node.id"] = "1",
            ["listeners"] = $"PLAINTEXT://{kafka}:9092",
            ["advertised.listeners"] = "PLAINTEXT://localhost:9092",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "2@localhost:9093",
            ["metrics.login.required"] = "true",
            ["sasl.enabled.mechanisms"] = "PLAIN",
            ["listener.name.plaintext.plain.sasl.jaas.config"] = SecuredBroker.Users,
        });
        ListenerProperties properties = new("PLAINTEXT", config.Resolver, static () => MetadataImage.Empty.DynamicConfigsOf(1));
        using LineLog log = new();
        UnboundNode node =
            new(config, false, log) { Sasl = new(properties, static () => MetadataImage.Empty, TimeProvider.System, Assert.Fail) };
        HttpExposure.Warn(node, [new(IPAddress.Parse(http), 9404)]);
        HttpExposure.WarnOfRegistry(node, new(IPAddress.Parse(http), 8081), isOpen: false, takesCertificates: false);
        Assert.Equal(warnings, log.Lines.Count(static line => line.Contains("Listener PLAINTEXT is on loopback")));
    }

    /// <summary>A node with one listener that opens no socket, so the test need not listen beyond loopback.</summary>
    private sealed record UnboundNode(BrokerConfig Config, bool HasAuthorizer, ILogger Logger) : IConsoleNode
    {
        public AclAuthorizer? Authorizer => HasAuthorizer ? new(new HashSet<string>(), false) : null;

        public IReadOnlyDictionary<string, IPEndPoint> Endpoints => Config.Listeners.ToDictionary(
            static listener => listener.Name, static listener => new IPEndPoint(IPAddress.Parse(listener.Host), listener.Port));

        public IEnumerable<ListenerIdentity> Listeners => [new("PLAINTEXT", ApiListeners.Broker, "PLAINTEXT") { Sasl = Sasl }];

        public SaslListener? Sasl { get; init; }

        public ListenerIdentity? Https => null;

        public GroupLists Groups => GroupLists.None;

        public string ClusterId => "";

        public HttpAuthenticator Authenticator => throw new NotSupportedException();

        public void AuditAuthentication(HttpService service, IPAddress host, Principal? user, string? failure) =>
            throw new NotSupportedException();

        public void Audit(HttpService service, HttpRequest request, Principal user, AuditedAction action, AuditOutcome outcome) =>
            throw new NotSupportedException();

        public MetadataImage Image => MetadataImage.Empty;

        public bool HasActiveController => false;

        public int? ForeignController => null;

        public bool IsRunning => false;

        public IEnumerable<ConnectedClient> Clients => [];

        public IEnumerable<DamagedRecords> FindDamage() => [];

        public Task<long?> FindRemoteBytesAsync(TopicIdPartition partition) => Task.FromResult<long?>(null);

        public SchemaWork SchemaWork => throw new NotSupportedException();

        public RecentWarnings Warnings => throw new NotSupportedException();

        public TimeProvider Time => TimeProvider.System;

        public PeerListener ListenerFor(Principal user, IPAddress host) => throw new NotSupportedException();

        public Task<List<PushedMetric>> ReadPushedMetricsAsync(string prefix) => throw new NotSupportedException();
    }
}
