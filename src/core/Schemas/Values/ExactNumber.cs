using System.Globalization;
using System.Numerics;

namespace KafkaCompatBroker.Schemas.Values;

/// <summary>A decimal number without rounding: digits times a power of ten. The digits do not end with a zero.</summary>
internal readonly record struct ExactNumber : IComparable<ExactNumber>
{
    private const int LengthMax = 1100;
    private const int ExponentMax = 1100;

    private readonly BigInteger _digits;
    private readonly int _exponent;

    private ExactNumber(BigInteger digits, int exponent)
    {
        _digits = digits;
        _exponent = digits.IsZero ? 0 : exponent;
    }

    public static ExactNumber One => new(1, 0);

    public int Sign => _digits.Sign;

    public bool IsInteger => _exponent >= 0;

    /// <summary>Null if the text is no number, or one of more than about a thousand digits.</summary>
    public static ExactNumber? Parse(string text)
    {
        if (text.Length > LengthMax) return null;
        string[] parts = text.Split(['e', 'E'], 2);
        int exponent = 0;
        if (parts.Length == 2 && !int.TryParse(parts[1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent))
        {
            return null;
        }

        string[] halves = parts[0].TrimStart('-').Split('.', 2);
        string digits = string.Concat(halves);
        if (exponent is > ExponentMax or < -ExponentMax || digits.Length == 0 || !digits.All(char.IsAsciiDigit)) return null;
        string trimmed = digits.TrimEnd('0');
        BigInteger value = trimmed.Length == 0 ? 0 : BigInteger.Parse(trimmed, CultureInfo.InvariantCulture);
        return new(text[0] == '-' ? -value : value, exponent + halves[0].Length - trimmed.Length);
    }

    /// <summary>This number times ten to the power of <paramref name="scale"/>; null if that has a fraction or too many digits.</summary>
    public BigInteger? Scaled(int scale, int digitsMax)
    {
        if (_exponent + scale < 0) return null;
        BigInteger scaled = _digits * BigInteger.Pow(10, _exponent + scale);
        return BigInteger.Abs(scaled) < BigInteger.Pow(10, digitsMax) ? scaled : null;
    }

    public bool IsMultipleOf(ExactNumber divisor) => (InUnitsOf(divisor) % divisor.InUnitsOf(this)).IsZero;

    public int CompareTo(ExactNumber other) => InUnitsOf(other).CompareTo(other.InUnitsOf(this));

    /// <summary>A literal that is the same for equal numbers.</summary>
    public override string ToString() => FormattableString.Invariant($"{_digits}e{_exponent}");

    private BigInteger InUnitsOf(ExactNumber other) => _digits * BigInteger.Pow(10, Math.Max(0, _exponent - other._exponent));
}
