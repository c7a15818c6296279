using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>Searches a store of backups, and tells the receipt which restore points still have a value.</summary>
internal static class BackupEntries
{
    /// <param name="keepMs">The --keep of the backups, which the store does not record.</param>
    public static void AddTo(Receipt receipt, IBackupStore store, SearchedTopics topics, WantedKeys keys, long? keepMs, CopyReport report)
    {
        KeySearch search = new(keys.Matches);
        StoreKeySearch objects = new(store, report, static _ => { });
        List<StoreFinding> found = [];
        int count = 0;
        string? failure = report.Attempt(() => count = objects.Find(search, topics.Pattern, found.Add).Objects);
        receipt.Add(new(EntryKind.Searched, $"Searched {CopyReport.Count(count, "object")} of {store.Location}.")
        { Path = store.Location, TimeMs = report.WallClockMs });
        if (failure is not null || (!search.IsClean && found.Count == 0))
        {
            receipt.Add(new(EntryKind.NotSearched, $"{store.Location} was not searched in full. {failure}") { Path = store.Location });
        }

        foreach (StoreFinding each in found.Where(static each => !each.HasValue || each.PointsMs.Count == 0))
        {
            string advice = each.PointsMs.Count == 0 ? " No restore point needs it, so backup --keep deletes it when it is a day old." : "";
            receipt.Add(new(each.HasValue ? EntryKind.Backup : EntryKind.NotSearched, $"{store.Location}: {each.Text}{advice}")
            { Path = each.Object, Topic = each.Topic });
        }

        var points = from each in found where each.HasValue from pointMs in each.PointsMs group each by pointMs;
        foreach (IGrouping<long, StoreFinding> point in points.OrderBy(static point => point.Key))
        {
            long pointMs = point.Key;
            bool isLast = point.Any(each => each.LastPointOfTopicMs == pointMs);
            long? expiresMs = isLast ? null : pointMs + keepMs;
            string expiry = isLast ? "It is the last of a topic, and stays until a later one has that topic, or --expire-topics names it"
                : expiresMs is { } ms ? $"It expires with the first backup after {Receipt.Time(ms)}" : "It stays until --keep deletes it";
            foreach (string? topic in point.Select(static each => each.Topic).Distinct().Order(StringComparer.Ordinal))
            {
                string text = $"The restore point {CopyReport.Time(pointMs)} has a value in {topic ?? "an unknown topic"}. {expiry}.";
                receipt.Add(new(EntryKind.Backup, text) { Path = store.Location, Topic = topic, PointMs = pointMs, TimeMs = expiresMs });
            }
        }
    }
}
