using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>
/// A restored cluster gets a new store, often inside the old one. When that cluster is lost too, so is its note of the new place, and the
/// old store would restore without an error, and without any record since the first loss.
/// </summary>
public static class NestedStores
{
    /// <param name="store">The store that the user has named.</param>
    /// <param name="location">The value of --from. The store's own description of a bucket cannot be typed.</param>
    /// <param name="atMs">The time of --at, or null. Later points do not count.</param>
    /// <param name="report">Gets a warning if the store cannot be searched.</param>
    /// <exception cref="CommandFailure">A store inside it has a point that is newer than all of its own.</exception>
    public static void RequireNoneNewer(IBackupStore store, string location, long? atMs, CopyReport report)
    {
        long? ownMs = store.ListPoints().LastOrDefault()?.TimeMs;
        if (atMs <= ownMs) return;
        (string Folder, long TimeMs)[] points = [];
        report.Try($"{store.Location} was not searched for newer stores.", () => points = store.List("", PointsIn), isOptional: true);
        string[] commands =
        [
            .. from point in points
               where point.TimeMs > (ownMs ?? long.MinValue) && point.TimeMs <= (atMs ?? long.MaxValue)
               group point.TimeMs by point.Folder into nested
               orderby nested.Max() descending
               select Command($"{location.TrimEnd('/')}/{nested.Key}", nested.Max()),
        ];
        if (commands.Length == 0) return;
        string own = ownMs is { } timeMs ? Command(location, timeMs) : "";
        throw new CommandFailure(
            $"Nothing is restored, because {store.Location} contains a newer store, as after an earlier restore. Choose one, and add your "
            + $"other options. The newest is first:{string.Concat(commands)}{own}");
    }

    private static string Command(string location, long timeMs) =>
        $"\n  kafka-broker restore --from {location} --at {CopyReport.Time(timeMs)}";

    private static (string Folder, long TimeMs)[] PointsIn(IEnumerable<ListedObject> objects) =>
    [
        .. from each in objects
           let end = each.Key.LastIndexOf($"/{BackupKeys.Points}", StringComparison.Ordinal)
           where end > 0
           from point in BackupKeys.PointsAmong([each.Key[(end + 1)..]])
           select (each.Key[..end], point.TimeMs),
    ];
}
