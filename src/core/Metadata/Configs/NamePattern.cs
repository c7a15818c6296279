using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>A regular expression that an operator gives for whole names. Matching takes time linear in the name.</summary>
public sealed class NamePattern
{
    private const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;

    private readonly Regex _whole;

    /// <exception cref="FormatException">The expression is invalid, or needs backtracking.</exception>
    public NamePattern(string expression)
    {
        try
        {
            // Parsed on its own first: inside the anchors, a)|(b would be valid and match every name that begins with a.
            _ = new Regex(expression, RegexOptions.CultureInvariant);
            _whole = new Regex($@"\A(?:{expression})\z", Options);
        }
        catch (RegexParseException invalid)
        {
            throw new FormatException($"it is not a valid regular expression ({invalid.Error})", invalid);
        }
        catch (NotSupportedException unsupported)
        {
            throw new FormatException("it is too large, or uses lookarounds or backreferences", unsupported);
        }
    }

    /// <summary>Accepts a property whose value is empty or a valid pattern.</summary>
    public static ConfigValidator Validator => new PatternRule();

    public bool Matches(string name) => _whole.IsMatch(name);

    private sealed class PatternRule : ConfigValidator
    {
        public override string Description => "";

        public override string? Check(ConfigDefinition definition, object? value)
        {
            if (value is not string { Length: > 0 } expression) return null;
            try
            {
                _ = new NamePattern(expression);
                return null;
            }
            catch (FormatException problem)
            {
                return definition.Invalid(expression, problem.Message);
            }
        }
    }
}
