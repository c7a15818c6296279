using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Metrics.Tests;

/// <summary>Things go wrong, and log, health and metrics say so in the words of the manual.</summary>
public sealed class TroubleTests
{
    private readonly LineLog _log = new();

    [Fact]
    public async Task Damage_and_recovery_progress_are_reported()
    {
        string endpoint = $"127.0.0.1:{Ports.Next()}";
        await using TestBroker node = await TestBroker.StartAsync(new Dictionary<string, string> { ["http.listener"] = endpoint }, _log);
        await node.CreateTopicAsync("orders", 3, ("segment.bytes", "1048576"), ("retention.ms", "-1"));
        for (int segment = 0; segment < 2; segment++) await node.AppendAsync("orders", Batches.Of(new string('x', 600_000)));
        await node.RestartAsync();
        await node.Server.KillAsync();
        string log = Assert.Single(Directory.GetDirectories(node.Directory, "orders-0", SearchOption.AllDirectories));
        await File.WriteAllTextAsync(Path.Combine(log, $"{0:D20}.txnindex"), "damaged");
        await File.AppendAllTextAsync(Path.Combine(log, $"{1:D20}.log"), new string('x', 100));

        using ManualResetEventSlim seen = new();
        using HttpClient http = new() { BaseAddress = new($"http://{endpoint}") };
        _log.Writing = line => _ = line.Contains("Found invalid", StringComparison.Ordinal) && seen.Wait(TimeSpan.FromMinutes(1));
        Task starting = Task.Run(node.RunAsync);
        await _log.FindAsync("Found invalid messages in ");
        string ready = await (await http.GetAsync("/health/ready")).Content.ReadAsStringAsync();
        string state = await http.GetStringAsync("/v1/broker-state");
        seen.Set();
        await starting;

        Assert.Matches("recovering: [0-3] of 4 logs are open", ready);
        Assert.Matches("""^{"brokerState":2,"recoveryState":{"remainingLogsToRecover":[1-4]}}$""", state);
        Assert.Equal("""{"brokerState":3}""", await http.GetStringAsync("/v1/broker-state"));
        await _log.FindAsync("Found a corrupted index file");
    }

    [Fact]
    public async Task Failed_handshakes_and_authentications_are_reported()
    {
        using TestCertificates certificates = new();
        await using TestBroker node = await TestBroker.StartAsync(
            SecuredBroker.Properties(
                ("http.listener", "127.0.0.1:0"), ("http.ssl.enable", "true"), ("ssl.keystore.password", TestCertificates.Password),
                ("ssl.keystore.location", certificates.IssueStore("CN=broker"))),
            _log);
        await Assert.ThrowsAsync<HttpRequestException>(() => node.HttpRequestAsync("/metrics"));
        Assert.Contains("Failed authentication with", await _log.FindAsync("(SSL handshake failed)"), StringComparison.Ordinal);

        using TestClient client = await node.ConnectAsync("CLIENTS");
        await client.AuthenticateAsync(new PlainClient("ann", "wrong"));
        Assert.Contains("Failed authentication with", await _log.FindAsync("on listener CLIENTS: "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_stops_sending_heartbeats_is_reported()
    {
        await using TestBroker node =
            await WatchedNode.StartAsync(["group.min.session.timeout.ms=1", "group.initial.rebalance.delay.ms=0"], _log);
        await node.CommitAsync("g", 0);
        using TestClient client = await node.ConnectAsync();
        JoinGroupResponse joined = await client.CallAsync(new JoinGroupRequest
        {
            GroupId = "g",
            SessionTimeoutMs = 50,
            RebalanceTimeoutMs = 60_000,
            ProtocolType = "x",
            Protocols = [new()],
        }, 3);
        await _log.FindAsync($"Member {joined.MemberId} in group g has failed, removing it from the group");
    }
}
