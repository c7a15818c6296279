using System.Globalization;

namespace KafkaCompatBroker.Protocol.Types;

/// <summary>Formats doubles as Java does, because scripts read quotas as <c>1024.0</c> and <c>1.0E7</c>.</summary>
public static class JavaNumber
{
    private const double PlainFrom = 1e-3;
    private const double PlainBelow = 1e7;

    public static string Text(double value)
    {
        if (double.IsNaN(value)) return "NaN";
        string sign = double.IsNegative(value) ? "-" : "";
        double size = Math.Abs(value);
        if (double.IsInfinity(size)) return sign + "Infinity";
        if (size == 0) return sign + "0.0";

        (string digits, int point) = Parts(size.ToString("R", CultureInfo.InvariantCulture));
        if (size is < PlainFrom or >= PlainBelow) return $"{sign}{digits[0]}.{(digits.Length > 1 ? digits[1..] : "0")}E{point - 1}";
        if (point <= 0) return $"{sign}0.{new string('0', -point)}{digits}";
        return point >= digits.Length
            ? $"{sign}{digits.PadRight(point, '0')}.0"
            : $"{sign}{digits[..point]}.{digits[point..]}";
    }

    /// <summary>The digits without zeros at either end, and how many of them stand before the point.</summary>
    private static (string Digits, int Point) Parts(string text)
    {
        int mark = text.IndexOf('E', StringComparison.Ordinal);
        string mantissa = mark < 0 ? text : text[..mark];
        int exponent = mark < 0 ? 0 : int.Parse(text.AsSpan(mark + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        int dot = mantissa.IndexOf('.', StringComparison.Ordinal);
        string all = mantissa.Replace(".", "", StringComparison.Ordinal);
        string digits = all.TrimStart('0');
        return (digits.TrimEnd('0'), (dot < 0 ? all.Length : dot) + exponent - (all.Length - digits.Length));
    }
}
