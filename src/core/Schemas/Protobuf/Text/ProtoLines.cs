using System.Text;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>Writes indented lines in one pass. An empty block stays on one line, and a blank line separates sections.</summary>
internal sealed class ProtoLines(WorkBudget budget)
{
    private readonly StringBuilder _text = new();
    private int _depth;
    private bool _isBlockEmpty = true;
    private bool _isSectionNew;

    /// <summary>Continues the current line.</summary>
    public void Append(string text)
    {
        budget.Charge(1 + (text.Length + _depth) / 32);
        if (_text.Append(text).Length > SchemaLimits.TotalTextLength) throw InvalidSchemaException.TooLargeInAll();
    }

    public void Line(string text)
    {
        if (_text.Length > 0) _text.Append('\n', _isSectionNew && !_isBlockEmpty ? 2 : 1).Append(' ', 2 * _depth);
        _isBlockEmpty = false;
        _isSectionNew = false;
        Append(text);
    }

    public void Section() => _isSectionNew = true;

    public void Open(string bracket)
    {
        Append(bracket);
        _depth++;
        _isBlockEmpty = true;
    }

    public void Close(string bracket)
    {
        _depth--;
        _isSectionNew = false;
        if (_isBlockEmpty) Append(bracket);
        else Line(bracket);
        _isBlockEmpty = false;
    }

    public override string ToString() => _text.Length == 0 ? "" : $"{_text}\n";
}
