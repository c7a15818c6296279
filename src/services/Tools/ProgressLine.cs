namespace KafkaCompatBroker.Tools;

/// <summary>A progress line on a terminal, erased when the work ends. Short work never shows it.</summary>
/// <param name="context">Its standard error has the line.</param>
/// <param name="isWanted">False where the terminal is busy with the tool's own input or output.</param>
internal sealed class ProgressLine(ToolContext context, bool isWanted) : IDisposable
{
    private const string Wipe = "\r\e[K";
    private const int QuietMs = 1_000;
    private const int EveryMs = 200;

    private long _nextMs = context.NowMs + QuietMs;
    private bool _isShown;

    public bool IsDue => isWanted && context.ShowsProgress && context.NowMs >= _nextMs;

    public void Show(string text)
    {
        context.VerbatimError.Write(Wipe + ShellText.OneLine(text));
        _isShown = true;
        _nextMs = context.NowMs + EveryMs;
    }

    public void Dispose()
    {
        if (_isShown) context.VerbatimError.Write(Wipe);
        _isShown = false;
    }
}
