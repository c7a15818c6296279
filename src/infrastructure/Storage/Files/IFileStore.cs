namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Everything the storage layer does to the file system of one log directory; the seam where tests make disks fail. Failures surface as
/// <see cref="StorageException"/> (fatal for the directory) or <see cref="DiskFullException"/> (refused, may work later).
/// </summary>
public interface IFileStore
{
    /// <summary>The log directory, an entry of log.dirs.</summary>
    string Root { get; }

    /// <summary>Keeps other brokers out of the directory until it is disposed; null when one uses it.</summary>
    IDisposable? TryLock();

    void CreateDirectory(string path);

    bool DirectoryExists(string path);

    bool FileExists(string path);

    /// <summary>Names (not paths) of the files in a directory.</summary>
    string[] FileNames(string directory);

    /// <summary>Names (not paths) of the directories in a directory.</summary>
    string[] DirectoryNames(string directory);

    /// <summary>The whole file, or null when it does not exist.</summary>
    byte[]? ReadAll(string path);

    /// <summary>The last entry of a file of entries of one size; null when there is no such file, or no entry.</summary>
    byte[]? ReadLastEntry(string path, int entryBytes);

    /// <summary>
    /// Replaces the file so that a crash leaves the old or the new content, never a mix; durable on return when <paramref name="durable"/>.
    /// </summary>
    void Replace(string path, ReadOnlySpan<byte> content, bool durable);

    /// <summary>Writes the file in place (contents that can be rebuilt); durable on return when <paramref name="durable"/>.</summary>
    void Write(string path, ReadOnlySpan<byte> content, bool durable);

    /// <summary>
    /// Writes a file that can be rebuilt from a position on, creating it when absent; afterwards it ends where the content ends.
    /// </summary>
    /// <exception cref="ShortFileException">The file ends before the position.</exception>
    void WriteFrom(string path, long position, ReadOnlySpan<byte> content);

    /// <summary>Makes the contents of a side file durable.</summary>
    void Flush(string path);

    /// <summary>Renames a file or directory, replacing a file that has the target's name.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a file if it exists.</summary>
    void Delete(string path);

    /// <summary>Deletes a directory and everything in it.</summary>
    void DeleteDirectory(string path);

    /// <summary>Last modification, Unix milliseconds.</summary>
    long ModifiedMs(string path);

    /// <summary>Sets the last modification, Unix milliseconds. Does nothing where that is refused, as on some shares.</summary>
    void SetModifiedMs(string path, long timestampMs);

    void SyncDirectory(string path);

    /// <summary>
    /// Identity strings of a file, the longest-lived first. None outlasts the file, the mount of its file system or the boot, and none is
    /// ever reused. Empty where they cannot be determined.
    /// </summary>
    string[] IdentitiesOf(string path);

    /// <inheritdoc cref="FileIdentity.BirthOf"/>
    long? BirthOf(string path) => FileIdentity.BirthOf(path);

    /// <summary>Opens a file that others may write or delete meanwhile. Errors are those of <see cref="FileStream"/>.</summary>
    Stream OpenRead(string path) => new FileStream(SharedFile.OpenRead(path), FileAccess.Read, bufferSize: 0);

    /// <summary>Size and free space of the volume; null when the system does not say.</summary>
    DiskSpace? Space();

    /// <summary>What <see cref="Space"/> counts as used, although a write can have it. See <see cref="SetAsideBlocks"/>.</summary>
    long SetAsideBytes() => 0;

    /// <summary>
    /// Runs work that flushes nothing and then makes all of it durable at once. False when this file system cannot; the work has not been
    /// run then.
    /// </summary>
    bool TrySyncAfter(Action work);

    /// <summary>Whether <see cref="TrySyncAfter"/> is known to be as reliable as a sync of each file.</summary>
    bool SyncsAllReliably() => true;

    /// <summary>Keeps the blocks of a file, also after its deletion, until the result is disposed. Null if that is not possible.</summary>
    IDisposable? TryHoldBlocks(string path) => null;

    /// <summary>Opens a segment's data file, creating it empty when absent.</summary>
    ISegmentFile OpenSegment(string path);
}
