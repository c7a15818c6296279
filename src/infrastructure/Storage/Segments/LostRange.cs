using System.Globalization;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Offsets that were damaged and of which no replica had a good copy; both ends are inclusive. The file FIRST.LAST.lost in the directory of
/// the partition keeps the damaged bytes, and the loss is reported for as long as that file exists. Apache Kafka ignores the file.
/// </summary>
public readonly record struct LostRange(long FirstOffset, long LastOffset)
{
    private const string Suffix = ".lost";

    public long Count => LastOffset - FirstOffset + 1;

    public string FileName => SegmentName.Of(FirstOffset, "." + LastOffset.ToString(CultureInfo.InvariantCulture) + Suffix);

    internal static LostRange[] In(IEnumerable<string> fileNames)
    {
        List<LostRange> ranges = [];
        foreach (string name in fileNames)
        {
            if (TryParse(name, out LostRange range)) ranges.Add(range);
        }

        return [.. ranges.OrderBy(static range => range.FirstOffset)];
    }

    private static bool TryParse(string fileName, out LostRange range)
    {
        range = default;
        if (!fileName.EndsWith(Suffix, StringComparison.Ordinal) || fileName.Split('.') is not [_, var lastText, _]
            || !SegmentName.TryParseOffset(fileName, out long first)
            || !long.TryParse(lastText, NumberStyles.None, CultureInfo.InvariantCulture, out long last))
        {
            return false;
        }

        range = new LostRange(first, last);
        return true;
    }
}
