using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>One comparison of a filter: a field, an operator and a constant.</summary>
internal sealed partial class FieldComparison
{
    private const string TimeExamples = "\"2026-12-31\", \"2026-12-31 17:05\" or \"2026-12-31T17:05:09Z\"";

    private readonly string _operator;
    private readonly string? _literal;
    private readonly bool _isNumber;
    private readonly long? _timeMs;
    private readonly int _zoneOffsetMs;

    /// <param name="literal">As it is written.</param>
    /// <param name="zoneOffsets">By constant, the offset of dates without a zone, in it and in the records. UTC is the default.</param>
    /// <exception cref="RefusedCallException">No record can be compared like this.</exception>
    public FieldComparison(FieldPath path, string @operator, string literal, IReadOnlyDictionary<string, int> zoneOffsets)
    {
        Path = path;
        _operator = @operator;
        _literal = literal == "null" ? null : FieldPath.Unquote(literal);
        bool isQuoted = literal[0] is '"' or '\'', isOfRecord = path.Source is "offset" or "timestamp";
        if (_literal is null ? !IsEquality : literal is "true" or "false" && IsOrder)
        {
            throw RefusedCallException.Invalid($"{path.Text} {@operator} {literal}: {literal} can only be compared with == and !=.");
        }

        _isNumber = _literal is not null && ExactNumbers.Approximate(_literal) is not null && (!isQuoted || IsOrder || isOfRecord);
        _zoneOffsetMs = zoneOffsets.GetValueOrDefault(_literal ?? "");
        _timeMs = isQuoted ? TimeOf(_literal!) : null;
        if (!isOfRecord)
        {
            if (IsOrder && UnsortableDatePattern().IsMatch(_literal!)) throw RefusedCallException.Invalid(DateAdvice);
            return;
        }

        if (path.Source == "offset")
        {
            if (!_isNumber) throw RefusedCallException.Invalid($"offset is a number, and cannot be compared with {literal}.");
            return;
        }

        // A quoted year would be taken for a few seconds after 1970.
        if (_isNumber && !(isQuoted && _literal!.Length is 4 or 8)) return;
        if (_timeMs is not { } utcMs || !(IsOrder || (IsEquality && _literal!.Contains('.'))))
        {
            throw RefusedCallException.Invalid(
                $"timestamp {@operator} {literal} cannot be evaluated. Compare it by <, <=, > or >= with milliseconds since 1970, "
                + $"or with a time such as {TimeExamples}.");
        }

        _literal = utcMs.ToString(CultureInfo.InvariantCulture);
        _isNumber = true;
    }

    public FieldPath Path { get; }

    private bool IsEquality => _operator is "==" or "!=";

    private bool IsOrder => _operator[0] is '<' or '>';

    private string DateAdvice => $"{Path.Text} cannot be compared with \"{_literal}\" as a date. Write a date as {TimeExamples}.";

    /// <summary>Null if the field cannot be read or compared, or if the answer depends on a guess.</summary>
    /// <param name="doubt">Why the result is null.</param>
    public bool? Holds(FieldValue found, out string? doubt)
    {
        bool? holds = HoldsAsShown(found);
        doubt = holds is not null ? null
            : found.Problem ?? (NeedsDate(found.Text) ? DateAdvice
                : $"{Path.Text} is not {(_isNumber ? "a number" : _timeMs is null ? "a string" : "a date")}.");
        if (found.Guess is not { } guess || _literal is null) return holds;
        if (_operator is "==" or "contains" && guess.Readings.Any(IsLiteral)) return true;
        bool missesConstant = _operator == "!=" ? holds == true : holds == false;
        if (missesConstant) doubt = DoubtAbout(guess, _literal);
        return doubt is null ? holds : null;
    }

    /// <summary>Why a field that misses the constant as it is shown may still meet it; null if there is no reason to think so.</summary>
    private string? DoubtAbout(GuessedField guess, string constant)
    {
        Reading? other = Array.Find(guess.Readings, reading => IsOrder
            ? guess.Shown.IsNumber && reading.Suits(constant) && HoldsAsShown(new(reading.Text)) == true
            : IsLiteral(reading));
        if (other is not null) return $"{Path.Text} is shown as {guess.Shown.Format}, but may be {other.Format} {other.Text}.";

        // Bytes that seem to name an unknown schema are fairly taken for what the constant is.
        bool fitsConstant = guess.Shown.IsNumber ? ExactNumbers.Approximate(constant) is not null : Guid.TryParse(constant, out _);
        return fitsConstant && !guess.IsRegistryDown ? null : guess.Shown.Problem;
    }

    private bool IsLiteral(Reading reading) => reading.Is(_literal!) || (_isNumber && ExactNumbers.Compare(reading.Text, _literal!) == 0);

    private bool? HoldsAsShown(FieldValue found)
    {
        // What cannot be read is there, at least.
        bool isWhole = Path.Steps.Length == 0 || Path.Source is not ("key" or "value");
        if (found.Problem is not null) return _literal is null && isWhole ? _operator == "!=" : null;
        if (found.Text is not { } text || _literal is null) return IsEquality && (found.Text == _literal) == (_operator == "==");
        if (_operator == "contains") return HasLiteral(text) || (ReadableText.WithoutEscapes(text) is { } plain && HasLiteral(plain));
        if (IsEquality) return (_isNumber ? ExactNumbers.Compare(text, _literal) == 0 : text == _literal) == (_operator == "==");
        int? order = _isNumber ? ExactNumbers.Compare(text, _literal)
            : _timeMs is { } timeMs ? TimeOf(text)?.CompareTo(timeMs)
            : found.Kind == JsonValueKind.String && !NeedsDate(text) ? string.CompareOrdinal(text, _literal) : null;
        return order is null ? null : _operator switch { "<" => order < 0, "<=" => order <= 0, ">" => order > 0, _ => order >= 0 };
    }

    // The order of a time and any other text means nothing, except for a month such as 2026-12.
    private bool NeedsDate(string? text) => _timeMs is null && text is not null && TimePattern().IsMatch(text)
        && _literal is [_, ..] && !MonthPattern().IsMatch(_literal);

    private bool HasLiteral(string text) => text.Contains(_literal!, StringComparison.OrdinalIgnoreCase);

    private long? TimeOf(string text) => TimePattern().Match(text) is { Success: true } match
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time.ToUnixTimeMilliseconds() - (match.Groups["zone"].Success ? 0 : _zoneOffsetMs) : null;

    [GeneratedRegex(
        @"\A[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]{1,9})?)?(?<zone>Z|[+-][0-9]{2}:?[0-9]{2})?)?\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex TimePattern();

    [GeneratedRegex(@"\A[0-9]{4}-(0[1-9]|1[0-2])\z")]
    private static partial Regex MonthPattern();

    // With the year last, or without leading zeros, the order of the texts is not that of the dates, whatever the records have.
    [GeneratedRegex(
        @"\A([0-9]{1,2}[./-][0-9]{1,2}[./-][0-9]{4}|[0-9]{4}[/-]([0-9][/-][0-9]{1,2}|[0-9]{2}[/-][0-9]))(\z|[T ,])",
        RegexOptions.ExplicitCapture)]
    private static partial Regex UnsortableDatePattern();
}
