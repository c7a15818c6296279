using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>A periodic task of the active controller: it writes the records that are due until there are none.</summary>
/// <param name="controller">The controller.</param>
/// <param name="timers">Schedules the task.</param>
/// <param name="intervalMs">Pause between two runs.</param>
/// <param name="due">Returns the records that are due, if any. They may be written in several batches.</param>
/// <param name="logger">Logs failed runs, such as those that lose leadership.</param>
internal sealed class PeriodicControllerTask(
    ControllerShell controller, TimerQueue timers, long intervalMs, Func<MetadataController, long, IReadOnlyList<IMessage>> due,
    ILogger logger)
        : TimerEntry
{
    private const int RoundsMax = 1_000;

    private volatile bool _isStopped;

    /// <summary>Whether a run needs only one round, because records are never due twice in a row.</summary>
    public bool IsOnce { get; init; }

    public void Start() => timers.Add(this, intervalMs);

    public void Stop()
    {
        _isStopped = true;
        timers.Cancel(this);
    }

    protected internal override void OnDue() => _ = RunAsync();

    private async Task RunAsync()
    {
        try
        {
            // The rounds are limited: work that is still due after them waits for the next run.
            int rounds = IsOnce ? 1 : RoundsMax;
            while (!_isStopped && controller.IsActive && rounds-- > 0 && await WriteAsync().WithoutHostPool())
            {
            }
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            // Leadership was lost, or the error is unexpected. The next run retries.
            BrokerLog.ControllerTaskFailed(logger, cause.Message);
        }

        if (!_isStopped) timers.Add(this, intervalMs);
    }

    private Task<bool> WriteAsync() => controller.ExecuteAsync(
        (active, nowMs) => due(active, nowMs) is { Count: > 0 } records
            ? new Decision<bool>(records, true) { IsAtomic = false } : Decision<bool>.WithoutRecords(false),
        CancellationToken.None);
}
