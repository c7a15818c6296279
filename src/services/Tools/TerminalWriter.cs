using System.Text;

namespace KafkaCompatBroker.Tools;

/// <summary>Writes a blank for each control character but line breaks and tabs, so that no name or message acts on a terminal.</summary>
internal sealed class TerminalWriter : TextWriter
{
    private readonly TextWriter _terminal;

    public TerminalWriter(TextWriter terminal)
    {
        _terminal = terminal;
        CoreNewLine = [.. terminal.NewLine];
    }

    public override Encoding Encoding => _terminal.Encoding;

    public override void Write(char value) => _terminal.Write(Tame(value));

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => _terminal.Write(string.Concat((value ?? "").Select(Tame)));

    public override void Flush() => _terminal.Flush();

    private static char Tame(char letter) => char.IsControl(letter) && letter is not ('\n' or '\t') ? ' ' : letter;
}
