using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Tests.Metadata;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class ControllerChannelTests
{
    [Fact]
    public async Task A_call_that_waits_for_a_leader_resumes_when_one_is_elected()
    {
        QuorumEndpoints endpoints = new(QuorumAddresses.ParseVoters([]), [], "CONTROLLER", NodeSecurity.None, link: null);
        using ControllerChannel channel = new(endpoints, nodeId: 1, "test", new FakeTimeProvider());
        BrokerHeartbeatResponse response = new();
        Task<BrokerHeartbeatResponse> call = channel.CallAsync(
            static () => new BrokerHeartbeatRequest(), () => Task.FromResult(response), static heartbeat => heartbeat.ErrorCode,
            TimeSpan.FromHours(1),
            CancellationToken.None);
        Assert.False(call.IsCompleted);

        endpoints.LeaderIs(1);

        Assert.Same(response, await call.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_request_is_not_resent_to_a_controller_that_was_only_briefly_unknown()
    {
        using TcpListener slow = new(IPAddress.Loopback, 0);
        QuorumEndpoints endpoints = LedBy(2, slow);
        using ControllerChannel channel = new(endpoints, nodeId: 1, "test", TimeProvider.System);
        int sent = 0;
        Task call = channel.CallAsync<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(
            () => new() { BrokerEpoch = ++sent }, null, static response => response.ErrorCode, TimeSpan.FromSeconds(1),
            CancellationToken.None);

        endpoints.LeaderIs(-1);
        endpoints.LeaderIs(2);

        await Assert.ThrowsAsync<TimeoutException>(() => call);
        Assert.Equal(1, sent);
    }

    [Fact]
    public async Task A_request_goes_to_the_successor_of_an_unresponsive_controller()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        await using TestBroker successor = await TestBroker.StartAsync();
        QuorumEndpoints endpoints = LedBy(2, silent);
        endpoints.Learn(1, "127.0.0.1", successor.Server.Endpoints["CONTROLLER"].Port);
        using ControllerChannel channel = new(endpoints, nodeId: 3, "test", TimeProvider.System);
        Task<BrokerHeartbeatResponse> call = channel.CallAsync<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(
            static () => new() { BrokerId = 3 }, null, static response => response.ErrorCode, TimeSpan.FromMinutes(1),
            CancellationToken.None);

        endpoints.LeaderIs(-1);
        endpoints.LeaderIs(1);

        Assert.Equal(ErrorCode.StaleBrokerEpoch, (await call).ErrorCode);
    }

    private static QuorumEndpoints LedBy(int id, TcpListener controller)
    {
        controller.Start();
        QuorumEndpoints endpoints = new(
            QuorumAddresses.ParseVoters([$"{id}@{controller.LocalEndpoint}"]), [], "CONTROLLER", NodeSecurity.None, link: null);
        endpoints.LeaderIs(id);
        return endpoints;
    }
}
