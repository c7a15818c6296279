using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class RegistrationTests
{
    private static readonly Uuid Own = new(8, 8);

    public static TheoryData<string, Uuid[]> WrongDirectories => new()
    {
        { "none", [] },
        { "one twice", [new Uuid(6, 1), new Uuid(6, 1)] },
        { "a reserved one", [new Uuid(6, 1), Uuid.LostDirectory] },
        { "one of another broker", [new Uuid(5, 1)] },
    };

    [Theory]
    [MemberData(nameof(WrongDirectories))]
    public void Directories_must_be_the_broker_s_own(string what, Uuid[] directories)
    {
        var fixture = new ControllerFixture(2);
        BrokerRegistrationRequest request = fixture.Registration(3);
        request.LogDirs = directories;
        Assert.True(ErrorCode.InvalidRegistration == Register(fixture.Controller, request, 0), what);
        Assert.DoesNotContain(3, fixture.Image.Brokers.Keys);
    }

    [Theory]
    [InlineData(0, 0, ErrorCode.None)]
    [InlineData(1, 0, ErrorCode.DuplicateBrokerRegistration)]
    [InlineData(0, 1, ErrorCode.DuplicateBrokerRegistration)]
    public void A_broker_that_resumes_its_last_epoch_at_the_same_address_need_not_wait_for_that_session(
        int epochsBack, ushort portsFurther, ErrorCode expected)
    {
        var fixture = new ControllerFixture(2);
        fixture.Heartbeat(2, nowMs: 0);
        BrokerRegistrationRequest again = fixture.Registration(2, previousEpoch: fixture.Image.Brokers[2].Epoch - epochsBack);
        again.Listeners[0].Port += portsFurther;

        Assert.Equal(expected, Register(fixture.Controller, again, 0));
    }

    [Theory]
    [InlineData(1, 0, ErrorCode.DuplicateBrokerRegistration)]
    [InlineData(1, 1_000_000, ErrorCode.None)]
    [InlineData(0, 0, ErrorCode.None)]
    public void A_late_registration_of_an_earlier_run_does_not_replace_a_starting_broker(int epochsBack, long nowMs, ErrorCode expected)
    {
        var fixture = new ControllerFixture(2);
        long epoch = fixture.Image.Brokers[2].Epoch;
        Assert.Equal(ErrorCode.None, Register(fixture.Controller, fixture.Registration(2, previousEpoch: epoch), 0));

        Assert.Equal(expected, Register(fixture.Controller, fixture.Registration(2, previousEpoch: epoch - epochsBack), nowMs));
    }

    [Fact]
    public void A_late_registration_of_an_earlier_run_does_not_replace_a_broker_whose_session_has_expired()
    {
        var fixture = new ControllerFixture(2);
        BrokerImage earlier = fixture.Image.Brokers[2];
        Assert.Equal(ErrorCode.None, Register(fixture.Controller, fixture.Registration(2, previousEpoch: earlier.Epoch), 0));
        fixture.Heartbeat(2, nowMs: 0);
        BrokerRegistrationRequest late = fixture.Registration(2);
        late.IncarnationId = earlier.IncarnationId;

        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register(fixture.Controller, late, 1_000_000));
        Assert.Equal(ErrorCode.None, Register(fixture.Controller, fixture.Registration(2), 1_000_000));
    }

    [Fact]
    public void No_other_broker_can_register_with_the_id_of_the_controllers_own_broker()
    {
        var fixture = new ControllerFixture();
        var controller = new MetadataController(
            new ControllerSettings(1, ControllerFixture.ClusterId, new ConfigResolver(new Dictionary<string, string>()))
            {
                IncarnationId = Own,
            },
            static () => default);
        controller.Apply(fixture.Log, fixture.Image.Offset, 1);
        BrokerRegistrationRequest own = fixture.Registration(1);
        own.IncarnationId = Own;

        // The broker of the previous run is ignored, however recent its last heartbeat was.
        Assert.Equal(ErrorCode.None, Register(controller, own, 0));
        BrokerImage registered = controller.Image.Brokers[1];
        controller.Apply(controller.BrokerHeartbeat(
            new() { BrokerId = 1, BrokerEpoch = registered.Epoch, CurrentMetadataOffset = registered.Epoch }, 0).Records,
            controller.Image.Offset + 1, 1);
        Assert.True(controller.Image.IsActive(1));

        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register(controller, fixture.Registration(1), 1_000_000));
        Assert.Empty(controller.FenceExpiredBroker(1_000_000));
    }

    [Fact]
    public void A_broker_stops_when_it_leads_nothing_and_the_others_know()
    {
        var fixture = new ControllerFixture(3);
        fixture.Create("t", 3, 3);
        Assert.False(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
        Assert.DoesNotContain(fixture.Image.Topic("t")!.Partitions, static partition => partition.Leader == 1);
        Assert.False(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
        fixture.Heartbeat(2);
        Assert.False(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
        Assert.False(fixture.Image.Brokers[1].IsFenced);
        fixture.Heartbeat(3);
        Assert.True(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
        Assert.True(fixture.Image.Brokers[1].IsFenced);
    }

    private static ErrorCode Register(MetadataController controller, BrokerRegistrationRequest request, long nowMs)
    {
        Decision<BrokerRegistrationResponse> decision = controller.RegisterBroker(request, controller.Image.Offset + 1, nowMs);
        controller.Apply(decision.Records, controller.Image.Offset + decision.Records.Count, 1);
        return decision.Response.ErrorCode;
    }
}
