using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>
/// Tells the next start how far the metadata log was committed, and whether the directory was copied while the node ran. It is one line of
/// constant length that is overwritten in place and never synced. If it is missing or stale, the next start only knows less.
/// </summary>
public sealed class MetadataRunFile
{
    private const string FileName = "metadata-last-run";
    private const long Stopped = 0;

    private readonly IFileStore _store;
    private readonly string _path;

    // When this very file was made, while the node runs. A copy of it has the same number, and was made later.
    private long _birth = Stopped;

    public MetadataRunFile(IFileStore store)
    {
        _store = store;
        _path = Path.Combine(store.Root, FileName);
        if (Encoding.ASCII.GetString(store.ReadAll(_path) ?? []).TrimEnd().Split(' ') is not [var offsetText, var birthText]
            || !long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            || !long.TryParse(birthText, NumberStyles.None, CultureInfo.InvariantCulture, out long birth))
        {
            return;
        }

        CommittedOffset = offset;
        IsCopyOfRunningNode = birth != Stopped && FileIdentity.BirthOf(_path) is { } now && now != birth;
    }

    /// <summary>The records below it were committed.</summary>
    public long CommittedOffset { get; private set; }

    /// <summary>Whether the files were copied one after the other while they changed, so that they need not agree.</summary>
    public bool IsCopyOfRunningNode { get; }

    /// <summary>Notes that the node runs, with a log that ends at an offset.</summary>
    public void Begin(long endOffset)
    {
        Set(Math.Min(CommittedOffset, endOffset));
        _birth = Math.Max(Stopped, _store.FileExists(_path) ? FileIdentity.BirthOf(_path) ?? Stopped : Stopped);
        Set(CommittedOffset);
    }

    public void Set(long committedOffset)
    {
        CommittedOffset = committedOffset;
        try
        {
            _store.WriteFrom(_path, 0, Encoding.ASCII.GetBytes(FormattableString.Invariant($"{committedOffset:d20} {_birth:d20}\n")));
        }
        catch (IOException)
        {
            // Nothing that is acknowledged depends on this file, and the log itself reports a disk that is full or has failed.
        }
    }

    /// <summary>Notes that the files no longer change.</summary>
    public void End()
    {
        _birth = Stopped;
        Set(CommittedOffset);
    }
}
