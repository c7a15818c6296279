using System.Globalization;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Patterns;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>
/// sasl.kerberos.principal.to.local.rules: maps NAME[/HOST]@REALM to a principal name. DEFAULT yields NAME in the default realm.
/// RULE:[PARTS:FORM](FILTER)s/OLD/NEW/g/L formats a name with that number of parts ($0 is the realm), and applies the substitution if the
/// result matches the filter.
/// </summary>
public sealed partial class KerberosRules
{
    // The result of a rule whose replacement is invalid. It ends the search, as in Kafka, and no name with this character is accepted.
    private const string Refused = "@";

    private readonly Func<string[], string?>[] _rules;

    /// <exception cref="FormatException">A rule cannot be read.</exception>
    public KerberosRules(IEnumerable<string> rules, string defaultRealm) => _rules =
        rules.ToArray(rule => rule == "DEFAULT" ? parts => parts[0] == defaultRealm ? parts[1] : null : Read(rule));

    /// <summary>The name from the first matching rule; null when no rule matches, or the result still contains a host or a realm.</summary>
    public string? NameOf(string principal)
    {
        // A backslash hides a separator: such a name could pass for another.
        if (principal.Contains('\\', StringComparison.Ordinal) || principal.Split('@') is not [var name, var realm]) return null;
        string[] parts = [realm, .. name.Split('/')];
        if (parts.Length > 3) return null;
        try
        {
            string? local = _rules.Select(rule => rule(parts)).FirstOrDefault(static found => found is not null);
            return local.AsSpan().ContainsAny('/', '@') ? null : local;
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private static Func<string[], string?> Read(string text)
    {
        GroupCollection rule = Syntax().Match(text) is { Success: true } match
            ? match.Groups : throw new FormatException($"expected DEFAULT or RULE:[PARTS:FORM](FILTER)s/OLD/NEW/, not {text}");
        int count = Number(rule["parts"]);
        string form = rule["form"].Value;
        bool replacesAll = rule["all"].Success;
        char letters = rule["case"].Value.FirstOrDefault();
        if (Part().Matches(form).Any(part => Number(part.Groups[1]) > count))
        {
            throw new FormatException($"{text} uses more parts than it has");
        }

        JavaPattern? filter = rule["filter"].Success ? new JavaPattern(rule["filter"].Value) : null;
        JavaPattern? old = rule["old"].Success ? new JavaPattern(rule["old"].Value) : null;
        string replacement = rule["new"].Value;
        return parts =>
        {
            if (parts.Length != count + 1) return null;
            string name = Part().Replace(form, part => parts[Number(part.Groups[1])]);
            if (filter?.Matches(name) == false) return null;
            return JavaPattern.InCase(
                old is null ? name : old.Replace(name, replacement, replacesAll, keepsUnknownNumbers: false) ?? Refused, letters);
        };
    }

    private static int Number(Group digit) => int.Parse(digit.ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"\ARULE:\[(?<parts>[0-9]):(?<form>.*?)\](\((?<filter>.*?)\))?(s/(?<old>[^/]*)/(?<new>[^/]*)/(?<all>g)?)?/?(?<case>[LU])?\z")]
    private static partial Regex Syntax();

    [GeneratedRegex(@"\$([0-9])")]
    private static partial Regex Part();
}
