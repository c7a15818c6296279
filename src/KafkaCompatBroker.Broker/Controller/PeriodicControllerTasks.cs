using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>The list of the active controller's periodic tasks.</summary>
internal sealed class PeriodicControllerTasks
{
    private const int ChecksInSession = 8;
    private const int ElectionsMax = 1000;

    private readonly List<PeriodicControllerTask> _tasks = [];

    public PeriodicControllerTasks(ControllerShell controller, TimerQueue timers, ConfigValues values, ILogger logger)
    {
        // Brokers whose session has expired are fenced, one at a time.
        Add(Math.Max(1, values.Get(ControllerDefinitions.BrokerSessionTimeoutMs) / ChecksInSession),
            static (active, nowMs) => active.FenceExpiredBroker(nowMs));
        if (values.Get(ControllerDefinitions.MetadataMaxIdleIntervalMs) is > 0 and var idleMs)
        {
            // A NoOpRecord shows followers and tools that an idle quorum still works (KIP-835).
            long lastOffset = -1;
            Add(idleMs, (active, _) =>
            {
                bool isIdle = active.Image.Offset == lastOffset;
                lastOffset = active.Image.Offset + (isIdle ? 1 : 0);
                return isIdle ? [new NoOpRecord()] : [];
            }, isOnce: true);
        }

        if (values.Get(ControllerDefinitions.AutoLeaderRebalanceEnable))
        {
            Add(values.Get(ControllerDefinitions.LeaderImbalanceCheckIntervalSeconds) * 1000, static (active, _) =>
                active.BalanceLeaders(ElectionsMax));
        }

        Add(values.Get(SecurityDefinitions.DelegationTokenExpiryCheckIntervalMs), static (active, nowMs) =>
            active.RemoveExpiredTokens(nowMs));
        Add(values.Get(ControllerDefinitions.UncleanLeaderElectionIntervalMs), static (active, _) =>
            active.ElectUncleanLeaders(ElectionsMax));

        void Add(long intervalMs, Func<MetadataController, long, IReadOnlyList<IMessage>> due, bool isOnce = false) =>
            _tasks.Add(new PeriodicControllerTask(controller, timers, intervalMs, due, logger) { IsOnce = isOnce });
    }

    public void Start()
    {
        foreach (PeriodicControllerTask task in _tasks) task.Start();
    }

    public void Stop()
    {
        foreach (PeriodicControllerTask task in _tasks) task.Stop();
    }
}
