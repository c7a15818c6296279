using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>Puts what the last search has found, and what it has left out, into the words of the receipt.</summary>
internal static class SearchEntries
{
    /// <param name="registryAdvice">Why keys were not decoded, if there is no registry.</param>
    public static void AddTo(Receipt receipt, ClusterSearch search, string? registryAdvice)
    {
        foreach (BrokerSearch broker in search.Brokers) AddBroker(receipt, broker, registryAdvice);
        KeyHit[] hits = [.. search.Hits.OrderBy(static hit => hit.Broker.Id).ThenBy(static hit => hit.File.Path, StringComparer.Ordinal)];
        receipt.NoteSeen(hits);
        foreach (KeyHit hit in hits.Where(static hit => hit.Records.Values > 0))
        {
            string has = $"Broker {hit.Broker.Id}: {hit.File.Path} has {CopyReport.Count(hit.Records.Values, "value")} of "
                + $"{(hit.Form.IsOfKey ? "" : "a key like ")}{hit.Form}, up to offset {hit.Records.LastValue}.";
            bool hasSchema = hit.Records.SchemaHeader is not [] || Convert.FromBase64String(hit.Form.Base64) is [0, ..];
            string advice = hit.Form.IsSame ? WayOut(hit.File)
                : hit.Form.IsOfKey ? $"That is a key of Kafka Streams. To erase all of them, add --{EraseTool.Windows.Name}."
                : $"It is not exactly that key. To erase it, name it with --base64. {(hasSchema ? registryAdvice : "")}";
            receipt.Add(Of(hit, hit.Form.IsSame ? EntryKind.Value : EntryKind.Similar, $"{has} {advice}".TrimEnd()) with
            {
                Offset = hit.Records.LastValue,
                TimeMs = hit.File.ExpiresAtMs,
            });
        }

        foreach (KeyHit hit in hits.Where(static hit => hit is { Form.IsOfKey: true, File.IsLive: true, Records.LastTombstone: >= 0 })
            .DistinctBy(static hit => (hit.File.Directory.Topic, hit.Partition, hit.Form)))
        {
            string text = $"The key {hit.Form} remains in its tombstone in {hit.File.Directory.Topic}-{hit.Partition}, until a compaction "
                + "after delete.retention.ms.";
            receipt.Add(Of(hit, EntryKind.Tombstone, text) with { Broker = null, Path = null, Offset = hit.Records.LastTombstone });
        }

        HashSet<string> topics =
            [.. (from broker in search.Brokers from file in broker.Files select file.Directory.Topic).OfType<string>()];
        topics.UnionWith(search.ExistingTopics);
        receipt.Topics = [.. topics.Order(StringComparer.Ordinal)];
        if (search.Brokers.Any(static broker => broker.HasFailed)) return;
        foreach (string lacking in search.Topics.FindLacking(topics))
        {
            receipt.Add(new(EntryKind.NotSearched, $"No broker has a topic {lacking}, not even a deleted one. Check the name."));
        }
    }

    private static ReceiptEntry Of(KeyHit hit, EntryKind kind, string text) => new(kind, text)
    {
        Broker = hit.Broker.Id,
        Path = hit.File.Path,
        Topic = hit.File.Directory.Topic,
        Partition = hit.Partition,
        Form = hit.Form,
    };

    private static string WayOut(SearchedFile file) => file switch
    {
        { IsLive: true, Directory.IsMirrored: true } => "The topic is mirrored, so erase the key at the source first.",
        { IsLive: true, ExpiresAtMs: { } ms } =>
            $"Retention removes it after {Receipt.Time(ms)}, or later if the segment gets newer records.",
        { IsLive: true } => "",
        { IsDeleted: true } => $"It goes within file.delete.delay.ms, which is {file.Directory.FileDeleteDelayMs}.",
        _ when SegmentName.IsMarked(file.Directory.Name) && file.Directory.PartitionIndex < 0 =>
            "It is a kept or stray log. Wait until it expires, or discard it with kafka-broker restore.",
        _ when file.Directory.PartitionIndex >= 0 && file.Name.Split('.') is [_, "log" or "repair" or "copy", ..] =>
            "A compaction or a repair is writing it. Try again later.",
        _ => "No log uses the file. Delete it, unless you still want to recover something from it.",
    };

    private static void AddBroker(Receipt receipt, BrokerSearch broker, string? registryAdvice)
    {
        foreach (string gap in broker.Gaps) Add($"Broker {broker.Id}: {gap}");
        if (broker.HasFailed) return;
        if (broker.IsUnsettled) Add($"Broker {broker.Id}: Its files kept changing during the search. Try again.");
        foreach (SearchedFile file in broker.Files.OrderBy(static file => file.Path, StringComparer.Ordinal))
        {
            string? gap = file.Error is not null ? $"cannot be searched: {file.Error}"
                : file.DamagedBytes + file.TailBytes is > 0 and var bytes
                    ? $"has {bytes} bytes that cannot be read as records. {(file.IsLive ? "Run kafka-broker doctor." : WayOut(file))}"
                : file.WithheldKeys > 0
                    ? $"has {CopyReport.Count(file.WithheldKeys, "key")} that the broker did not show. "
                        + "In a kept or stray log, that needs ALTER on the cluster."
                : file.UndecidedKeys > 0
                    ? $"has {CopyReport.Count(file.UndecidedKeys, "key")} that only a schema could tell from the given one. "
                        + $"If they are plain numbers, use --base64. {registryAdvice}"
                : null;
            if (gap is not null) Add($"Broker {broker.Id}: {file.Path} {gap}".TrimEnd(), file);
        }

        string searched = $"Broker {broker.Id} searched {CopyReport.Count(broker.Files.Count, "file")} of "
            + $"{CopyReport.Size(broker.Files.Sum(static file => file.Position))}, as they were at {CopyReport.Time(broker.SearchedAtMs)}.";
        receipt.Add(new(EntryKind.Searched, searched) { Broker = broker.Id, TimeMs = broker.SearchedAtMs });

        void Add(string text, SearchedFile? file = null) =>
            receipt.Add(new(EntryKind.NotSearched, text) { Broker = broker.Id, Path = file?.Path, Topic = file?.Directory.Topic });
    }
}
