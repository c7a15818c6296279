using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

/// <summary>When the active controller considers a broker dead.</summary>
public sealed class BrokerSessionTests : IMetadataLog, IDisposable
{
    private const int Broker = 2;

    private readonly SteppedTime _time = new();
    private readonly MetadataPublisher _publisher = new();
    private readonly ControllerShell _shell;
    private readonly LocalController _controller;
    private TaskCompletionSource? _disk;
    private readonly MetadataStateMachine _machine;
    private long _end;

    public BrokerSessionTests()
    {
        ControllerSettings settings = new(1, "c", new ConfigResolver(new Dictionary<string, string>()));
        _shell = new ControllerShell(new MetadataController(settings, static () => new Uuid(1, 1)), this, _publisher, _time);
        _machine = new MetadataStateMachine(_shell.Publish, static _ => { }, allowsUnstable: true);
        _controller = new LocalController(_shell);
    }

    private bool IsFenced => _publisher.Image.Brokers[Broker].IsFenced;

    [Fact]
    public async Task Startup_fails_instead_of_waiting_when_the_registration_was_replaced()
    {
        using AdministrationFixture fixture = await AdministrationFixture.StartAsync();
        using BrokerLifecycle replaced = fixture.NewLifecycle();
        using CancellationTokenSource deadline = new(TimeSpan.FromSeconds(30));

        await Assert.ThrowsAsync<BrokerStartException>(() => replaced.UnfenceAsync(deadline.Token));
    }

    [Fact]
    public async Task A_broker_that_sends_heartbeats_stays_alive_however_slow_the_disk_is()
    {
        await StartAsync();
        _disk = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task writing = _shell.ExecuteAsync(static (_, _) => new Decision<int>([new NoOpRecord()], 0), default);
        _time.Pass(TimeSpan.FromSeconds(8));
        Task<int> fencing = FenceAsync();
        Task<BrokerHeartbeatResponse> heartbeat = SendHeartbeatAsync();
        _time.Pass(TimeSpan.FromSeconds(8));
        _disk.SetResult();
        await Task.WhenAll(writing, fencing, heartbeat);
        Assert.Equal(0, await fencing);

        _time.Pass(TimeSpan.FromSeconds(9));
        await FenceAsync();
        Assert.True(IsFenced);
    }

    [Theory]
    [InlineData(3600)]
    [InlineData(-3600)]
    public async Task A_wall_clock_jump_neither_expires_nor_extends_a_session(int stepSeconds)
    {
        await StartAsync();
        _time.Step(TimeSpan.FromSeconds(stepSeconds));
        await FenceAsync();
        Assert.False(IsFenced);
        _time.Pass(TimeSpan.FromSeconds(9));
        await FenceAsync();
        Assert.True(IsFenced);
    }

    public async Task<long> AppendAsync(IReadOnlyList<(IMessage Record, short Version)> records, bool atomic, int epoch)
    {
        if (_disk is { } disk) await disk.Task;
        _end += records.Count;
        _machine.Committed(_end - 1, 1, [.. records.Select(static record => record.Record)]);
        return _end - 1;
    }

    public void Dispose() => _shell.Dispose();

    private async Task StartAsync()
    {
        await _shell.ActivateAsync(1, BootstrapRecords.For(FeatureCatalog.HighestMetadataVersion));
        await _controller.RegisterAsync(
            new BrokerRegistrationRequest
            {
                BrokerId = Broker,
                ClusterId = "c",
                IncarnationId = new Uuid(2, 2),
                LogDirs = [new Uuid(3, 3)],
                Features =
                    [.. FeatureCatalog.Supported.Select(static feature => new BrokerRegistrationRequest.Feature
                    {
                        Name = feature.Key, MinSupportedVersion = feature.Value.Lowest, MaxSupportedVersion = feature.Value.Highest,
                    })],
            },
            default);
        Assert.False((await SendHeartbeatAsync()).IsFenced);
    }

    private Task<BrokerHeartbeatResponse> SendHeartbeatAsync() => _controller.HeartbeatAsync(
        new BrokerHeartbeatRequest
        {
            BrokerId = Broker,
            BrokerEpoch = _publisher.Image.Brokers[Broker].Epoch,
            CurrentMetadataOffset = _publisher.Image.Offset,
        },
        default);

    /// <summary>Returns the number of records that fencing wrote.</summary>
    private Task<int> FenceAsync() => _shell.ExecuteAsync(
        static (active, nowMs) => active.FenceExpiredBroker(nowMs) is var records ? new Decision<int>(records, records.Count) : null!,
        default);

    /// <summary>A wall clock that can be set without advancing monotonic time.</summary>
    internal sealed class SteppedTime : TimeProvider
    {
        private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddYears(50);
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => _now;

        public override long GetTimestamp() => _ticks;

        public void Step(TimeSpan by) => _now += by;

        public void Pass(TimeSpan time)
        {
            _now += time;
            _ticks += time.Ticks;
        }
    }
}
