namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>
/// The entries of a directory. A power loss undoes the unsynced changes from some point on, independently in each directory.
/// </summary>
internal sealed class DiskDirectory
{
    [ThreadStatic]
    private static HashSet<string>? _fileNames;

    private readonly Dictionary<string, object> _entries = new(StringComparer.Ordinal);
    private readonly List<Action> _undo = [];

    public long Birth { get; init; }

    public IEnumerable<DiskFile> AllFiles =>
        _entries.Values.SelectMany(entry => entry is DiskDirectory directory ? directory.AllFiles : [(DiskFile)entry]);

    /// <summary>Every name that a file has during some histories, however briefly.</summary>
    public static HashSet<string> CollectFileNames(Action histories)
    {
        HashSet<string> names = _fileNames = [];
        histories();
        _fileNames = null;
        return names;
    }

    public TEntry? Find<TEntry>(string name)
        where TEntry : class => _entries.GetValueOrDefault(name) as TEntry;

    public string[] Names<TEntry>() => [.. _entries.Where(entry => entry.Value is TEntry).Select(entry => entry.Key)];

    /// <summary>Sets an entry, or removes it when the entry is null.</summary>
    public void Put(string name, object? entry)
    {
        object? before = _entries.GetValueOrDefault(name);
        _undo.Add(() => Set(name, before));
        Set(name, entry);
    }

    public void Rename(string from, string to)
    {
        object entry = _entries[from];
        object? replaced = _entries.GetValueOrDefault(to);
        _undo.Add(() =>
        {
            Set(to, replaced);
            Set(from, entry);
        });
        Set(from, null);
        Set(to, entry);
    }

    public void Sync() => _undo.Clear();

    /// <summary>Makes names and contents durable, here and below.</summary>
    public void SyncAll()
    {
        Sync();
        foreach (object entry in _entries.Values)
        {
            if (entry is DiskDirectory directory) directory.SyncAll();
            else ((DiskFile)entry).Sync();
        }
    }

    public void LosePower(SimulatedRandom random)
    {
        int kept = random.Next(3) switch { 0 => 0, 1 => _undo.Count, _ => random.Next(_undo.Count + 1) };
        for (int at = _undo.Count - 1; at >= kept; at--) _undo[at]();
        _undo.Clear();
        foreach (object entry in _entries.Values)
        {
            if (entry is DiskDirectory directory) directory.LosePower(random);
            else ((DiskFile)entry).LosePower(random);
        }
    }

    private void Set(string name, object? entry)
    {
        if (entry is DiskFile) _fileNames?.Add(name);
        if (entry is null) _entries.Remove(name);
        else _entries[name] = entry;
    }
}
