using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas;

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
        Field key = new(isKey: true), value = new(isKey: false);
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

    /// <summary>The key or value of one record, decoded at most once. No tree is built, which would take many times its size.</summary>
    private sealed class Field(bool isKey)
    {
        private const int BytesPerStep = 16;

        private bool _isDecoded;
        private string? _text;
        private byte[]? _json;

        public string? Find(RecordView record, RecordDecoder decoder, string[] path)
        {
            if (!_isDecoded)
            {
                _isDecoded = true;
                _text = decoder.Decode(record, isKey) is { } decoded ? decoded.Text ?? "" : null;
                if (_text.AsSpan().TrimStart() is ['{' or '[' or '"', ..]) _json = Encoding.UTF8.GetBytes(_text!);
            }

            try
            {
                return _json is not null ? Find(_json, path, decoder.Budget) : path.Length == 0 ? _text : null;
            }
            catch (Exception cause) when (cause is JsonException or InvalidOperationException)
            {
                // It only looks like JSON, or has a string that is no valid Unicode.
                return path.Length == 0 ? _text : null;
            }
        }

        private static string? Find(ReadOnlySpan<byte> json, ReadOnlySpan<string> path, WorkBudget budget)
        {
            budget.Charge(json.Length / BytesPerStep);
            Utf8JsonReader reader = new(json);
            reader.Read();
            if (path.IsEmpty)
            {
                string? text = reader.TokenType is JsonTokenType.String or JsonTokenType.Null
                    ? reader.GetString() : Encoding.UTF8.GetString(json[Skip(ref reader)]);

                // Throws if anything but white space follows.
                reader.Read();
                return text;
            }

            if (reader.TokenType is not (JsonTokenType.StartArray or JsonTokenType.StartObject)) return null;
            bool isArray = reader.TokenType == JsonTokenType.StartArray;
            int wanted = int.TryParse(path[0], out int number) ? number : -1;
            Range? found = null;
            for (int index = 0; reader.Read() && reader.CurrentDepth > 0; index++)
            {
                bool isWanted = isArray ? index == wanted : reader.ValueTextEquals(path[0]);
                if (!isArray) reader.Read();
                Range value = Skip(ref reader);
                if (isWanted) found = value;
            }

            return found is { } range ? Find(json[range], path[1..], budget) : null;
        }

        private static Range Skip(ref Utf8JsonReader reader)
        {
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            return start..(int)reader.BytesConsumed;
        }
    }
}
