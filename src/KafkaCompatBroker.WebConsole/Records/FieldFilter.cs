using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>
/// Selects records by comparisons such as <c>value.items[0].price &gt; 10 &amp;&amp; header.source == "web"</c>. And binds more tightly
/// than or. There is nothing else in the language, so its cost is linear in the size of a record.
/// </summary>
internal sealed partial class FieldFilter
{
    // Alternatives, each with comparisons that must all hold.
    private readonly List<List<Comparison>> _alternatives = [];

    /// <exception cref="RefusedCallException">The text is malformed.</exception>
    public FieldFilter(string text)
    {
        bool beginsAlternative = true;
        for (int at = 0; !text.AsSpan(at).IsWhiteSpace();)
        {
            Match match = ComparisonPattern().Match(text, at);
            if (!match.Success)
            {
                throw RefusedCallException.Invalid(
                    $"The filter cannot be read at character {at + 1}. Write comparisons such as value.status == \"FAILED\", "
                    + "key != null or header.source contains \"web\", joined by && or ||.");
            }

            if (beginsAlternative) _alternatives.Add([]);
            _alternatives[^1].Add(ComparisonOf(match));
            beginsAlternative = match.Groups["or"].Success;
            at += match.Length;
        }
    }

    public bool IsEmpty => _alternatives.Count == 0;

    public bool Matches(RecordView record, RecordDecoder decoder)
    {
        using Field key = new(isKey: true), value = new(isKey: false);
        foreach (List<Comparison> comparisons in _alternatives)
        {
            bool holds = true;
            for (int index = 0; holds && index < comparisons.Count; index++)
            {
                Comparison comparison = comparisons[index];
                holds = comparison.Holds(comparison.Source switch
                {
                    "key" => key.Find(record, decoder, comparison.Path),
                    "value" => value.Find(record, decoder, comparison.Path),
                    "offset" => record.Offset.ToString(CultureInfo.InvariantCulture),
                    "timestamp" => record.TimestampMs.ToString(CultureInfo.InvariantCulture),
                    _ => FindHeader(record, string.Join('.', comparison.Path)),
                });
            }

            if (holds) return true;
        }

        return IsEmpty;
    }

    private static string? FindHeader(RecordView record, string name)
    {
        string? last = null;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (Encoding.UTF8.GetString(header.Key) == name) last = header.HasValue ? ReadableText.Guess(header.Value).Text ?? "" : null;
        }

        return last;
    }

    private static Comparison ComparisonOf(Match match)
    {
        string literal = match.Groups["literal"].Value;
        return new(
            match.Groups["source"].Value, match.Groups["step"].Captures.ToArray(static step => Unquote(step.Value)),
            match.Groups["operator"].Value, literal == "null" ? null : Unquote(literal), match.Groups["number"].Success);

        static string Unquote(string text)
        {
            if (text[0] != '"') return text.Trim('\'');
            try
            {
                using JsonDocument json = JsonDocument.Parse(text);
                return json.RootElement.GetString()!;
            }
            catch (Exception cause) when (cause is JsonException or InvalidOperationException)
            {
                throw RefusedCallException.Invalid($"The filter has a malformed string: {text}");
            }
        }
    }

    [GeneratedRegex(
        """
        \G\s* ( (?<source>key|value|headers?) (\.(?<step>(?>[\w$@-]+)) | \[(?<step>[0-9]+|"(?>([^"\\]|\\.)*)"|'[^']*')\])*
              | (?<source>offset|timestamp) )
        \s* (?<operator>==|!=|<=|>=|<|>|\bcontains\b) \s*
        (?<literal>"(?>([^"\\]|\\.)*)" | '[^']*' | (?<number>-?[0-9]+(\.[0-9]+)?([eE][+-]?[0-9]+)?) | true | false | null)
        \s* (\z | (&& | \band\b | (?<or>\|\| | \bor\b)) (?=\s*\S))
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ComparisonPattern();

    private sealed record Comparison(string Source, string[] Path, string Operator, string? Literal, bool IsNumber)
    {
        /// <param name="found">Null for a field that is null or missing.</param>
        public bool Holds(string? found)
        {
            if (Operator == "contains") return Literal is not null && found?.Contains(Literal, StringComparison.OrdinalIgnoreCase) == true;
            int? order = found is null || Literal is null ? (found == Literal ? 0 : null)
                : IsNumber ? CompareNumbers(found, Literal) : string.CompareOrdinal(found, Literal);
            return Operator switch
            {
                "==" => order == 0,
                "!=" => order != 0,
                "<" => order < 0,
                "<=" => order <= 0,
                ">" => order > 0,
                _ => order >= 0,
            };
        }

        // Decimals keep 64-bit ids exact, but they round very small numbers to 0 and cannot hold very large ones.
        private static int? CompareNumbers(string left, string right) =>
            Parse<double>(left) is not { } approximate ? null
            : approximate.CompareTo(Parse<double>(right)!.Value) is not 0 and var order ? order
            : Nullable.Compare(Parse<decimal>(left), Parse<decimal>(right));

        private static T? Parse<T>(string text)
            where T : struct, System.Numerics.INumber<T> =>
            T.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out T number) && !T.IsNaN(number) ? number : null;
    }

    /// <summary>The key or value of one record, decoded and parsed at most once.</summary>
    private sealed class Field(bool isKey) : IDisposable
    {
        private bool _isDecoded;
        private string? _text;
        private JsonDocument? _json;

        public string? Find(RecordView record, RecordDecoder decoder, string[] path)
        {
            try
            {
                if (!_isDecoded)
                {
                    _isDecoded = true;
                    _text = decoder.Decode(record, isKey) is { } decoded ? decoded.Text ?? "" : null;
                    if (_text.AsSpan().TrimStart() is ['{' or '[' or '"', ..]) _json = JsonDocument.Parse(_text!);
                }

                return _json is not null ? Find(_json.RootElement, path) : path.Length == 0 ? _text : null;
            }
            catch (Exception cause) when (cause is JsonException or InvalidOperationException)
            {
                // It only looks like JSON, or has a string that is no valid Unicode.
                return path.Length == 0 ? _text : null;
            }
        }

        public void Dispose() => _json?.Dispose();

        private static string? Find(JsonElement element, string[] path)
        {
            foreach (string step in path)
            {
                if (element.ValueKind == JsonValueKind.Array && int.TryParse(step, out int index) && (uint)index < element.GetArrayLength())
                {
                    element = element[index];
                }
                else if (element.ValueKind != JsonValueKind.Object || !element.TryGetProperty(step, out element))
                {
                    return null;
                }
            }

            return element.ValueKind is JsonValueKind.String or JsonValueKind.Null ? element.GetString() : element.GetRawText();
        }
    }
}
