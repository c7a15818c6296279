using System.Diagnostics;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Runs the controller. Every controller node applies committed records; the quorum leader is also active. It decides and appends one
/// command at a time, and responds when the records are committed and in the image that handlers read. Commands may come from any thread;
/// committed records and leadership changes come from the quorum's thread. A crash loses only commands that have had no response.
/// </summary>
public sealed class ControllerShell(MetadataController controller, IMetadataLog log, MetadataPublisher publisher, TimeProvider time)
    : IDisposable
{
    /// <summary>The most records in one atomic batch; the same limit as Kafka's.</summary>
    internal const int AtomicRecordsMax = 10_000;

    private const int NotActive = -1;

    private readonly QuorumClock _clock = new(time);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Lock _gate = new();
    private int _leadingEpoch = NotActive;
    private volatile int _activeEpoch = NotActive;

    /// <summary>Whether this node is the active controller and has committed its activation records.</summary>
    public bool IsActive => _activeEpoch != NotActive;

    internal CommandTimes Times { get; } = new();

    /// <summary>Null when the audit log is off.</summary>
    public IAuditLog? Audit { get; init; }

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Decides a command of the cluster itself, not of a client, and commits its records.</summary>
    public Task<TResponse> ExecuteAsync<TResponse>(Func<MetadataController, long, Decision<TResponse>> command, CancellationToken token) =>
        ExecuteAsync(client: null, command, token);

    /// <summary>Decides a command and commits its records.</summary>
    /// <param name="client">The request that causes it, for topic rules and the audit log.</param>
    /// <param name="command">Called once, with the monotonic time in milliseconds.</param>
    /// <param name="token">Cancels the wait in the queue; a command that has started runs to completion.</param>
    /// <exception cref="NotLeaderException">This node is not active, or lost leadership; the outcome is unknown.</exception>
    /// <exception cref="CommandTooLargeException">The command has too many records for one atomic batch; nothing was written.</exception>
    public async Task<TResponse> ExecuteAsync<TResponse>(
        RequestContext? client, Func<MetadataController, long, Decision<TResponse>> command, CancellationToken token)
    {
        long arrivedTicks = Stopwatch.GetTimestamp();
        Decision<TResponse> decision;
        await _turn.EnterAsync(token).WithoutHostPool();
        try
        {
            int epoch;
            MetadataImage before;
            KeyValuePair<TopicPartition, string>[] reasons;
            lock (_gate)
            {
                epoch = _activeEpoch;
                if (epoch == NotActive) throw new NotLeaderException("This node is not the active controller.");
                long turnTicks = Stopwatch.GetTimestamp();
                before = controller.Image;
                FaultPoints.Pass("command of the controller");
                decision = controller.DecideFor(client?.Principal, () => command(controller, _clock.NowMs));
                reasons = controller.TakeRecoveryReasons();
                Times.Decided(arrivedTicks, turnTicks);
            }

            int count = Math.Max(decision.Records.Count, decision.RecordsChecked);
            if (decision.IsAtomic && count > AtomicRecordsMax)
            {
                throw new CommandTooLargeException(
                    $"The request would write {count} records at once; the limit is {AtomicRecordsMax}. Split it into smaller "
                    + "requests.");
            }

            await CommitAsync(decision.Records, decision.IsAtomic, epoch).WithoutHostPool();
            if (decision.Records.Count > 0) Audit?.OnCommitted(client, before, decision.Records);
            foreach ((TopicPartition partition, string reason) in reasons) BrokerLog.NoEligibleReplica(Logger, partition, reason);
        }
        finally
        {
            _turn.Release();
        }

        // Waits outside the queue, so that other commands do not wait while this node's broker creates logs.
        if (decision.Records.Count > 0) await publisher.AppliedAsync().WithoutHostPool();
        return decision.Response;
    }

    /// <summary>Renews a broker's session at once, even if its heartbeat is queued behind other writes. Thread-safe.</summary>
    public void RenewSession(int brokerId, long brokerEpoch)
    {
        lock (_gate) controller.RenewSession(brokerId, brokerEpoch, _clock.NowMs);
    }

    /// <summary>
    /// Called when this node leads and has applied all earlier committed records. Writes the activation records, then accepts commands.
    /// </summary>
    /// <param name="epoch">The leader epoch.</param>
    /// <param name="bootstrap">Records for a cluster that has none yet.</param>
    /// <param name="undoneCount">See <see cref="UndoneRecords"/>.</param>
    /// <param name="rollback">Whether this node was elected with older metadata.</param>
    /// <exception cref="NotLeaderException">Leadership was lost meanwhile.</exception>
    public async Task ActivateAsync(
        int epoch, IReadOnlyList<IMessage> bootstrap, int undoneCount = 0, RollbackEvidence rollback = RollbackEvidence.None)
    {
        lock (_gate) _leadingEpoch = epoch;
        await _turn.EnterAsync().WithoutHostPool();
        try
        {
            IReadOnlyList<IMessage> records;
            lock (_gate)
            {
                controller.ForgetSessions();
                records = [.. controller.RecoverFromLoss(undoneCount, rollback), .. controller.Activate(bootstrap)];
            }

            await CommitAsync(records, isAtomic: true, epoch).WithoutHostPool();
            if (rollback != RollbackEvidence.None) BrokerLog.IsrsGivenUp(Logger, records.OfType<PartitionChangeRecord>().Count());
            await publisher.AppliedAsync().WithoutHostPool();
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

    /// <summary>Called when this node's leader epoch has ended, or another node leads.</summary>
    public void Deactivate()
    {
        lock (_gate) _leadingEpoch = _activeEpoch = NotActive;
    }

    /// <summary>Gives the committed image to the controller, then to the publisher. The quorum calls this in log order.</summary>
    public void Publish(MetadataImage image, MetadataChanges changes)
    {
        lock (_gate) controller.SetImage(image, changes);
        publisher.Publish(image, changes);
    }

    public void Dispose() => _turn.Dispose();

    private async Task CommitAsync(IReadOnlyList<IMessage> records, bool isAtomic, int epoch)
    {
        if (records.Count == 0) return;
        lock (_gate) records = controller.WithClockEpochs(records);
        (IMessage, short)[] versioned = RecordVersions.Of(records, controller.Image.MetadataVersion);
        await log.AppendAsync(versioned, isAtomic, epoch).WithoutHostPool();
    }
}
