namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>The writer and the cleaner of a compacted topic at the source.</summary>
internal sealed class Table(CopyHistory history)
{
    public const string Name = "table";

    // Every record that was ever written, in order.
    private readonly List<(ModelRecord Record, long TimeMs)> _written = [];
    private readonly bool _erases = history.Random.Chance(700);

    /// <summary>Whether the cleaner has removed a tombstone, which a copy may then have missed.</summary>
    public bool HasLostTombstones { get; private set; }

    public void Write() => Write([.. Enumerable.Range(0, history.Random.Next(1, 4))
        .Select(_ => ($"key{history.Random.Next(12)}", _erases && history.Random.Chance(150) ? null : $"{history.Random.Next()}"))]);

    public void Compact()
    {
        long keepMs = history.Source.Settings.Number(Name, "delete.retention.ms");
        Compact(keepMs < 0 ? 0 : _written.Count(each => each.TimeMs + keepMs < history.WallClockMs));
    }

    /// <summary>The operator lowers delete.retention.ms until the cleaner has removed a key and its tombstone, and sets it back.</summary>
    public void EraseAtOnce()
    {
        history.Tell("erasure");
        Write([($"key{history.Random.Next(12)}", null)]);
        Write([("filler", "")]);
        Compact(_written.Count);
    }

    /// <summary>A key that the source erased for good before the end of a copy, and that the copy has.</summary>
    public string? FindErased(ModelLog copy) => Last(copy.Committed()).Values.FirstOrDefault(record => record.Value is not null
        && _written.FindLast(each => each.Record.Key == record.Key).Record is { Value: null } last && last.Offset < copy.End)?.Key;

    /// <summary>
    /// A key that lacks the value which it had at the end of a copy, although it was not erased later. If a key was erased without a
    /// trace and then written again, no reader of the source can tell that from an update, so its older value is allowed.
    /// </summary>
    public string? FindOutdated(ModelLog copy)
    {
        Dictionary<string, ModelRecord> copied = Last(copy.Committed());
        ILookup<bool, ModelRecord> isCopied = _written.ToLookup(each => each.Record.Offset < copy.End, static each => each.Record);
        return Last(isCopied[true]).Values.FirstOrDefault(record => copied.GetValueOrDefault(record.Key)?.Value != record.Value
            && !isCopied[false].Any(later => later.Key == record.Key
                && (later.Value is null || (record.Value is null && HasLostTombstones))))?.Key;
    }

    private static Dictionary<string, ModelRecord> Last(IEnumerable<ModelRecord> records) =>
        records.GroupBy(static record => record.Key).ToDictionary(static same => same.Key, static same => same.Last());

    private void Write((string, string?)[] records)
    {
        history.Source[Name].Skip(history.Age.Draw(perThousand: _written.Count == 0 ? 500 : 100));
        history.Source[Name].Write(history.WallClockMs, records);
        _written.AddRange(history.Source[Name].Batches[^1].Records.Select(record => (record, history.WallClockMs)));
    }

    private void Compact(int expiredCount)
    {
        HasLostTombstones |= _written.Take(expiredCount).Any(static each => each.Record.Value is null);
        history.Source[Name].Compact(tombstonesBefore: expiredCount == 0 ? 0 : _written[expiredCount - 1].Record.Offset + 1);
    }
}
