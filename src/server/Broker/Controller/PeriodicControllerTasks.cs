using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>The list of the active controller's periodic tasks.</summary>
internal sealed class PeriodicControllerTasks
{
    private const int ChecksInSession = 8;
    private const int ElectionsMax = 1000;

    // Work that is still due after so many writes waits for the next run.
    private const int WritesMax = 1_000;

    private readonly List<(RepeatedWork Work, TimeSpan Interval)> _tasks = [];

    public PeriodicControllerTasks(ControllerShell controller, TimeProvider time, ConfigValues values, ILogger logger)
    {
        // Brokers whose session has expired are fenced, one at a time.
        Add("fencing of brokers", Math.Max(1, values.Get(ControllerDefinitions.BrokerSessionTimeoutMs) / ChecksInSession),
            static (active, nowMs) => active.FenceExpiredBroker(nowMs));
        if (values.Get(ControllerDefinitions.MetadataMaxIdleIntervalMs) is > 0 and var idleMs)
        {
            // A NoOpRecord shows followers and tools that an idle quorum still works (KIP-835).
            long lastOffset = -1;
            Add("NoOpRecord", idleMs, (active, _) =>
            {
                bool isIdle = active.Image.Offset == lastOffset;
                lastOffset = active.Image.Offset + (isIdle ? 1 : 0);
                return isIdle ? [new NoOpRecord()] : [];
            }, writesMax: 1);
        }

        if (values.Get(ControllerDefinitions.AutoLeaderRebalanceEnable))
        {
            long seconds = Math.Min(values.Get(ControllerDefinitions.LeaderImbalanceCheckIntervalSeconds), int.MaxValue);
            Add("preferred leader election", seconds * 1000, static (active, _) => active.BalanceLeaders(ElectionsMax));
        }

        Add("expiry of delegation tokens", values.Get(SecurityDefinitions.DelegationTokenExpiryCheckIntervalMs), (active, _) =>
            active.RemoveExpiredTokens(time.GetUtcNow().ToUnixTimeMilliseconds()));
        Add("unclean leader election", values.Get(ControllerDefinitions.UncleanLeaderElectionIntervalMs), static (active, _) =>
            active.ElectUncleanLeaders(ElectionsMax));

        void Add(string name, long intervalMs, Func<MetadataController, long, IReadOnlyList<IMessage>> due, int writesMax = WritesMax)
        {
            TimeSpan interval = Deadlines.Wait(intervalMs);
            RetriedWork retries = new(name);
            _tasks.Add((new RepeatedWork(static () => true, RunAsync, time) { Retries = (retries, Report) }, interval));

            async Task<TimeSpan> RunAsync(CancellationToken stopping)
            {
                for (int writes = 0; writes < writesMax && controller.IsActive && !stopping.IsCancellationRequested; writes++)
                {
                    if (!await WriteAsync(controller, due).WithoutHostPool()) break;
                }

                return interval;
            }

            TimeSpan Report(Exception cause)
            {
                // The next active controller takes the work over.
                if (cause is NotLeaderException) return interval;
                return retries.Failed(cause, interval, failure => BrokerLog.ControllerTaskFailed(logger, failure.Message));
            }
        }
    }

    public void Start()
    {
        foreach ((RepeatedWork work, TimeSpan interval) in _tasks) work.Start(interval);
    }

    // A write may wait for a quorum that is gone, so nothing waits for it.
    public void Stop()
    {
        foreach ((RepeatedWork work, _) in _tasks) work.Stop();
    }

    /// <summary>Writes the records that are due, possibly in several batches. False if there are none.</summary>
    private static Task<bool> WriteAsync(ControllerShell controller, Func<MetadataController, long, IReadOnlyList<IMessage>> due) =>
        controller.ExecuteAsync(
            (active, nowMs) => due(active, nowMs) is { Count: > 0 } records
                ? new Decision<bool>(records, true) { IsAtomic = false } : Decision<bool>.WithoutRecords(false),
            CancellationToken.None);
}
