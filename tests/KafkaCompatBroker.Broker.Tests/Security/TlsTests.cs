using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class TlsTests
{
    [Fact]
    public async Task A_client_is_who_its_certificate_says()
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await StartAsync(certificates, certificates.IssueStore("CN=broker"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Topic, "orders");

        Assert.Equal(ErrorCode.None, await DescribeAsync(broker, certificates.Issue("CN=Ann,O=Example")));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await DescribeAsync(broker, certificates.Issue("CN=Bob,O=Example")));
    }

    [Fact]
    public async Task Strangers_and_plain_bytes_are_sent_away()
    {
        using TestCertificates certificates = new();
        using TestCertificates others = new();
        await using TestBroker broker = await StartAsync(certificates, certificates.IssueStore("CN=broker"));
        foreach (X509Certificate2? certificate in (X509Certificate2?[])
            [null, others.Issue("CN=Ann,O=Example"), certificates.Issue("CN=Ann,O=Example", isExpired: true)])
        {
            await Assert.ThrowsAnyAsync<IOException>(() => DescribeAsync(broker, certificate));
        }

        using TestClient plain = await broker.ConnectAsync("TLS");
        await plain.SendAsync(new ApiVersionsRequest(), 0);
        Assert.True(await plain.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task A_new_store_counts_for_the_next_connection()
    {
        using TestCertificates certificates = new();
        string store = certificates.IssueStore("CN=broker");
        await using TestBroker broker = await StartAsync(certificates, store);
        X509Certificate2 ann = certificates.Issue("CN=Ann,O=Example");
        string before = await SerialAsync(broker, ann);
        certificates.WriteStore(store, "CN=somebody else");
        File.SetLastWriteTimeUtc(store, DateTime.UtcNow.AddSeconds(5));
        Assert.Equal(before, await SerialAsync(broker, ann));
        certificates.WriteStore(store, "CN=broker");
        File.SetLastWriteTimeUtc(store, DateTime.UtcNow.AddSeconds(10));
        Assert.NotEqual(before, await SerialAsync(broker, ann));
    }

    /// <summary>
    /// Registration, heartbeats, metadata, replication and forwarding: a topic with two replicas takes records with acks=all.
    /// </summary>
    [Theory]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-256")]
    public async Task Nodes_reach_each_other_by_tls_and_a_log_in(string mechanism)
    {
        using TestCertificates certificates = new();
        string module = mechanism == "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        string logIn = $"org.apache.kafka.common.security.{module} required username=\"node\" password=\"secret\" user_node=\"secret\";";
        Dictionary<string, string> properties = new()
        {
            ["controller.listener.names"] = "CONTROLLER",
            ["listener.security.protocol.map"] = "CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT,NODES:SASL_SSL",
            ["inter.broker.listener.name"] = "NODES",
            ["sasl.enabled.mechanisms"] = mechanism,
            ["sasl.mechanism.inter.broker.protocol"] = mechanism,
            ["sasl.mechanism.controller.protocol"] = "PLAIN",
            ["listener.name.controller.sasl.enabled.mechanisms"] = "PLAIN",
            ["listener.name.controller.plain.sasl.jaas.config"] = logIn,
            [$"listener.name.nodes.{mechanism.ToLowerInvariant()}.sasl.jaas.config"] = logIn,
            ["connections.max.reauth.ms"] = "2000",
            ["ssl.keystore.location"] = certificates.IssueStore("CN=node"),
            ["ssl.keystore.password"] = TestCertificates.Password,
            ["ssl.truststore.location"] = certificates.Authority,
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:node;User:ANONYMOUS",
            ["offsets.topic.replication.factor"] = "2",
        };
        await using TestCluster cluster = await TestCluster.StartAsync(2, properties, "PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0");
        if (ScramHash.Of(mechanism) is { } hash) await cluster.Brokers[0].AddUserAsync(hash, "node", "secret");
        using TestClient client = await cluster.Brokers[0].ConnectAsync();
        CreateTopicsResponse created = await client.CallAsync<CreateTopicsRequest, CreateTopicsResponse>(new CreateTopicsRequest
        {
            Topics =
            [
                new CreateTopicsRequest.CreatableTopic
                {
                    Name = "t",
                    NumPartitions = 1,
                    ReplicationFactor = 2,
                    Configs = [new CreateTopicsRequest.CreatableTopicConfig { Name = "min.insync.replicas", Value = "2" }],
                },
            ],
        }, 7);
        Assert.Equal(ErrorCode.None, Assert.Single(created.Topics).ErrorCode);
        ErrorCode[] answers = [await ProduceAsync(cluster.Brokers[0]), await ProduceAsync(cluster.Brokers[1])];
        Assert.Equal([ErrorCode.None, ErrorCode.NotLeaderOrFollower], answers.Order());
    }

    private static async Task<ErrorCode> ProduceAsync(TestBroker broker)
    {
        using TestClient client = await broker.ConnectAsync();
        // A broker may hear of a new topic a moment later than the one that was asked to create it.
        return await UntilAsync(() => ProduceAsync(client), static answer => answer != ErrorCode.UnknownTopicOrPartition);
    }

    private static async Task<ErrorCode> ProduceAsync(TestClient client)
    {
        ProduceResponse response = await client.CallAsync<ProduceRequest, ProduceResponse>(new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 15_000,
            TopicData = [new() { Name = "t", PartitionData = [new() { Records = Batches.Of("x") }] }],
        }, 9);
        return response.Responses[0].PartitionResponses[0].ErrorCode;
    }

    private static Task<TestBroker> StartAsync(TestCertificates certificates, string store) => TestBroker.StartAsync(
        new Dictionary<string, string>
        {
            ["listeners"] = "PLAINTEXT://127.0.0.1:0,TLS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL",
            ["inter.broker.listener.name"] = "PLAINTEXT",
            ["ssl.keystore.location"] = store,
            ["ssl.keystore.password"] = TestCertificates.Password,
            ["listener.name.tls.ssl.truststore.location"] = certificates.Authority,
            ["listener.name.tls.ssl.client.auth"] = "required",
            ["ssl.principal.mapping.rules"] = "RULE:^CN=([^,]*),O=Example$/$1/L,DEFAULT",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS",
        });

    private static async Task<ErrorCode> DescribeAsync(TestBroker broker, X509Certificate2? certificate)
    {
        using TestClient client = await ConnectAsync(broker, certificate);
        MetadataResponse response = await client.CallAsync<MetadataRequest, MetadataResponse>(
            new MetadataRequest { Topics = [new MetadataRequest.MetadataRequestTopic { Name = "orders" }] }, 12);
        return Assert.Single(response.Topics).ErrorCode;
    }

    private static async Task<string> SerialAsync(TestBroker broker, X509Certificate2 certificate)
    {
        string serial = "";
        using TestClient client = await ConnectAsync(broker, certificate, shown => serial = shown.GetSerialNumberString());
        return serial;
    }

    private static Task<TestClient> ConnectAsync(
        TestBroker broker, X509Certificate2? certificate, Action<X509Certificate>? look = null) => TestClient.ConnectAsync(
            broker.Server.Endpoints["TLS"].Port, secure: async stream =>
            {
                SslStream secured = new(stream);
                try
                {
                    await secured.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
                    {
                        TargetHost = "localhost",
                        ClientCertificates = certificate is null ? null : [certificate],
                        RemoteCertificateValidationCallback = (_, shown, _, _) =>
                        {
                            look?.Invoke(shown!);
                            return true;
                        },
                    });
                }
                catch (AuthenticationException cause)
                {
                    throw new IOException(cause.Message, cause);
                }

                return secured;
            });
}
