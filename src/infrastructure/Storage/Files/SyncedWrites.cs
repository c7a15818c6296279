namespace KafkaCompatBroker.Storage.Files;

/// <summary>Writes files durably. Its owner decides how each sync is run: at once, without a lock, or not at all.</summary>
internal sealed class SyncedWrites(IFileStore store, Action<Action> runSync)
{
    public static SyncedWrites Direct(IFileStore store) => new(store, static sync => sync());

    /// <summary>For a caller that syncs the whole file system afterwards, or can do without the file.</summary>
    public static SyncedWrites Unsynced(IFileStore store) => new(store, static _ => { });

    public void Write(string path, ReadOnlySpan<byte> content)
    {
        store.Write(path, content, durable: false);
        SyncFile(path);
    }

    /// <summary>Replaces a file so that a crash leaves the old or the new content.</summary>
    public void Replace(string path, ReadOnlySpan<byte> content)
    {
        Write(path + ".tmp", content);
        store.Rename(path + ".tmp", path);
        SyncDirectory(Path.GetDirectoryName(path)!);
    }

    public void SyncFile(string path) => runSync(() => store.Flush(path));

    public void SyncDirectory(string path) => runSync(() => store.SyncDirectory(path));

    /// <summary>Runs any other call that waits for a sync.</summary>
    public void Sync(Action sync) => runSync(sync);
}
