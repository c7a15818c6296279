using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Tests;

internal sealed class RecordedReport(bool isDryRun = false, long wallClockMs = 0) : CopyReport(isDryRun)
{
    public List<string> Said { get; } = [];

    public List<string> Warnings { get; } = [];

    public List<string> Failures { get; } = [];

    public override long NowMs => 0;

    public override long WallClockMs => wallClockMs;

    public override void Say(string line) => Said.Add(line);

    public override void Warn(string text) => Warnings.Add(text);

    public override void Problem(string text) => Failures.Add(text);

    public override void ShowProgress(Func<string>? text) => throw new NotSupportedException();

    public override void Pause(int ms) => throw new NotSupportedException();

    public override string? Attempt(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (CommandFailure failure)
        {
            return failure.Message;
        }
    }
}
