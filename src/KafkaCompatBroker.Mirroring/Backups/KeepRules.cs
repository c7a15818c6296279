namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>What --keep deletes.</summary>
public static class KeepRules
{
    /// <summary>A younger object that no point names may belong to a run that has not ended.</summary>
    public const long UnnamedAgeMs = 86_400_000;

    /// <summary>The points that are too old, but neither the newest nor the newest that is complete.</summary>
    /// <param name="points">Oldest first.</param>
    /// <param name="isComplete">Whether a point can be read and has no problem.</param>
    /// <param name="oldestMs">The time of the oldest point to keep.</param>
    public static PointKey[] ExpiredPoints(IReadOnlyList<PointKey> points, Func<PointKey, bool> isComplete, long oldestMs)
    {
        PointKey? complete = points.Reverse().FirstOrDefault(isComplete);
        return [.. points.SkipLast(1).Where(point => point.TimeMs < oldestMs && point != complete)];
    }

    public static bool IsExpiredObject(string key, long modifiedMs, IReadOnlySet<string> named, long nowMs) =>
        BackupKeys.IsLog(key) && !named.Contains(key) && nowMs - modifiedMs > UnnamedAgeMs;
}
