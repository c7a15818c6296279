using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>The controller and both brokers of a partition were killed. The controller is back.</summary>
public sealed class SilentReplicaTests
{
    private readonly ControllerFixture _fixture = new(brokers: 2);

    public SilentReplicaTests()
    {
        _fixture.Create("t", replicationFactor: 2);
        _fixture.Controller.ForgetSessions();
        _fixture.Controller.FenceExpiredBroker(nowMs: 0);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_broker_that_has_lost_nothing_leads_although_the_other_never_returns(int id)
    {
        Register(id, nowMs: 8_000);
        _fixture.Commit(_fixture.Controller.FenceExpiredBroker(nowMs: 9_000));
        Assert.Equal(ErrorCode.None, Register(id, nowMs: 9_000));
        _fixture.Heartbeat(id);

        Assert.Equal(id, _fixture.Image.Topic("t")!.Partitions[0].Leader);
    }

    [Fact]
    public void Brokers_that_return_together_wait_for_no_session()
    {
        Register(1, nowMs: 1);

        Assert.Equal((ErrorCode.None, ErrorCode.None), (Register(2, nowMs: 2), Register(1, nowMs: 3)));
    }

    private ErrorCode Register(int id, long nowMs) => _fixture.Run(_fixture.Controller.RegisterBroker(
        _fixture.Registration(id, previousEpoch: _fixture.Image.Brokers[id].Epoch), _fixture.Image.Offset + 1, nowMs)).ErrorCode;
}
