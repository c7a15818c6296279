using System.Diagnostics;
using KafkaCompatBroker.Broker.Serving.Measuring;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>How long the controller's commands wait in the queue and how long they take to decide. Thread-safe.</summary>
internal sealed class CommandTimes
{
    public RecentDurations Waiting { get; } = new();

    public RecentDurations Deciding { get; } = new();

    /// <summary>
    /// Records a command that has just been decided. The arguments are the <see cref="Stopwatch"/> ticks at which it arrived and started.
    /// </summary>
    public void Decided(long arrivedTicks, long turnTicks)
    {
        long span = RecentDurations.CurrentSpan;
        Waiting.Add(span, Stopwatch.GetElapsedTime(arrivedTicks, turnTicks));
        Deciding.Add(span, Stopwatch.GetElapsedTime(turnTicks));
    }
}
