using System.Globalization;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>Compares numbers as they are written, with any number of digits.</summary>
internal static class ExactNumbers
{
    /// <summary>Null for a text that is no number.</summary>
    public static double? Approximate(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double value) && !double.IsNaN(value) ? value : null;

    /// <summary>Null if either is no number.</summary>
    public static int? Compare(string left, string right)
    {
        if (Approximate(left) is not { } one || Approximate(right) is not { } other) return null;

        // Rounding keeps the order, so the digits matter only if both round to the same double.
        if (one.CompareTo(other) is not 0 and var order) return order;
        (int sign, double exponent, string digits) = Normalize(left);
        (int otherSign, double otherExponent, string otherDigits) = Normalize(right);
        if (sign != otherSign) return sign.CompareTo(otherSign);
        return sign * (exponent.CompareTo(otherExponent) is not 0 and var larger ? larger : string.CompareOrdinal(digits, otherDigits));
    }

    /// <summary>As ±0.DIGITS × 10^EXPONENT, without zeros at either end of the digits.</summary>
    private static (int Sign, double Exponent, string Digits) Normalize(string number)
    {
        string[] parts = number.Trim().Split('e', 'E');
        string[] sides = parts[0].TrimStart('+', '-').Split('.');
        string digits = string.Concat(sides).TrimStart('0');
        int wholeDigits = digits.Length - (sides is [_, var fraction] ? fraction.Length : 0);
        double exponent = wholeDigits + (parts is [_, var written] ? Approximate(written) ?? 0 : 0);
        return (digits == "" ? 0 : parts[0].StartsWith('-') ? -1 : 1, exponent, digits.TrimEnd('0'));
    }
}
