using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>A point that a listing shows.</summary>
public sealed record PointKey(string Key, long TimeMs);

/// <summary>The keys of a backup's objects. No name from a cluster is part of one.</summary>
public static class BackupKeys
{
    public const string Logs = "logs/";
    public const string Points = "points/";

    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    /// <param name="baseOffset">The first offset. Kafka's tools expect it as the beginning of a segment's name.</param>
    /// <param name="unique">Letters, digits and dashes that no other object of the store has.</param>
    public static string OfLog(PointTopic topic, int partition, long baseOffset, string unique) =>
        $"{Logs}{FolderOf(topic)}/{partition}/{baseOffset:D20}.{unique}.log";

    /// <summary>The part of a key that follows <see cref="Logs"/>.</summary>
    public static string FolderOf(PointTopic topic) =>
        $"{(topic.Id != Uuid.Zero ? topic.Id : Uuid.FromBytes(SHA256.HashData(Encoding.UTF8.GetBytes(topic.Name)).AsSpan(0, 16)))}";

    public static string OfPoint(long timeMs, string run) =>
        $"{Points}{DateTimeOffset.FromUnixTimeMilliseconds(timeMs).ToString(TimeFormat, CultureInfo.InvariantCulture)}.{run}.json";

    /// <summary>Whether <see cref="OfLog"/> could have made a key. No other is ever read as batches, or deleted.</summary>
    public static bool IsLog(string key) => key.Split('/') is ["logs", var topic, var partition, var name]
        && IsWord(topic) && IsWord(partition) && name.Split('.') is [var offset, var unique, "log"] && IsWord(offset) && IsWord(unique);

    /// <summary>The points among some keys, oldest first.</summary>
    public static PointKey[] PointsAmong(IEnumerable<string> keys) =>
        [.. keys.Order(StringComparer.Ordinal).Select(ParsePoint).OfType<PointKey>()];

    private static PointKey? ParsePoint(string key) =>
        key.Split('/') is ["points", var name] && name.Split('.') is [var text, var run, "json"] && IsWord(run)
        && DateTimeOffset.TryParseExact(text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new(key, time.ToUnixTimeMilliseconds()) : null;

    private static bool IsWord(string text) =>
        text.Length > 0 && text.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_');
}
