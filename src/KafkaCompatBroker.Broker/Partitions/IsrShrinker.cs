using KafkaCompatBroker.Broker.Timing;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Shrinks the ISRs that have lagging followers, every half of replica.lag.time.max.ms.</summary>
internal sealed class IsrShrinker(PartitionHost host, TimerQueue timers, TimeProvider time, ILogger logger)
    : PeriodicWork(timers, time, logger)
{
    protected override long IntervalMs => Math.Max(1, host.LagTimeMaxMs / 2);

    protected override void Run(long nowMs)
    {
        foreach (Partition partition in host.Partitions) partition.MaybeShrinkIsr(nowMs);
    }
}
