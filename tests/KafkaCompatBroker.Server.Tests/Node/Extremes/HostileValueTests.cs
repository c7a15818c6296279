using System.Net.Security;
using System.Security.Authentication;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>
/// Every value that validation accepts can be applied. Any other may have been stored by Apache Kafka or an earlier release: the node then
/// serves, keeps its records, names the value, and lets it be deleted. The properties come from their definitions.
/// </summary>
[Trait("Group", "Slow")]
public sealed class HostileValueTests
{
    private const string Kind = "unusableValue";

    // Longer than a host name may be.
    private static readonly string LongHost = new('a', 300);

    private static readonly Dictionary<string, string> Texts = new()
    {
        ["empty"] = "",
        ["word"] = "x",
        ["NaN"] = "NaN",
        ["infinite"] = "-1e999",
        ["zero"] = "0",
        ["negative"] = "-7",
        ["large"] = "9223372036854775807",
        ["NUL"] = "/a\0b",
        ["separators"] = ",:=;,",
        ["semicolons"] = string.Join(';', Enumerable.Range(101, 18).Select(static at => $"127.0.0.{at}:500")),
        ["long host"] = $"{LongHost}:5",
        ["long listener"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://{LongHost}:0",
        ["long duration"] = "by_duration:P99999999999999999999D",
        ["other digits"] = "by_duration:PT\u0663S",
        ["large replica"] = "99999999999:99999999999",
        ["comment"] = "client_id=(?x)a#",
        ["lookahead"] = "client_id=(?!a).*",
        ["longest"] = new('x', short.MaxValue),
    };

    private static readonly string[] OfBrokers =
    [
        .. ConfigDefinitions.Broker.Definitions.Concat(ConfigDefinitions.BrokerQuota.Definitions).Concat(BalanceDefinitions.All)
            .Concat(DeletionDefinitions.All).Select(static definition => definition.Name),
        .. AddedProperties.Sections.SelectMany(static section => section.Properties).Select(static property => property.Name),
        "listener.name.plaintext.max.connection.creation.rate", "listener.name.plaintext.ssl.client.auth", "acl.group.a", "policy.a.except",
    ];

    private static readonly (ConfigResource Resource, string[] Names)[] Resources =
    [
        (ConfigResource.AllBrokers, OfBrokers),

        // With eligible leader replicas, no controller stores a minimum for one broker, or deletes that of all.
        (ConfigResource.Broker(1), [.. OfBrokers.Except(["min.insync.replicas"])]),
        (ConfigResource.Topic("t"), NamesOf(ConfigDefinitions.Topic)),
        .. from name in (string[])["consumer", "share", "streams", "late"]
           select (new ConfigResource(ConfigResourceType.Group, name), NamesOf(ConfigDefinitions.Group)),
        (new(ConfigResourceType.ClientMetrics, "s"), NamesOf(ConfigDefinitions.ClientMetrics)),
    ];

    public static TheoryData<string> Labels => [.. Texts.Keys];

    [Theory]
    [MemberData(nameof(Labels))]
    public async Task What_is_accepted_is_applied(string label)
    {
        await using TestBroker node = await StartAsync(new());
        Workload workload = new(node);
        await workload.PrepareAsync([], default);
        using TestClient client = await node.ConnectAsync();
        foreach ((ConfigResource resource, string[] names) in Resources)
        {
            // Whole numbers may restrict the workload, and are the subject of ExtremeValueTests.
            foreach (string name in names.Where(name => !IsWholeNumber(resource, name, Texts[label])))
            {
                ErrorCode error = await AlterAsync(client, resource, [name], Texts[label]);
                Assert.True(error is ErrorCode.None or ErrorCode.InvalidConfig or ErrorCode.InvalidRequest, $"{name}: {error}");
            }
        }

        await ServeAsync(node, workload);

        Assert.Empty(await FindAsync(node, Kind, "failingWork"));
    }

    [Theory]
    [MemberData(nameof(Labels))]
    public async Task What_is_refused_but_stored_is_named_and_can_be_deleted(string label)
    {
        LineLog log = new();
        await using TestBroker node = await StartAsync(log);
        Workload workload = new(node);
        await workload.PrepareAsync([], default);
        await node.CreateTopicAsync("plain");
        await workload.ProduceAsync("plain", "key", "value");
        (ConfigResource Resource, string[] Names)[] stored =
        [
            .. Resources.Select(each => (each.Resource, each.Names.Where(name => !IsObeyed(each.Resource, name, Texts[label])).ToArray())),
        ];

        await StoreAsync(node, stored.SelectMany(each => each.Names.Select(name => new ConfigRecord
        {
            ResourceType = (sbyte)each.Resource.Type,
            ResourceName = each.Resource.Name,
            Name = name,
            Value = Texts[label],
        })));
        await ServeAsync(node, workload);

        Assert.Equal("key=value", await workload.FetchAsync("plain"));
        Assert.NotEmpty(await FindAsync(node, Kind));
        Assert.Empty(await FindAsync(node, "failingWork"));
        await log.FindAsync("cannot be applied");
        using TestClient client = await node.ConnectAsync();
        foreach ((ConfigResource resource, string[] names) in stored)
        {
            // One value can be deleted while others stay.
            string[] deleted = [.. names.Where(name => name != "min.insync.replicas" || resource.Type != ConfigResourceType.Broker)];
            Assert.Equal(ErrorCode.None, await AlterAsync(client, resource, [.. deleted.Take(1)], null));
            Assert.Equal(ErrorCode.None, await AlterAsync(client, resource, deleted, null));
        }

        Assert.Equal(ErrorCode.None, await AlterAsync(client, ConfigResource.AllBrokers, ["min.insync.replicas"], "1"));
        await UntilAsync(async () => await FindAsync(node, Kind) is []);
    }

    [Theory]
    [InlineData(double.NaN)]
    [InlineData(double.NegativeInfinity)]
    [InlineData(-1)]
    public async Task A_stored_quota_that_is_no_rate_is_named(double value)
    {
        await using TestBroker node = await StartAsync(new());
        Workload workload = new(node);
        await workload.PrepareAsync([], default);

        await StoreAsync(node, Setting.QuotaNames.Select(name => new ClientQuotaRecord
        {
            Entity = [name.Contains("connection") ? new() { EntityType = "ip", EntityName = LongHost }
                : new() { EntityType = "user", EntityName = double.IsNaN(value) ? null : "other" }],
            Key = name,
            Value = value,
        }));
        await ServeAsync(node, workload);

        string[] found = await FindAsync(node, Kind);
        Assert.All(Setting.QuotaNames, name => Assert.Contains(found, detail => detail.Contains(name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_list_cannot_grow_beyond_what_a_record_holds()
    {
        await using TestBroker node = await StartAsync(new());
        using TestClient client = await node.ConnectAsync();
        ConfigResource subscription = new(ConfigResourceType.ClientMetrics, "s");

        Assert.Equal(ErrorCode.None, await AlterAsync(client, subscription, ["metrics"], Texts["longest"]));
        Assert.Equal(ErrorCode.InvalidConfig, await AlterAsync(client, subscription, ["metrics"], "y", operation: 2));
    }

    [Theory]
    [InlineData("state.memory.bytes", ErrorCode.None)]
    [InlineData("log.dir.reserve.bytes", ErrorCode.InvalidRequest)]
    [InlineData("tier.read.memory.bytes", ErrorCode.InvalidRequest)]
    [InlineData("create.topics", ErrorCode.InvalidRequest)]
    [InlineData("rsm.config.chunk.size", ErrorCode.None)]
    [InlineData("of.a.plugin", ErrorCode.None)]
    public async Task An_added_property_that_is_read_only_at_the_start_is_refused(string name, ErrorCode expected)
    {
        await using TestBroker node = await StartAsync(new());
        using TestClient client = await node.ConnectAsync();

        Assert.Equal(expected, await AlterAsync(client, ConfigResource.AllBrokers, [name], "100000000"));
        Assert.Equal(expected, await AlterAsync(client, ConfigResource.Broker(1), [name], "100000000"));
    }

    [Theory]
    [InlineData("SSL://127.0.0.1:0", "has no certificate")]
    [InlineData("OTHER://192.0.2.1:0", "OTHER cannot be bound")]
    public async Task A_stored_listener_that_cannot_be_opened_is_named(string listener, string reason)
    {
        Dictionary<string, string> properties = Trial.Properties([]);
        properties["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OTHER:PLAINTEXT,SSL:SSL";
        await using TestBroker node = await TestBroker.StartAsync(properties);

        string listeners = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,{listener}";
        await StoreAsync(node, [new ConfigRecord { ResourceType = 4, ResourceName = "1", Name = "listeners", Value = listeners }]);

        await UntilAsync(async () => (await FindAsync(node, Kind)).Any(detail => detail.Contains(reason, StringComparison.Ordinal)));
    }

    // One at a time, because the first error would hide the others.
    [Theory]
    [InlineData("empty")]
    [InlineData("NUL")]
    [InlineData("negative")]
    [InlineData("large")]
    public async Task A_stored_security_value_opens_no_listener(string label)
    {
        using TestCertificates certificates = new();
        await using TestBroker node = await SecuredBroker.StartAsync(
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL"),
            ("ssl.keystore.location", certificates.IssueStore("CN=localhost")), ("ssl.keystore.password", TestCertificates.Password),
            ("ssl.keystore.type", "PKCS12"), ("ssl.truststore.location", certificates.Authority), ("ssl.truststore.type", "PEM"),
            ("listener.name.clients.ssl.client.auth", "required"));
        foreach (string name in NamesOf(ConfigDefinitions.Broker).Where(static name => name.Split('.')[0] is "ssl" or "sasl"
            && !name.Contains("oauthbearer") && !name.Contains("kerberos") && !name.Contains("login")))
        {
            ConfigRecord record = new() { ResourceType = 4, ResourceName = "1", Name = $"listener.name.clients.{name}" };
            await StoreAsync(node, [new ConfigRecord { ResourceType = 4, ResourceName = "1", Name = record.Name, Value = Texts[label] }]);

            Assert.True(await Record.ExceptionAsync(CallWithoutCertificateAsync) is IOException or AuthenticationException, name);
            string[] found = await FindAsync(node, Kind);
            if (name == "ssl.client.auth" || (name, label) is ("ssl.keystore.location", "negative")) Assert.NotEmpty(found);
            Assert.DoesNotContain(found, static detail => detail.Contains(TestCertificates.Password, StringComparison.Ordinal));
            record.Value = null;
            await StoreAsync(node, [record]);
        }

        Assert.Empty(await FindAsync(node, Kind, "failingWork"));

        async Task CallWithoutCertificateAsync()
        {
            using TestClient client = await TestClient.ConnectAsync(node.Server.Endpoints["CLIENTS"].Port, secure: static async stream =>
            {
                SslStream secured = new(stream, leaveInnerStreamOpen: false, static (_, certificate, _, _) => certificate is not null);
                await secured.AuthenticateAsClientAsync("localhost");
                return secured;
            });
            await client.CallAsync(new ApiVersionsRequest(), 0);
        }
    }

    [Theory]
    [InlineData("log.cleaner.dedupe.buffer.size", "-1")]
    [InlineData("log.cleaner.threads", "2147483647")]
    public async Task A_stored_conflict_is_named_and_blocks_no_other_change(string name, string value)
    {
        await using TestBroker node = await StartAsync(new());
        Workload workload = new(node);
        await workload.PrepareAsync([], default);

        await StoreAsync(node, [new ConfigRecord { ResourceType = 4, ResourceName = "", Name = name, Value = value }]);
        await ServeAsync(node, workload);

        Assert.Contains("per cleaner thread", (await FindAsync(node, Kind))[0]);
        using TestClient client = await node.ConnectAsync();
        Assert.Equal(ErrorCode.None, await AlterAsync(client, ConfigResource.AllBrokers, ["log.retention.ms"], "-1"));
    }

    private static string[] NamesOf(ConfigSchema schema) => [.. schema.Definitions.Select(static definition => definition.Name)];

    private static ConfigDefinition? DefinitionOf(ConfigResource resource, string name) => resource.Type switch
    {
        ConfigResourceType.Topic => ConfigDefinitions.Topic.Find(name),
        ConfigResourceType.Group => ConfigDefinitions.Group.Find(name),
        ConfigResourceType.ClientMetrics => ConfigDefinitions.ClientMetrics.Find(name),
        _ => ConfigDefinitions.Broker.Find(name.Replace("listener.name.plaintext.", "")) ?? ConfigDefinitions.BrokerQuota.Find(name),
    };

    private static bool IsWholeNumber(ConfigResource resource, string name, string text) =>
        DefinitionOf(resource, name) is { Type: ConfigType.Int or ConfigType.Long or ConfigType.Double } definition
        && long.TryParse(text, out _) && definition.Parse(text, out _) is null;

    // A node must not obey a retention of 0 for brokers, which Apache Kafka refuses.
    private static bool IsObeyed(ConfigResource resource, string name, string text) => IsWholeNumber(resource, name, text)
        && DefinitionOf(resource, name)!.UpdateMode != ConfigUpdateMode.ReadOnly && (name, text) != ("log.retention.ms", "0");

    // Retention and the cleaner run all the time.
    private static Task<TestBroker> StartAsync(LineLog log) => TestBroker.StartAsync(
        new Dictionary<string, string>(Trial.Properties([]))
        {
            ["log.retention.check.interval.ms"] = "20",
            ["log.cleaner.backoff.ms"] = "20",
        },
        log);

    private static Task<bool> StoreAsync(TestBroker node, IEnumerable<IMessage> records) =>
        node.Server.Shell!.ExecuteAsync((_, _) => new Decision<bool>([.. records], true), default);

    private static async Task ServeAsync(TestBroker node, Workload workload)
    {
        await workload.RunAsync(default);
        await workload.UseTextsAsync();
        await node.RestartAsync();
        await workload.CheckKeptAsync();
    }

    private static async Task<string[]> FindAsync(TestBroker node, params string[] kinds)
    {
        using TestClient client = await node.ConnectAsync();
        DescribeFindingsResponse response = await client.CallAsync(new DescribeFindingsRequest(), 0);
        return [.. response.Findings.Where(finding => kinds.Contains(finding.Kind)).SelectMany(static finding => finding.Details)];
    }

    private static async Task<ErrorCode> AlterAsync(
        TestClient client, ConfigResource resource, string[] names, string? value, sbyte operation = 0)
    {
        IncrementalAlterConfigsRequest.AlterConfigsResource change = new()
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Configs = [.. names.Select(name => new IncrementalAlterConfigsRequest.AlterableConfig
            {
                Name = name,
                Value = value,
                ConfigOperation = value is null ? (sbyte)1 : operation,
            })],
        };
        return (await client.CallAsync(new IncrementalAlterConfigsRequest { Resources = [change] }, 1)).Responses[0].ErrorCode;
    }
}
