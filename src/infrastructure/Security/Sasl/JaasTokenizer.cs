using System.Text;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>A word, a quoted string, or one of the marks <c>{ } ; =</c>.</summary>
internal sealed record JaasToken(string Text, bool IsMark)
{
    public bool Is(string mark) => IsMark && Text == mark;
}

/// <summary>Splits JAAS configuration into tokens.</summary>
/// <param name="text">The configuration.</param>
/// <param name="isStrict">
/// Reads as Java does: a string ends with its line at the latest, a single slash begins a comment, and a word holds few signs. Otherwise
/// strings span lines and a word runs up to the next blank or mark, so that paths and URLs need no quotation marks.
/// </param>
internal sealed class JaasTokenizer(string text, bool isStrict)
{
    private const char FirstPrintableBeyondAscii = '\u00A0';

    private int _at;

    /// <summary>Null at the end of the text.</summary>
    /// <exception cref="FormatException">The text is malformed; the message repeats nothing of it.</exception>
    public JaasToken? Next()
    {
        SkipBlanksAndComments();
        if (_at >= text.Length) return null;
        char first = text[_at];
        if (first is '"' or '\'') return new JaasToken(Quoted(first), IsMark: false);
        if (IsMark(first)) return new JaasToken(text[_at++].ToString(), IsMark: true);
        int start = _at;
        while (_at < text.Length && IsInWord(text[_at])) _at++;
        // Java would take the rest of the line for a comment and so cut a path, a principal or a password short.
        bool isCutBySlash = Follows("/") && !Follows("//") && !Follows("/*");
        return _at > start && !isCutBySlash
            ? new JaasToken(text[start.._at], IsMark: false) : throw new FormatException("a value needs quotation marks");
    }

    private static bool IsMark(char letter) => letter is '{' or '}' or ';' or '=';

    private bool IsBlank(char letter) => letter <= ' ' || (!isStrict && char.IsWhiteSpace(letter));

    private bool IsInWord(char letter) => isStrict
        ? char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or '$' or '*' or >= FirstPrintableBeyondAscii
        : !IsBlank(letter) && !IsMark(letter);

    private string Quoted(char quote)
    {
        StringBuilder value = new();
        for (_at++; _at < text.Length;)
        {
            char letter = text[_at++];
            if (letter == quote || (isStrict && letter is '\n' or '\r')) return value.ToString();
            value.Append(letter == '\\' && _at < text.Length ? Escaped() : letter);
        }

        throw new FormatException("a quotation mark is missing");
    }

    private char Escaped()
    {
        char letter = text[_at++];
        if ("abfnrtv".IndexOf(letter, StringComparison.Ordinal) is >= 0 and var control) return "\a\b\f\n\r\t\v"[control];
        if (letter is < '0' or > '7') return letter;
        int code = letter - '0';
        for (int digits = letter <= '3' ? 2 : 1; digits > 0 && _at < text.Length && text[_at] is >= '0' and <= '7'; digits--)
        {
            code = (code * 8) + text[_at++] - '0';
        }

        return (char)code;
    }

    private void SkipBlanksAndComments()
    {
        while (_at < text.Length)
        {
            if (IsBlank(text[_at])) _at++;
            else if (Follows("/*")) _at = text.IndexOf("*/", _at + 2, StringComparison.Ordinal) is >= 0 and var end ? end + 2 : text.Length;
            else if (Follows("//") || (isStrict && Follows("/") && !FollowsEquals())) SkipLine();
            else return;
        }
    }

    // An absolute path without quotation marks is no comment, or the name of the next option would become the value.
    private bool FollowsEquals() => text.AsSpan(0, _at).TrimEnd().EndsWith('=');

    private void SkipLine() => _at = text.AsSpan(_at).IndexOfAny('\n', '\r') is >= 0 and var length ? _at + length : text.Length;

    private bool Follows(string mark) => text.AsSpan(_at).StartsWith(mark);
}
