using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Runs the periodic tasks of one directory's logs once a second, and retries opening offline replicas.</summary>
internal sealed class LogKeeper(LogStore logs, LogDirectory directory, PartitionHost host)
{
    private readonly RetryPause _pause = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
    private double _backoffSeconds;

    public static long IntervalMs => 1000;

    public void Run(long wallClockMs)
    {
        host.Bounds.ReportToPlan();
        logs.Tick(directory, wallClockMs);
        if (--_backoffSeconds > 0) return;
        if (host.OpenOffline()) _pause.Reset();
        else _backoffSeconds = _pause.Next().TotalSeconds;
    }
}
