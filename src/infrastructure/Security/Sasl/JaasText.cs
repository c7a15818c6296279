using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>One login module with its options, as Java's JAAS configuration names it.</summary>
public sealed record JaasModule(string ClassName, IReadOnlyDictionary<string, string> Options)
{
    /// <summary>An option, or null.</summary>
    public string? Option(string name) => Options.GetValueOrDefault(name);

    public bool IsOn(string name) => bool.TryParse(Option(name), out bool isOn) && isOn;

    /// <summary>The options whose names have a prefix, each by the rest of its name.</summary>
    public IEnumerable<(string Name, string Value)> OptionsUnder(string prefix) => Options
        .Where(option => option.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Select(option => (option.Key[prefix.Length..], option.Value));
}

/// <summary>
/// Reads JAAS configuration: <c>CLASS required NAME="VALUE" ...;</c> in a property, and contexts <c>NAME { ... };</c> in a file. Text is
/// read by Java's rules first; text that Java would reject gets a second, lenient reading (see <see cref="JaasTokenizer"/>).
/// </summary>
public sealed partial class JaasText
{
    private static readonly string[] Flags = ["required", "requisite", "sufficient", "optional"];

    private readonly JaasTokenizer _tokens;
    private readonly Func<string, string?>? _variable;

    private JaasText(JaasTokenizer tokens, Func<string, string?>? variable)
    {
        _tokens = tokens;
        _variable = variable;
    }

    /// <summary>Reads the value of a property, which holds one module.</summary>
    /// <exception cref="FormatException">It does not; the message never repeats a value.</exception>
    public static JaasModule ReadModule(string text) => Read(text, variable: null, static reader =>
    {
        JaasModule module = reader.Module(reader._tokens.Next() ?? throw new FormatException("no login module is named"));
        return reader._tokens.Next() is null ? module : throw new FormatException("there must be one login module only");
    });

    /// <summary>Reads a file: the modules of each context, by its name.</summary>
    /// <param name="text">The contents of the file.</param>
    /// <param name="variable">Resolves <c>${NAME}</c> in a value; Java expands these in files only.</param>
    /// <exception cref="FormatException">The file is malformed; the message never repeats a value.</exception>
    public static ILookup<string, JaasModule> ReadFile(string text, Func<string, string?>? variable = null) =>
        Read(text, variable, static reader => reader.Contexts());

    /// <summary>Replaces each <c>${NAME}</c>. Java leaves <c>${{NAME}}</c> as it is.</summary>
    /// <exception cref="FormatException">A variable is not set: its name must not become a password.</exception>
    internal static string Expand(string value, Func<string, string?> variable)
    {
        string expanded = Variable().Replace(value, match => !match.Groups["name"].Success ? match.Value
            : variable(match.Groups["name"].Value)
                ?? throw new FormatException("a value has a ${NAME} for which there is no -DNAME=VALUE in KAFKA_OPTS"));
        return expanded.Length > 0 || value.Length == 0 ? expanded : throw new FormatException("a value is a ${NAME} that is empty");
    }

    private static T Read<T>(string text, Func<string, string?>? variable, Func<JaasText, T> read)
    {
        try
        {
            return read(new JaasText(new JaasTokenizer(text, isStrict: true), variable));
        }
        catch (FormatException)
        {
            return read(new JaasText(new JaasTokenizer(text, isStrict: false), variable));
        }
    }

    private ILookup<string, JaasModule> Contexts()
    {
        List<(string Context, JaasModule Module)> modules = [];
        while (_tokens.Next() is { } name)
        {
            Expect("{");
            for (JaasToken token = Required("}"); !token.Is("}"); token = Required("}")) modules.Add((name.Text, Module(token)));
            Expect(";");
        }

        return modules.ToLookup(static entry => entry.Context, static entry => entry.Module, StringComparer.Ordinal);
    }

    private JaasModule Module(JaasToken className)
    {
        if (!Flags.Contains(Required("a flag such as required").Text, StringComparer.OrdinalIgnoreCase))
        {
            throw new FormatException($"after the class of a login module there must be one of {string.Join(", ", Flags)}");
        }

        Dictionary<string, string> options = new(StringComparer.Ordinal);
        for (JaasToken name = Required(";"); !name.Is(";"); name = Required(";"))
        {
            if (name.IsMark) throw new FormatException("an option must begin with its name");
            Expect("=");
            JaasToken value = Required("a value");
            if (value.IsMark) throw new FormatException("an option has no value");
            options[name.Text] = _variable is null ? value.Text : Expand(value.Text, _variable);
        }

        return new JaasModule(className.Text, options);
    }

    private void Expect(string mark)
    {
        if (!Required(mark).Is(mark)) throw new FormatException($"'{mark}' is missing");
    }

    private JaasToken Required(string what) => _tokens.Next() ?? throw new FormatException($"the text ends where {what} is missing");

    [GeneratedRegex(@"\$\{(?:\{.*?(?:\}\}|\z)|(?<name>[^}]*)\})", RegexOptions.Singleline)]
    private static partial Regex Variable();
}
