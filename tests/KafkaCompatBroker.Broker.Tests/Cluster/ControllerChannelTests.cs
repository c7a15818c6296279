using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class ControllerChannelTests
{
    [Fact]
    public async Task A_call_that_waits_for_a_leader_goes_on_when_one_is_elected()
    {
        QuorumEndpoints endpoints = new(MetadataLogOptions.VotersOf([]), [], "CONTROLLER");
        using ControllerChannel channel = new(endpoints, nodeId: 1, "test", new EndlessPauses());
        BrokerHeartbeatResponse answer = new();
        Task<BrokerHeartbeatResponse> call = channel.CallAsync(
            static () => new BrokerHeartbeatRequest(), () => Task.FromResult(answer), static one => one.ErrorCode, TimeSpan.FromHours(1),
            CancellationToken.None);
        Assert.False(call.IsCompleted);

        endpoints.LeaderIs(1);

        Assert.Same(answer, await call.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private sealed class EndlessPauses : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
