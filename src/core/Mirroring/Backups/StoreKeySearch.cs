using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>backup verify --find-key: names every object that has a value of a key, whether or not a restore point needs it.</summary>
/// <param name="report">Gets a problem for each such object, and for each that cannot be searched.</param>
/// <param name="throttle">Waits until the rate allows so many bytes.</param>
public sealed class StoreKeySearch(IBackupStore store, CopyReport report, Action<int> throttle)
{
    // The topic of each folder, and the time of the newest point that names each object.
    private readonly Dictionary<string, string> _topics = [];
    private readonly Dictionary<string, long> _neededAtMs = [];

    public void Run(KeySearch search, ITopicSelection? selection)
    {
        foreach (PointKey point in new PointChoice(store).Keys)
        {
            report.Try("A restore point cannot be read.", () => ReadPoint(point), isOptional: true);
        }

        // A mistyped name must not pass for a proof, but the last point of a deleted topic also expires.
        if (selection is not null && (!_topics.Values.Any(selection.Matches) || selection.Unmatched(_topics.Values).Any()))
        {
            string lacking = string.Join(", ", selection.Unmatched(_topics.Values).DefaultIfEmpty($"{selection}"));
            report.Warn($"No restore point has a topic {lacking}, so every object is searched.");
            selection = null;
        }

        // An object of an unknown topic may be of a selected one.
        ListedObject[] objects = Array.FindAll(
            [.. store.List(BackupKeys.Logs, Enumerable.ToArray), .. store.ListUnfinished()],
            listed => TopicOf(listed) is not { } topic || selection?.Matches(topic) != false);
        int suspects = 0;
        foreach ((int index, ListedObject listed) in objects.Index())
        {
            string? text = null;
            if (report.Attempt(() => text = Search(search, listed).Text) is { } cause) text = $"cannot be searched. {cause.TrimEnd('.')}";
            report.ShowProgress(() => $"{index} of {CopyReport.Count(objects.Length, "object")} searched.");
            if (text is null) continue;
            suspects++;
            report.Problem($"{listed.Key}{(TopicOf(listed) is { } topic ? $" of {topic}" : "")} {text}. "
                + (_neededAtMs.TryGetValue(listed.Key, out long timeMs)
                    ? $"The newest restore point that needs it is {CopyReport.Time(timeMs)}." : "No restore point needs it."));
        }

        report.ShowProgress(null);
        report.Say($"Searched {CopyReport.Count(objects.Length, "object")}: "
            + (suspects == 0 ? "none has a value of the key." : $"the key is not erased from {suspects} of them."));
    }

    private void ReadPoint(PointKey point)
    {
        foreach (PointTopic topic in store.ReadOutline(point, stored => _neededAtMs[stored.Key] = point.TimeMs).Topics)
        {
            _topics[BackupKeys.FolderOf(topic)] = topic.Name;
        }
    }

    private string? TopicOf(ListedObject listed) =>
        BackupKeys.IsLog(listed.Key) ? _topics.GetValueOrDefault(listed.Key.Split('/')[1]) : null;

    private KeyFinding Search(KeySearch search, ListedObject listed)
    {
        if (listed.SizeBytes > Array.MaxLength) return new(0, null, listed.SizeBytes);
        if (listed.SizeBytes == 0) return default;
        byte[] room = new byte[listed.SizeBytes];
        Span<byte> bytes = store.Read(new(listed.Key, 0, 0, room.Length, 0, 0), room).Span;
        throttle(room.Length);
        using MemoryStream batches = new(bytes.Overlaps(room) ? room : bytes.ToArray(), 0, bytes.Length);
        return search.Search(batches);
    }
}
