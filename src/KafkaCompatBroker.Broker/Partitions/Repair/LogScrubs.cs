using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Scrubbing;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>Starts the scrub of each log directory when it is due.</summary>
internal sealed class LogScrubs(LogStore logs, BrokerConfig config, TimerQueue timers, TimeProvider time, ILogger logger)
    : PeriodicWork(timers, time, logger), IDisposable
{
    private const long IntervalMsMax = 60_000;

    /// <summary>Empty when the scrub is turned off.</summary>
    public IReadOnlyList<DirectoryScrub> Directories { get; } =
    [
        .. from directory in logs.Directories
           where config.Damage.IsScrubEnabled && config.LogDirectories.Contains(directory.Path)
           select new DirectoryScrub(logs, directory, new(config.Damage.ScrubPeriodMs, config.Damage.ScrubBytesPerSecondMax), time),
    ];

    protected override long IntervalMs { get; } = Math.Clamp(config.Damage.ScrubPeriodMs, 100, IntervalMsMax);

    public void Dispose()
    {
        Stop();
        foreach (DirectoryScrub scrub in Directories) scrub.Dispose();
    }

    protected override void Run(long nowMs)
    {
        foreach (DirectoryScrub scrub in Directories) scrub.Tick();
    }
}
