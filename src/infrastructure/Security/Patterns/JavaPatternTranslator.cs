using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.Patterns;

/// <summary>
/// Rewrites a pattern of java.util.regex for .NET. The result depends on no flag and no predefined class of .NET: character classes are
/// spelled out as ranges, and named groups become numbered ones, because .NET would number them after all others.
/// </summary>
internal sealed partial class JavaPatternTranslator(string pattern)
{
    private const int NestingMax = 50;
    private const string FlagLetters = "idmsuxU";
    private const string NotInsideCrLf = @"(?!(?<=\r)\n)";

    private readonly string _text = EscapeQuotations(pattern);
    private readonly Dictionary<string, int> _groupNumbers = new(StringComparer.Ordinal);
    private string _flags = "";
    private int _at;

    public int GroupCount { get; private set; }

    public IReadOnlyDictionary<string, int> GroupNumbers => _groupNumbers;

    private string LineTerminators => Has('d') ? "\n" : "\n\r\u0085\u2028\u2029";

    private string EndOfLastLine => Has('d') ? @"(?=\n?\z)" : $@"(?:(?=(?:\r\n|[{LineTerminators}])?\z){NotInsideCrLf})";

    /// <exception cref="FormatException">The pattern is invalid, or uses a construct that has no translation.</exception>
    public string Translate()
    {
        string translated = Alternatives(depth: 0);
        return _at == _text.Length ? translated : throw new FormatException("a ')' closes no group");
    }

    private static string EscapeQuotations(string pattern) => QuotationOrEscape().Replace(pattern, static match =>
        match.Groups[1].Success ? string.Concat(match.Groups[1].Value.EnumerateRunes().Select(static rune => $@"\x{{{rune.Value:X}}}"))
        : match.Value);

    private string Alternatives(int depth)
    {
        if (depth > NestingMax) throw new FormatException("groups are nested too deeply");
        StringBuilder result = new();
        while (Peek() is not (null or ')'))
        {
            if (Take("|")) result.Append('|');
            else if (Atom(depth) is { } atom) result.Append(Quantified(atom));
        }

        return result.ToString();
    }

    /// <summary>Null for a group that only sets flags.</summary>
    private string? Atom(int depth) => Next() switch
    {
        '(' => Group(depth),
        '[' => JavaCharacterSets.ToPattern(CharacterClass(depth)),
        '\\' => Escape(),
        '.' => JavaCharacterSets.ToPattern(NoneOf(Has('s') ? "" : LineTerminators)),
        '^' => Has('m') ? $@"(?:(?:\A|(?<=[{LineTerminators}]){NotInsideCrLf})(?!\z))" : @"(?:\A)",
        '$' => Has('m') ? $@"(?:(?=[{LineTerminators}]|\z){(Has('d') ? "" : NotInsideCrLf)})" : EndOfLastLine,
        ('*' or '+' or '?' or '{') and var quantifier => throw new FormatException($"'{quantifier}' repeats nothing"),
        var first when char.IsHighSurrogate(first) => $"(?:{Literal(first)}{Literal(Next())})",
        var letter => Literal(letter),
    };

    private string Quantified(string atom)
    {
        if (Peek() is not ('*' or '+' or '?' or '{')) return atom;
        string repeated = atom + Read(Quantifier(), "a repetition").Value;
        return Take("?") ? repeated + "?" : Take("+") ? $"(?>{repeated})" : repeated;
    }

    private string? Group(int depth)
    {
        string outerFlags = _flags;
        string? opening = Array.Find(["?:", "?=", "?!", "?>", "?<=", "?<!"], Take);
        if (opening is null && Take("?<"))
        {
            string name = Read(GroupName(), "the name of a group").Groups[1].Value;
            if (!_groupNumbers.TryAdd(name, ++GroupCount)) throw new FormatException($"two groups have the name {name}");
        }
        else if (opening is null && Take("?"))
        {
            ReadFlags();
            // Flags without a body hold until the enclosing group ends.
            if (Take(")")) return null;
            opening = Take(":") ? "?:" : throw new FormatException("a group has an unknown flag");
        }
        else if (opening is null)
        {
            GroupCount++;
        }

        string body = Alternatives(depth + 1);
        if (!Take(")")) throw new FormatException("a ')' is missing");
        _flags = outerFlags;
        return $"({opening}{body})";
    }

    private void ReadFlags()
    {
        bool turnsOn = true;
        while (Peek() is { } flag && (FlagLetters.Contains(flag, StringComparison.Ordinal) || (turnsOn && flag == '-')))
        {
            _at++;
            string flags = flag == 'U' ? "Uu" : $"{flag}";
            if (flag == '-') turnsOn = false;
            else _flags = string.Concat(turnsOn ? _flags.Union(flags) : _flags.Except(flags));
        }
    }

    private string Escape()
    {
        char letter = Next();
        switch (letter)
        {
            case 'A' or 'G' or 'z':
                return $@"(?:\{letter})";
            case 'Z':
                return EndOfLastLine;
            case 'R':
                return @"(?:\r\n|[\n-\r\u0085\u2028\u2029])";
            case 'b' or 'B':
                string word = JavaCharacterSets.ToPattern(JavaCharacterSets.OfEscape('w', Has('U'))!);
                return $"(?{(letter == 'b' ? '=' : '!')}(?<={word})(?!{word})|(?<!{word})(?={word}))";
            case 'k':
                return Take("<") && _groupNumbers.TryGetValue(Read(GroupName(), "the name of a group").Groups[1].Value, out int named)
                    ? BackReference(named) : throw new FormatException(@"\k names no group");
            case >= '1' and <= '9':
                int group = letter - '0';
                while (_at < _text.Length && char.IsAsciiDigit(_text[_at]) && (group * 10) + _text[_at] - '0' <= GroupCount)
                {
                    group = (group * 10) + Next() - '0';
                }

                return BackReference(group);
            default:
                return EscapedSet(letter) is { } set ? JavaCharacterSets.ToPattern(set)
                    : $"(?:{string.Concat(EscapedCharacter(letter).Select(Literal))})";
        }
    }

    private string BackReference(int group) => $@"(?{(Has('i') ? "i" : "")}:\k<{group}>)";

    private Predicate<char>? EscapedSet(char letter)
    {
        if (letter is not ('p' or 'P')) return JavaCharacterSets.OfEscape(letter, Has('U'));
        string name = Read(PropertyName(), "the name of a character class").Groups["name"].Value;
        Predicate<char> set = InAnyCase(JavaCharacterSets.OfProperty(name, Has('U')));
        return letter == 'p' ? set : next => !set(next);
    }

    /// <summary>One character, or two surrogates.</summary>
    private string EscapedCharacter(char letter)
    {
        int code = letter switch
        {
            't' => '\t',
            'n' => '\n',
            'r' => '\r',
            'f' => '\f',
            'a' => '\a',
            'e' => '\e',
            'c' => Next() ^ 64,
            '0' => Convert.ToInt32(Read(Octal(), "an octal escape").Value, 8),
            'x' => Convert.ToInt32(Read(Hexadecimal(), "a hexadecimal escape").Groups["digits"].Value, 16),
            'u' => Convert.ToInt32(Read(FourDigits(), "a Unicode escape").Value, 16),
            _ => char.IsAsciiLetterOrDigit(letter) ? throw new FormatException($@"\{letter} is not supported") : letter,
        };
        return code <= char.MaxValue ? $"{(char)code}"
            : Rune.IsValid(code) ? char.ConvertFromUtf32(code) : throw new FormatException("a hexadecimal escape is too large");
    }

    /// <summary>Brackets nest, which gives the union; <c>&amp;&amp;</c> gives the intersection; a leading ^ negates the whole.</summary>
    private Predicate<char> CharacterClass(int depth)
    {
        if (depth > NestingMax) throw new FormatException("brackets are nested too deeply");
        bool isNegated = Take("^");
        List<List<Predicate<char>>> operands = [[]];
        for (bool isFirst = true; isFirst || !Take("]"); isFirst = false)
        {
            if (Take("&&")) operands.Add([]);
            else operands[^1].Add(Take("[") ? CharacterClass(depth + 1) : ClassMember());
        }

        Predicate<char>[] unions = operands.Where(static members => members.Count > 0).ToArray(Union);
        Predicate<char> anyLacks = Union([.. unions.Select(static union => (Predicate<char>)(next => !union(next)))]);
        return next => anyLacks(next) == isNegated;
    }

    private Predicate<char> ClassMember()
    {
        Peek();
        char first = Next();
        if (first == '\\')
        {
            char letter = Next();
            if (EscapedSet(letter) is { } set) return set;
            first = EscapedCharacter(letter)[0];
        }

        char last = first;
        if (Peek() == '-' && _at + 1 < _text.Length && _text[_at + 1] is not ('[' or ']'))
        {
            _at++;
            last = Take("\\") ? EscapedCharacter(Next())[0] : Next();
        }

        if (char.IsSurrogate(first) || char.IsSurrogate(last)) throw new FormatException("brackets hold a character beyond U+FFFF");
        return last >= first ? InAnyCase(next => next >= first && next <= last) : throw new FormatException("a range runs backwards");
    }

    private string Literal(char letter) =>
        $"[{string.Concat(CasesOf(letter).Distinct().Select(static form => $@"\u{(int)form:X4}"))}]";

    private char[] CasesOf(char letter) => Has('i') && (Has('u') || char.IsAscii(letter))
        ? [letter, char.ToLowerInvariant(letter), char.ToUpperInvariant(letter)] : [letter];

    // Without the flag u, Java ignores the case of ASCII letters only.
    private Predicate<char> InAnyCase(Predicate<char> set)
    {
        bool isUnicode = Has('u');
        return !Has('i') ? set : next =>
            set(next) || ((isUnicode || char.IsAscii(next)) && (set(char.ToLowerInvariant(next)) || set(char.ToUpperInvariant(next))));
    }

    private static Predicate<char> NoneOf(string letters) => next => !letters.Contains(next, StringComparison.Ordinal);

    private static Predicate<char> Union(List<Predicate<char>> sets) => next =>
    {
        foreach (Predicate<char> set in sets)
        {
            if (set(next)) return true;
        }

        return false;
    };

    private bool Has(char flag) => _flags.Contains(flag, StringComparison.Ordinal);

    /// <summary>The next character that counts: with the flag x, blanks and comments are skipped first.</summary>
    private char? Peek()
    {
        if (Has('x')) _at += BlanksAndComments().Match(_text, _at).Length;
        return _at < _text.Length ? _text[_at] : null;
    }

    private char Next() => _at < _text.Length ? _text[_at++] : throw new FormatException("it ends too early");

    private bool Take(string expected)
    {
        Peek();
        if (!_text.AsSpan(_at).StartsWith(expected)) return false;
        _at += expected.Length;
        return true;
    }

    private Match Read(Regex syntax, string what)
    {
        Match match = syntax.Match(_text, _at);
        _at += match.Success ? match.Length : throw new FormatException($"{what} is malformed");
        return match;
    }

    [GeneratedRegex(@"\\Q(.*?)(?:\\E|\z)|\\.", RegexOptions.Singleline)]
    private static partial Regex QuotationOrEscape();

    [GeneratedRegex(@"\G(?:[ \t-\r]|#[^\n\r]*)*")]
    private static partial Regex BlanksAndComments();

    [GeneratedRegex(@"\G(?:[*+?]|\{[0-9]{1,4}(?:,[0-9]{0,4})?\})")]
    private static partial Regex Quantifier();

    [GeneratedRegex(@"\G([A-Za-z][A-Za-z0-9]*)>")]
    private static partial Regex GroupName();

    [GeneratedRegex(@"\G(?:\{(?<name>[^}]+)\}|(?<name>[A-Z]))")]
    private static partial Regex PropertyName();

    [GeneratedRegex(@"\G(?:[0-3][0-7]{2}|[0-7]{1,2})")]
    private static partial Regex Octal();

    [GeneratedRegex(@"\G(?:(?<digits>[0-9A-Fa-f]{2})|\{(?<digits>[0-9A-Fa-f]{1,6})\})")]
    private static partial Regex Hexadecimal();

    [GeneratedRegex(@"\G[0-9A-Fa-f]{4}")]
    private static partial Regex FourDigits();
}
