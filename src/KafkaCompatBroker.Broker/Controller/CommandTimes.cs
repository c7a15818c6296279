using System.Diagnostics;
using KafkaCompatBroker.Broker.Serving.Measuring;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Where the time of the controller's commands goes before they are written. Any thread.</summary>
internal sealed class CommandTimes
{
    public RecentDurations Waiting { get; } = new();

    public RecentDurations Deciding { get; } = new();

    /// <summary>A command has just been decided; it came, and got its turn, at these ticks of <see cref="Stopwatch"/>.</summary>
    public void Decided(long cameTicks, long turnTicks)
    {
        long span = RecentDurations.CurrentSpan;
        Waiting.Add(span, Stopwatch.GetElapsedTime(cameTicks, turnTicks));
        Deciding.Add(span, Stopwatch.GetElapsedTime(turnTicks));
    }
}
