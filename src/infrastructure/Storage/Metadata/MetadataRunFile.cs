using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>
/// Tells the next start how far the metadata log was committed, how the run ended, and whether files have been replaced by copies. It is
/// one line of constant length that is overwritten in place and seldom synced. If it is missing or stale, the next start knows less.
/// </summary>
public sealed class MetadataRunFile
{
    private const string FileName = "metadata-last-run";
    private const string Running = "r", Stopped = "s", StoppedAhead = "a";
    private const long Unknown = 0;

    private readonly IFileStore _store;
    private readonly string _path;
    private readonly string _logPath;
    private bool _isRestored;
    private string _state = Stopped;

    // When this very file and the log's directory were made. A copy was made later than the numbers in the file say.
    private long _birth = Unknown;
    private long _logBirth = Unknown;

    public MetadataRunFile(IFileStore store)
    {
        _store = store;
        _path = Path.Combine(store.Root, FileName);
        _logPath = Path.Combine(store.Root, LogStore.MetadataPartition.ToString());
        string[] fields = Encoding.ASCII.GetString(store.ReadAll(_path) ?? []).TrimEnd().Split(' ');
        if (fields is not [var offset, var state, var own, var log, var doubtful] || !TryParse(offset, out long committedOffset)
            || !TryParse(own, out long birth) || !TryParse(log, out _logBirth) || !TryParse(doubtful, out long doubtfulEnd))
        {
            return;
        }

        CommittedOffset = committedOffset;
        bool isCopy = Differs(birth, _path);
        IsCopyOfRunningNode = isCopy && state == Running;
        IsLogReplaced = !isCopy && store.DirectoryExists(_logPath) && Differs(_logBirth, _logPath);
        DoubtfulEndOffset = doubtfulEnd;
        _isRestored = isCopy || IsLogReplaced;
        WasAheadOfQuorum = !_isRestored && state == StoppedAhead;
    }

    /// <summary>The records below it were committed.</summary>
    public long CommittedOffset { get; private set; }

    /// <summary>Whether the files were copied one after the other while they changed, so that they need not agree.</summary>
    public bool IsCopyOfRunningNode { get; }

    /// <summary>Whether a person has put another directory in the place of the log's.</summary>
    public bool IsLogReplaced { get; }

    /// <summary>
    /// Where the log ended when it was last found to be a copy of any kind, or when its loss was accepted; else 0. Other nodes may have
    /// records beyond that.
    /// </summary>
    public long DoubtfulEndOffset { get; private set; }

    /// <summary>Whether the node stopped because the quorum lacks committed records of this very log.</summary>
    public bool WasAheadOfQuorum { get; }

    /// <summary>Notes that the node runs, with a log that ends at an offset.</summary>
    /// <param name="endOffset">The end of the log.</param>
    /// <param name="staysReplaced">Whether the next start must still know that the log was replaced.</param>
    public void Begin(long endOffset, bool staysReplaced)
    {
        _state = Running;
        if (_isRestored) DoubtfulEndOffset = endOffset;
        Set(Math.Min(CommittedOffset, endOffset));
        _birth = _store.FileExists(_path) ? BirthOf(_path) : Unknown;
        if (!staysReplaced) _logBirth = BirthOf(_logPath);
        Set(CommittedOffset);
    }

    /// <summary>Notes durably that the log was cut back to an offset. That end also stands for a copy, until the next one.</summary>
    public void NoteAcceptedLoss(long endOffset)
    {
        (DoubtfulEndOffset, _isRestored) = (endOffset, false);
        Set(CommittedOffset);
        if (_store.FileExists(_path)) _store.Flush(_path);
    }

    public void Set(long committedOffset)
    {
        CommittedOffset = committedOffset;
        try
        {
            string line =
                FormattableString.Invariant($"{committedOffset:d20} {_state} {_birth:d20} {_logBirth:d20} {DoubtfulEndOffset:d20}\n");
            _store.WriteFrom(_path, 0, Encoding.ASCII.GetBytes(line));
        }
        catch (IOException)
        {
            // Nothing that is acknowledged depends on this file, and the log itself reports a disk that is full or has failed.
        }
    }

    /// <summary>Notes that the files no longer change.</summary>
    public void End()
    {
        if (_state == Running) _state = Stopped;
        Set(CommittedOffset);
    }

    /// <summary>Notes that the node stops because it is ahead of the quorum.</summary>
    public void EndAheadOfQuorum()
    {
        _state = StoppedAhead;
        Set(CommittedOffset);
    }

    private static bool TryParse(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private long BirthOf(string path) => Math.Max(Unknown, _store.BirthOf(path) ?? Unknown);

    private bool Differs(long birth, string path) => birth != Unknown && BirthOf(path) is not Unknown and var now && now != birth;
}
