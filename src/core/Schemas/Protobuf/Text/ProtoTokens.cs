using System.Globalization;
using System.Text;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>The tokens of a .proto text, one at a time. A word is an identifier or a number; a string keeps its quotes.</summary>
internal sealed class ProtoTokens
{
    private readonly string _text;
    private readonly WorkBudget _budget;
    private int _start;
    private int _end;

    public ProtoTokens(string text, WorkBudget budget)
    {
        _text = text;
        _budget = budget;
        Next();
    }

    /// <summary>Empty at the end of the text.</summary>
    public string Current { get; private set; } = "";

    public bool IsString => Current is ['"' or '\'', ..];

    public bool IsIdentifier => Current is [var first, ..] && (char.IsAsciiLetter(first) || first == '_');

    /// <summary>The token after the current one.</summary>
    public string Peek()
    {
        int start = _start;
        int end = _end;
        string current = Current;
        Next();
        string next = Current;
        _start = start;
        _end = end;
        Current = current;
        return next;
    }

    /// <summary>An integer in decimal, octal or hexadecimal notation, or null.</summary>
    public static Int128? ParseInteger(string word)
    {
        string digits = word.TrimStart('-');
        if (digits.Length is 0 or > 30) return null;
        Int128? number = digits switch
        {
            ['0', 'x' or 'X', .. var hex] =>
                Int128.TryParse($"0{hex}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out Int128 value) ? value : null,
            ['0', ..] => digits.All(static digit => digit is >= '0' and <= '7')
                ? digits.Aggregate(Int128.Zero, static (sum, digit) => sum * 8 + (digit - '0')) : null,
            _ => Int128.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out Int128 value) ? value : null,
        };
        return word[0] == '-' ? -number : number;
    }

    public bool Skip(string token)
    {
        if (Current != token) return false;
        Next();
        return true;
    }

    public void Expect(string token)
    {
        if (!Skip(token)) throw Expected($"'{token}'");
    }

    public string Identifier() => IsIdentifier ? Next() : throw Expected("a name");

    /// <summary>A name with dots, which may begin with one.</summary>
    public string QualifiedName()
    {
        StringBuilder name = new(Skip(".") ? "." : "");
        name.Append(Identifier());
        while (Skip(".")) name.Append('.').Append(Identifier());
        return name.ToString();
    }

    /// <summary>A number or an identifier, with its sign.</summary>
    public string Word()
    {
        // Release 0.2.0 stored the minus sign of its host's culture, in some cultures after a mark of direction.
        _ = Skip("\u200E") || Skip("\u200F") || Skip("\u061C");
        string sign = Skip("-") || Skip("\u2212") ? "-" : "";
        if (sign == "") Skip("+");
        return Current is [var first, ..] and not "." && (IsWordPart(first) || first == '.') ? sign + Next() : throw Expected("a value");
    }

    public int Integer() => ParseInteger(Word()) is { } number && number >= int.MinValue && number <= int.MaxValue
        ? (int)number : throw Reject("The number before this place must be an integer of 32 bits");

    /// <summary>The bytes of a string. Adjacent strings are joined.</summary>
    public byte[] String()
    {
        if (!IsString) throw Expected("a string");
        List<byte> bytes = [];
        for (; IsString; Next())
        {
            if (!ProtoStrings.TryUnescape(Current.AsSpan()[1..^1], bytes)) throw Reject("The string has an invalid escape sequence");
        }

        return [.. bytes];
    }

    public InvalidSchemaException Expected(string what) =>
        Reject($"Expected {what}, but found {(Current == "" ? "the end of the schema" : $"'{Excerpt.Of(Current)}'")}");

    public InvalidSchemaException Reject(string problem)
    {
        ReadOnlySpan<char> before = _text.AsSpan(0, _start);
        return new InvalidSchemaException($"{problem} (line {before.Count('\n') + 1}, column {_start - before.LastIndexOf('\n')}).");
    }

    private static bool IsWordPart(char letter) => char.IsAsciiLetterOrDigit(letter) || letter == '_';

    private char At(int index) => index < _text.Length ? _text[index] : '\0';

    private string Next()
    {
        _budget.Charge();
        SkipBlanks();
        char first = At(_end);
        if (_end < _text.Length) _end++;
        if (first is '"' or '\'')
        {
            for (; At(_end) != first; _end += At(_end) == '\\' ? 2 : 1)
            {
                if (_end >= _text.Length || At(_end) == '\n') throw Reject("The string has no closing quote");
            }

            _end++;
        }
        else if (char.IsAsciiDigit(first) || (first == '.' && char.IsAsciiDigit(At(_end))))
        {
            while (IsWordPart(At(_end)) || At(_end) == '.' || (At(_end) is '+' or '-' && At(_end - 1) is 'e' or 'E')) _end++;
        }
        else if (IsWordPart(first))
        {
            while (IsWordPart(At(_end))) _end++;
        }

        string previous = Current;
        Current = _text[_start.._end];
        return previous;
    }

    private void SkipBlanks()
    {
        while (true)
        {
            while (char.IsWhiteSpace(At(_end)) || At(_end) == '\uFEFF') _end++;
            _start = _end;
            if (At(_end) != '/' || At(_end + 1) is not ('/' or '*')) return;
            if (At(_end + 1) == '/')
            {
                while (_end < _text.Length && At(_end) is not ('\n' or '\r')) _end++;
                continue;
            }

            int close = _text.IndexOf("*/", _end + 2, StringComparison.Ordinal);
            _end = close >= 0 ? close + 2 : throw Reject("The comment has no end");
        }
    }
}
