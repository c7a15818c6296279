using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>
/// Selects records by comparisons such as <c>value.items[0].price &gt; 10 &amp;&amp; header.source == "web"</c>. And binds more tightly
/// than or. There is nothing else in the language, so its cost is linear in the size of a record. For one thread.
/// </summary>
internal sealed partial class FieldFilter
{
    // Alternatives, each with comparisons that must all hold.
    private readonly List<List<FieldComparison>> _alternatives = [];

    /// <param name="zoneOffsets">For each date in the text, the milliseconds by which the user's zone is then ahead of UTC.</param>
    /// <exception cref="RefusedCallException">The text is malformed.</exception>
    public FieldFilter(string text, Dictionary<string, int>? zoneOffsets = null)
    {
        bool beginsAlternative = true;
        for (int at = 0; !text.AsSpan(at).IsWhiteSpace();)
        {
            Match match = ComparisonPattern().Match(text, at);
            if (!match.Groups["end"].Success)
            {
                int position = text.Length - text.AsSpan(at + match.Length).TrimStart().Length + 1;
                throw RefusedCallException.Invalid(
                    $"The filter cannot be read at character {position}. Write comparisons such as value.status == \"FAILED\", "
                    + "key != null or header.source contains \"web\", joined by && or ||.");
            }

            if (beginsAlternative) _alternatives.Add([]);
            _alternatives[^1].Add(
                new(FieldPath.Of(match), match.Groups["operator"].Value, match.Groups["literal"].Value, zoneOffsets ?? []));
            beginsAlternative = match.Groups["or"].Success;
            at += match.Length;
        }
    }

    public bool IsEmpty => _alternatives.Count == 0;

    /// <summary>Why the last record that did not match could not be evaluated; null if it is known not to match.</summary>
    public string? Doubt { get; private set; }

    public bool Matches(RecordView record, RecordDecoder decoder)
    {
        Doubt = null;
        if (IsEmpty) return true;
        RecordFields fields = new(decoder);
        foreach (List<FieldComparison> comparisons in _alternatives)
        {
            bool? holds = true;
            string? doubt = null;
            for (int index = 0; holds != false && index < comparisons.Count; index++)
            {
                FieldValue found = fields.Find(record, comparisons[index].Path);
                bool? verdict = comparisons[index].Holds(found, out string? reason);
                if (verdict is null) doubt ??= reason;
                holds &= verdict;
            }

            if (holds == true) return true;
            if (holds is null) Doubt ??= doubt;
        }

        return false;
    }

    [GeneratedRegex(
        @"\G\s*" + FieldPath.Pattern + """
        \s* (?<operator>==|!=|<=|>=|<|>|\bcontains\b) \s*
        (?<literal>"(?>([^"\\]|\\.)*)" | '[^']*' | -?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]+)? | true | false | null)
        \s* (?<end>\z | (&& | \band\b | (?<or>\|\| | \bor\b)) (?=\s*\S))?
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ComparisonPattern();
}
