using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>backup --keep: deletes old points, and only then the objects that no point names.</summary>
/// <param name="report">Gets what is deleted, and what is kept beyond its age.</param>
/// <param name="givenUp">The topics of --expire-topics, or null.</param>
public sealed class BackupExpiry(IBackupStore store, CopyReport report, ITopicSelection? givenUp)
{
    /// <param name="oldestMs">The time of the oldest point to keep.</param>
    /// <param name="selection">The --topics of this run. Points with another one are not deleted.</param>
    /// <param name="previous">The point that this run continued. Its objects stay, because another run may be continuing it too.</param>
    public void Run(long oldestMs, string? selection, Point? previous)
    {
        PointKey[] points = store.ListPoints();
        HashSet<string> named = [.. (previous?.AllObjects() ?? []).Select(static stored => stored.Key)];
        Dictionary<string, ListedObject> unused = store.List(BackupKeys.Logs, all => all
            .Where(stored => KeepRules.IsExpiredObject(stored.Key, stored.ModifiedMs, named, report.WallClockMs))
            .ToDictionary(static stored => stored.Key));

        // The points are read only if one is old. One that cannot be read stays, because it may be the last of a topic.
        HashSet<PointKey> counted = [];
        OldPoint[] old = KeepRules.OldPoints(
            points.Any(key => key.TimeMs < oldestMs) ? points : [],
            key => (key.TimeMs < oldestMs ? TryRead(key) : TryCount(key)) is { } point && point.Selection == selection ? point : null,
            oldestMs, name => givenUp?.Matches(name) == true);
        foreach (OldPoint kept in old.Where(static point => point.Uncovered.Count > 0))
        {
            report.Warn(
                $"The restore point {CopyReport.Time(kept.Key.TimeMs)} is kept, because it is the last backup of these topics; "
                + $"--expire-topics gives them up: {string.Join(", ", kept.Uncovered)}");
        }

        PointKey[] expired = [.. old.Where(static point => point.Uncovered.Count == 0).Select(static point => point.Key)];
        foreach (PointKey point in expired) Delete(point.Key);

        // These are the old points that stay, and those that another run has added meanwhile.
        foreach (PointKey key in store.ListPoints().Except([.. expired, .. counted]).TakeWhile(_ => unused.Count > 0))
        {
            if (TryCount(key) is not null) continue;
            report.Problem($"No object is deleted while {key.Key} cannot be read, because it may name them. Delete it if it is damaged.");
            return;
        }

        ListedObject[] unnamed =
        [
            .. unused.Values,
            .. store.ListUnfinished().Where(file => report.WallClockMs - file.ModifiedMs > KeepRules.UnnamedAgeMs),
        ];
        foreach (ListedObject stored in unnamed) Delete(stored.Key);
        if (expired.Length + unnamed.Length == 0) return;
        report.Say(
            $"{(report.IsDryRun ? "Would delete" : "Deleted")} {CopyReport.Count(expired.Length, "point")} and "
            + $"{CopyReport.Count(unnamed.Length, "object")} of {CopyReport.Size(unnamed.Sum(static stored => stored.SizeBytes))}.");

        // Reads a point that stays, and so keeps its objects.
        Point? TryCount(PointKey key)
        {
            Point? point = TryRead(key, stored => unused.Remove(stored.Key));
            if (point is not null) counted.Add(key);
            return point;
        }
    }

    private Point? TryRead(PointKey key, Action<LogObject>? takeObject = null)
    {
        try
        {
            return store.ReadOutline(key, takeObject);
        }
        catch (LostObjectException lost)
        {
            report.Warn(lost.Message);
            return null;
        }
    }

    private void Delete(string key)
    {
        if (!report.IsDryRun) store.Delete(key);
    }
}
