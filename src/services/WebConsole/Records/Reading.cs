using System.Globalization;
using static System.Buffers.Binary.BinaryPrimitives;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>One meaning of a few bytes. They do not say their type, so filters consider all meanings, not only the one shown.</summary>
internal sealed record Reading(string Format, string Text)
{
    /// <summary>None unless the bytes are as long as a number or a UUID.</summary>
    public static Reading[] AllOf(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        sizeof(short) => [Of("Int16", ReadInt16BigEndian(bytes))],
        sizeof(int) =>
            [Of("Int32", ReadInt32BigEndian(bytes)), Of("UInt32", ReadUInt32BigEndian(bytes)), Of("Float", ReadSingleBigEndian(bytes))],
        sizeof(long) =>
            [Of("Int64", ReadInt64BigEndian(bytes)), Of("UInt64", ReadUInt64BigEndian(bytes)), Of("Double", ReadDoubleBigEndian(bytes))],

        // .NET writes the first three groups in the opposite order.
        16 => [Of("UUID", new Guid(bytes, bigEndian: true)), Of("UUID", new Guid(bytes))],
        _ => [],
    };

    public bool Is(string text) => Text.Equals(text, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Whether somebody who asks for numbers above or below the constant may mean this type. Only large integers share their bytes with
    /// floating-point numbers of a usual size, so a large integer as the constant means the former, and any other constant the latter.
    /// </summary>
    public bool Suits(string constant)
    {
        double integer = long.TryParse(constant, CultureInfo.InvariantCulture, out long parsed) ? Math.Abs((double)parsed) : 0;
        return Format switch
        {
            "Int64" => integer >= 1e15,
            "Double" => integer < 1e15 && Math.Abs(double.Parse(Text, CultureInfo.InvariantCulture)) is > 1e-100 and < 1e100,
            "Float" => integer < 1e8 && Math.Abs(double.Parse(Text, CultureInfo.InvariantCulture)) is > 1e-9 and < 1e15,
            _ => false,
        };
    }

    private static Reading Of(string format, IFormattable value) => new(format, value.ToString(null, CultureInfo.InvariantCulture));
}
