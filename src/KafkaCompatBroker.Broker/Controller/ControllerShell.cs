using System.Diagnostics;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination;
using KafkaCompatBroker.Coordination.Controller;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Runs the controller. On every controller node it applies what is committed; on the one that leads it is active: one command at a time
/// is decided, appended and answered when its records are committed and in the image that handlers read. Commands come from any thread;
/// committed records and leadership from the quorum's. A crash loses at most commands that nobody was told the outcome of.
/// </summary>
public sealed class ControllerShell(MetadataController controller, IMetadataLog log, MetadataPublisher publisher, TimeProvider time)
    : IDisposable
{
    /// <summary>Most records that are written as one; Kafka's limit.</summary>
    internal const int AtomicRecordsMax = 10_000;

    private const int NotActive = -1;

    private readonly QuorumClock _clock = new(time);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Lock _gate = new();
    private int _leadingEpoch = NotActive;
    private volatile int _activeEpoch = NotActive;

    /// <summary>Whether this node is the active controller and has written what it must write first.</summary>
    public bool IsActive => _activeEpoch != NotActive;

    internal CommandTimes Times { get; } = new();

    /// <summary>Decides a command and carries it out.</summary>
    /// <param name="command">Called once, with the time in milliseconds on a clock that never jumps.</param>
    /// <param name="token">Gives up waiting for its turn; a command that has begun is finished.</param>
    /// <exception cref="NotLeaderException">This node is not active, or ceased to be, and the outcome is not known.</exception>
    /// <exception cref="CommandTooLargeException">What must be written as one is too much; nothing was written.</exception>
    public async Task<TResponse> ExecuteAsync<TResponse>(
        Func<MetadataController, long, Decision<TResponse>> command, CancellationToken token)
    {
        long cameTicks = Stopwatch.GetTimestamp();
        Decision<TResponse> decision;
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            int epoch;
            lock (_gate)
            {
                epoch = _activeEpoch;
                if (epoch == NotActive) throw new NotLeaderException("This node is not the active controller.");
                long turnTicks = Stopwatch.GetTimestamp();
                decision = command(controller, _clock.NowMs);
                Times.Decided(cameTicks, turnTicks);
            }

            int count = Math.Max(decision.Records.Count, decision.RecordsChecked);
            if (decision.IsAtomic && count > AtomicRecordsMax)
            {
                throw new CommandTooLargeException(
                    $"The request would write {count} records at once; the limit is {AtomicRecordsMax}. Ask for less at a "
                    + "time.");
            }

            await CommitAsync(decision.Records, decision.IsAtomic, epoch).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }

        // Outside of its turn: the cluster does not wait while the broker of this node makes logs.
        if (decision.Records.Count > 0) await publisher.AppliedAsync().ConfigureAwait(false);
        return decision.Response;
    }

    /// <summary>
    /// Notes at once that a broker is alive, while what it asks for waits behind the writes of others. Any thread.
    /// </summary>
    public void Hear(int brokerId, long brokerEpoch)
    {
        lock (_gate) controller.Hear(brokerId, brokerEpoch, _clock.NowMs);
    }

    /// <summary>
    /// This node leads, and has applied everything that was committed before: writes what a controller that has just become active must
    /// write, then takes commands.
    /// </summary>
    /// <param name="epoch">The epoch of its leadership.</param>
    /// <param name="bootstrap">Records for a cluster that has none yet.</param>
    /// <exception cref="NotLeaderException">Leadership was lost meanwhile.</exception>
    public async Task ActivateAsync(int epoch, IReadOnlyList<IMessage> bootstrap)
    {
        lock (_gate) _leadingEpoch = epoch;
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            IReadOnlyList<IMessage> records;
            lock (_gate)
            {
                controller.ForgetSessions();
                records = controller.Activate(bootstrap);
            }

            await CommitAsync(records, isAtomic: true, epoch).ConfigureAwait(false);
            await publisher.AppliedAsync().ConfigureAwait(false);
            lock (_gate)
            {
                if (_leadingEpoch == epoch) _activeEpoch = epoch;
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>This node does not lead, or not in the epoch before.</summary>
    public void Deactivate()
    {
        lock (_gate) _leadingEpoch = _activeEpoch = NotActive;
    }

    /// <summary>Takes the image of what is committed, before anybody else sees it; called by the quorum in order.</summary>
    public void Publish(MetadataImage image, MetadataChanges changes)
    {
        lock (_gate) controller.Show(image, changes);
        publisher.Publish(image, changes);
    }

    public void Dispose() => _turn.Dispose();

    private async Task CommitAsync(IReadOnlyList<IMessage> records, bool isAtomic, int epoch)
    {
        if (records.Count == 0) return;
        (IMessage, short)[] versioned = RecordVersions.Of(records, controller.Image.MetadataVersion);
        await log.AppendAsync(versioned, isAtomic, epoch).ConfigureAwait(false);
    }
}
