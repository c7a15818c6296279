using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>One process of a command, with all that it has printed.</summary>
internal sealed class ModelCommand(CopyHistory history, string name, long killAtMs) : CopyReport(isDryRun: false)
{
    private readonly long _startWallClockMs = history.WallClockMs;

    public long KillAtMs => killAtMs;

    public List<ModelCopier> Copiers { get; } = [];

    public List<string> Lines { get; } = [];

    /// <summary>Whether the exit code is 0.</summary>
    public bool IsSuccess { get; set; } = true;

    // Far from the wall clock, so that a comparison between the two shows.
    public override long NowMs => history.WallClockMs - _startWallClockMs;

    public override long WallClockMs => history.WallClockMs;

    public ICopier Start(ModelCopier copier)
    {
        Copiers.Add(copier);
        return copier;
    }

    /// <summary>Whether one warning or error has all of some texts.</summary>
    public bool Names(params string[] texts) => Lines.Exists(line => line[0] != 'I' && Array.TrueForAll(texts, line.Contains));

    public override void Say(string line) => Print($"INFO {line}");

    public override void Warn(string text) => Print($"WARN {text}");

    public override void Problem(string text)
    {
        IsSuccess = false;
        Print($"ERROR {text}");
    }

    public override void ShowProgress(Func<string>? text)
    {
    }

    public override void Pause(int ms)
    {
        const int StepMs = 250;
        for (int left = ms; left > 0; left -= StepMs) history.Turn(Math.Clamp(left, StepMs / 2, StepMs));
    }

    public override string? Attempt(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (Exception cause) when (cause is CommandFailure or IOException)
        {
            return cause.Message;
        }
    }

    public override string ToString() => $"{name}: {Lines.Find(static line => line[0] == 'E') ?? Lines.LastOrDefault()}";

    private void Print(string line)
    {
        if (Lines.Contains(line)) return;
        Lines.Add(line);
        history.Tell($"{name}: {line}");
        if (line.Contains("source's batch", StringComparison.Ordinal)) throw new InvariantViolation("a healthy source is no damage", line);
    }
}

/// <summary>--topics with plain names.</summary>
internal sealed class NamedTopics(params string[] names) : ITopicSelection
{
    public bool Matches(string topic) => names.Contains(topic);

    public IEnumerable<string> Unmatched(IReadOnlyCollection<string> topics) => names.Except(topics);

    public override string ToString() => string.Join(',', names);
}
