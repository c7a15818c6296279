using System.Text;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>One login module with its options, as Java's JAAS configuration names it.</summary>
public sealed record JaasModule(string ClassName, IReadOnlyDictionary<string, string> Options)
{
    /// <summary>An option, or null.</summary>
    public string? Option(string name) => Options.GetValueOrDefault(name);

    public bool IsOn(string name) => bool.TryParse(Option(name), out bool isOn) && isOn;

    /// <summary>The options whose names begin alike, each by the rest of its name.</summary>
    public IEnumerable<(string Name, string Value)> OptionsUnder(string prefix) =>
        Options.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(one => (one.Key[prefix.Length..], one.Value));
}

/// <summary>
/// Reads JAAS configuration: <c>CLASS required NAME="VALUE" ...;</c> in a property, and contexts <c>NAME { ... };</c> in a file. Strings
/// may be quoted either way and hold escapes, comments are left out, and lines break anywhere.
/// </summary>
public sealed class JaasText
{
    private static readonly string[] Flags = ["required", "requisite", "sufficient", "optional"];

    private readonly string _text;
    private readonly Func<string, string?>? _variable;
    private int _at;

    private JaasText(string text, Func<string, string?>? variable = null) => (_text, _variable) = (text, variable);

    /// <summary>Reads the value of a property, which holds one module.</summary>
    /// <exception cref="FormatException">It does not; the message never repeats a value.</exception>
    public static JaasModule ReadModule(string text)
    {
        JaasText reader = new(text);
        JaasModule module = reader.Module(reader.Next() ?? throw new FormatException("no login module is named"));
        return reader.Next() is null ? module : throw new FormatException("there must be one login module only");
    }

    /// <summary>Reads a file: the modules of each context, by its name.</summary>
    /// <param name="text">What is in it.</param>
    /// <param name="variable">What <c>${NAME}</c> in a value stands for; Java knows these in files only.</param>
    /// <exception cref="FormatException">It is no such file; the message never repeats a value.</exception>
    public static ILookup<string, JaasModule> ReadFile(string text, Func<string, string?>? variable = null)
    {
        List<(string Context, JaasModule Module)> modules = [];
        JaasText reader = new(text, variable);
        while (reader.Next() is { } name)
        {
            reader.Expect("{");
            for (Token token = reader.Required("}"); !token.Is("}"); token = reader.Required("}"))
                modules.Add((name.Text, reader.Module(token)));
            reader.Expect(";");
        }

        return modules.ToLookup(static one => one.Context, static one => one.Module, StringComparer.Ordinal);
    }

    private JaasModule Module(Token className)
    {
        Token flag = Required("a flag such as required");
        if (!Flags.Contains(flag.Text, StringComparer.OrdinalIgnoreCase))
            throw new FormatException($"after the class of a login module there must be one of {string.Join(", ", Flags)}");
        Dictionary<string, string> options = new(StringComparer.Ordinal);
        for (Token name = Required(";"); !name.Is(";"); name = Required(";"))
        {
            if (name.IsMark) throw new FormatException("an option must begin with its name");
            Expect("=");
            Token value = Required("a value");
            options[name.Text] = value.IsMark ? throw new FormatException("an option has no value") : Expand(value.Text);
        }

        return new JaasModule(className.Text, options);
    }

    // One that nobody has set is refused, as in Java: its name must not become a password.
    private string Expand(string value)
    {
        int open = value.IndexOf("${", StringComparison.Ordinal), close = value.IndexOf('}', open + 1);
        if (_variable is null || open < 0 || close < 0) return value;
        string name = value[(open + 2)..close];
        string filling = name.StartsWith('{') ? value[open..(close + 1)]
            : _variable(name) ?? throw new FormatException("a value has a ${NAME} for which there is no -DNAME=VALUE in KAFKA_OPTS");
        return value[..open] + filling + Expand(value[(close + 1)..]);
    }

    private void Expect(string mark)
    {
        if (!Required(mark).Is(mark)) throw new FormatException($"'{mark}' is missing");
    }

    private Token Required(string what) => Next() ?? throw new FormatException($"the text ends where {what} is missing");

    private Token? Next()
    {
        SkipBlanks();
        if (_at >= _text.Length) return null;
        char first = _text[_at];
        if (first is '"' or '\'') return new Token(Quoted(first), IsMark: false);
        if (IsMark(first))
        {
            _at++;
            return new Token(first.ToString(), IsMark: true);
        }

        int start = _at;
        while (_at < _text.Length && !char.IsWhiteSpace(_text[_at]) && !IsMark(_text[_at])) _at++;
        return new Token(_text[start.._at], IsMark: false);
    }

    private string Quoted(char quote)
    {
        StringBuilder value = new();
        for (_at++; _at < _text.Length && _text[_at] != quote; _at++)
        {
            char letter = _text[_at];
            if (letter == '\\' && ++_at < _text.Length)
            {
                letter = _text[_at] switch
                {
                    'n' => '\n',
                    't' => '\t',
                    'r' => '\r',
                    'b' => '\b',
                    'f' => '\f',
                    var other => other,
                };
            }

            value.Append(letter);
        }

        if (_at >= _text.Length) throw new FormatException("a quotation mark is missing");
        _at++;
        return value.ToString();
    }

    private void SkipBlanks()
    {
        while (_at < _text.Length)
        {
            if (char.IsWhiteSpace(_text[_at])) _at++;
            else if (Follows("//")) _at = Math.Min(End("\n"), End("\r"));
            else if (Follows("/*")) _at = End("*/");
            else return;
        }
    }

    private bool Follows(string mark) => string.CompareOrdinal(_text, _at, mark, 0, mark.Length) == 0;

    private int End(string mark) =>
        _text.IndexOf(mark, _at + 2, StringComparison.Ordinal) is >= 0 and var end ? end + mark.Length : _text.Length;

    private static bool IsMark(char letter) => letter is '{' or '}' or ';' or '=';

    private sealed record Token(string Text, bool IsMark)
    {
        public bool Is(string mark) => IsMark && Text == mark;
    }
}
