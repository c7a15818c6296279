using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Scrubbing;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>Starts the scrub of each log directory when it is due.</summary>
internal sealed class LogScrubs(LogStore logs, BrokerConfig config, TimeProvider time) : IDisposable
{
    private const long IntervalMsMax = 60_000;

    /// <summary>Empty when the scrub is turned off.</summary>
    public IReadOnlyList<DirectoryScrub> Directories { get; } =
    [
        .. from directory in logs.Directories
           where config.Damage.IsScrubEnabled && config.LogDirectories.Contains(directory.Path)
           select new DirectoryScrub(logs, directory, new(config.Damage.ScrubPeriodMs, config.Damage.ScrubBytesPerSecondMax), time),
    ];

    public long IntervalMs { get; } = Math.Clamp(config.Damage.ScrubPeriodMs, 100, IntervalMsMax);

    public void Dispose()
    {
        foreach (DirectoryScrub scrub in Directories) scrub.Dispose();
    }

    public void Run()
    {
        foreach (DirectoryScrub scrub in Directories) scrub.Tick();
    }
}
