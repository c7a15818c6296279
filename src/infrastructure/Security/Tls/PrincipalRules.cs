using KafkaCompatBroker.Security.Patterns;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// ssl.principal.mapping.rules: maps a certificate's subject to a principal name. A rule is DEFAULT (the whole subject) or
/// RULE:PATTERN/REPLACEMENT/, optionally followed by L or U for lower or upper case. The first rule whose pattern matches the whole subject
/// applies.
/// </summary>
public sealed class PrincipalRules
{
    /// <summary>The rules of kafka-broker cluster init, which make every node User:node.</summary>
    public const string OfNodes = "RULE:^CN=[^,]+,OU=Kafka node$/node/,DEFAULT";

    private const string Default = "DEFAULT";
    private const string RuleMark = "RULE:";

    private readonly List<Rule> _rules = [];

    /// <exception cref="FormatException">A rule cannot be read.</exception>
    public PrincipalRules(string text)
    {
        int at = 0;
        while (true)
        {
            while (at < text.Length && (char.IsWhiteSpace(text[at]) || text[at] == ',')) at++;
            if (at >= text.Length) break;
            _rules.Add(Read(text, ref at));
        }

        if (_rules.Count == 0) _rules.Add(new Rule(null, "", default));
    }

    /// <summary>The principal name for a subject; null when no rule matches.</summary>
    public string? NameOf(string subject)
    {
        foreach (Rule rule in _rules)
        {
            if (rule.Pattern is null) return subject;
            if (!rule.Pattern.Matches(subject)) continue;
            // Kafka searches the subject again to replace, and may then find shorter matches or several.
            return rule.Pattern.Replace(subject, rule.Replacement, replacesAll: true, keepsUnknownNumbers: true) is { } name
                ? JavaPattern.InCase(name, rule.Case) : null;
        }

        return null;
    }

    private static Rule Read(string text, ref int at)
    {
        int end;
        if (Follows(text, at, Default))
        {
            end = at + Default.Length;
            if (end < text.Length && text[end] != ',' && !char.IsWhiteSpace(text[end])) throw Unreadable(text, at);
            at = end;
            return new Rule(null, "", default);
        }

        if (!Follows(text, at, RuleMark)) throw Unreadable(text, at);
        int start = at;
        at += RuleMark.Length;
        string pattern = UpToSlash(text, ref at) ?? throw Unreadable(text, start);
        string replacement = UpToSlash(text, ref at) ?? throw Unreadable(text, start);
        char letters = at < text.Length && text[at] is 'L' or 'U' ? text[at++] : default;
        while (at < text.Length && char.IsWhiteSpace(text[at])) at++;
        if (at < text.Length && text[at] != ',') throw Unreadable(text, start);
        return new Rule(new JavaPattern(pattern), replacement, letters);
    }

    private static string? UpToSlash(string text, ref int at)
    {
        int start = at;
        for (; at < text.Length; at++)
        {
            if (text[at] == '\\') at++;
            else if (text[at] == '/') return text[start..at++];
        }

        return null;
    }

    private static bool Follows(string text, int at, string mark) => string.CompareOrdinal(text, at, mark, 0, mark.Length) == 0;

    private static FormatException Unreadable(string text, int at) => new(
        $"expected {Default} or {RuleMark}PATTERN/REPLACEMENT/[L|U], not {text[at..]}");

    private sealed record Rule(JavaPattern? Pattern, string Replacement, char Case);
}
