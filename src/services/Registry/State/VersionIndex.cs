using System.Collections.Immutable;

namespace KafkaCompatBroker.Registry.State;

/// <summary>Finds the versions that have a key, such as a GUID. Immutable. One sorted set is smaller than a set for each key.</summary>
internal sealed class VersionIndex
{
    private readonly ImmutableSortedSet<Entry> _entries;

    private VersionIndex(ImmutableSortedSet<Entry> entries) => _entries = entries;

    public static VersionIndex Empty { get; } = new(ImmutableSortedSet.Create<Entry>(Comparer<Entry>.Create(Compare)));

    public VersionIndex Add(StoredSchema schema, params IEnumerable<string> keys) => new(_entries.Union(EntriesOf(schema, keys)));

    public VersionIndex Remove(StoredSchema schema, params IEnumerable<string> keys) => new(_entries.Except(EntriesOf(schema, keys)));

    /// <summary>In the order of subjects and versions.</summary>
    public IEnumerable<(string Subject, int Version)> Find(string key)
    {
        // No version has the number 0, so this is not found, and its place is that of the key's first entry.
        for (int at = ~_entries.IndexOf(new(key, "", 0)); at < _entries.Count && _entries[at] is var entry && entry.Key == key; at++)
        {
            yield return (entry.Subject, entry.Version);
        }
    }

    private static IEnumerable<Entry> EntriesOf(StoredSchema schema, IEnumerable<string> keys) =>
        keys.Select(key => new Entry(key, schema.Subject, schema.Version));

    private static int Compare(Entry left, Entry right)
    {
        int order = string.CompareOrdinal(left.Key, right.Key);
        if (order == 0) order = string.CompareOrdinal(left.Subject, right.Subject);
        return order == 0 ? left.Version.CompareTo(right.Version) : order;
    }

    private sealed record Entry(string Key, string Subject, int Version);
}
