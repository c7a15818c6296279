using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>One meaning of a few bytes. They do not say their type, so filters consider all meanings, not only the one shown.</summary>
/// <param name="IsLikely">Whether a real field could well hold it. Few hold the tiny fraction that a small integer is as a float.</param>
internal sealed record Reading(string Format, string Text, bool IsLikely)
{
    /// <summary>None unless the bytes are as long as a number or a UUID.</summary>
    public static Reading[] AllOf(ReadOnlySpan<byte> bytes)
    {
        Reading[] readings = bytes.Length switch
        {
            sizeof(short) => [Of("Int16", BinaryPrimitives.ReadInt16BigEndian(bytes), isLikely: true)],
            sizeof(int) when BinaryPrimitives.ReadSingleBigEndian(bytes) is var number =>
            [
                Of("Int32", BinaryPrimitives.ReadInt32BigEndian(bytes), isLikely: true),
                Of("UInt32", BinaryPrimitives.ReadUInt32BigEndian(bytes), isLikely: false),
                Of("Float", number, Math.Abs(number) is > 1e-9f and < 1e15f),
            ],
            sizeof(long) when BinaryPrimitives.ReadDoubleBigEndian(bytes) is var number =>
            [
                Of("Int64", BinaryPrimitives.ReadInt64BigEndian(bytes), isLikely: true),
                Of("UInt64", BinaryPrimitives.ReadUInt64BigEndian(bytes), isLikely: false),
                Of("Double", number, Math.Abs(number) is > 1e-100 and < 1e100),
            ],

            // .NET writes the first three groups in the opposite order.
            16 => [Of("UUID", new Guid(bytes, bigEndian: true), isLikely: false), Of("UUID", new Guid(bytes), isLikely: false)],
            _ => [],
        };
        bool isUnusualText = readings.Length > 0 && !ReadableText.IsText(bytes) && Utf8.IsValid(bytes);
        return isUnusualText ? [.. readings, new(ReadableText.PlainFormat, Encoding.UTF8.GetString(bytes), IsLikely: true)] : readings;
    }

    public bool Is(string text) => Text.Equals(text, StringComparison.OrdinalIgnoreCase);

    private static Reading Of(string format, IFormattable value, bool isLikely) =>
        new(format, value.ToString(null, CultureInfo.InvariantCulture), isLikely);
}
