using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>The file with the <see cref="RecoveryState"/> of one log. Changed under the lock of the log's files.</summary>
internal sealed class RecoveryStateFile(IFileStore store, string directory)
{
    // The end of the state in the file; 0 without a file.
    private long _nextOffset;

    // The segment and the bytes of it that a start need not read. They only decide when the next state is due.
    private long _baseOffset = -1;
    private int _sizeBytes;

    private string FilePath => Path.Combine(directory, RecoveryState.FileName);

    /// <summary>Null without an intact file.</summary>
    public RecoveryState? Load(string[] fileNames)
    {
        if (!fileNames.Contains(RecoveryState.FileName)) return null;

        // A file that cannot be read or parsed is deleted by the next DeleteIfAbove.
        _nextOffset = long.MaxValue;
        RecoveryState? state = RecoveryState.Parse(store.ReadAll(FilePath));
        if (state is not null) Note(state);
        return state;
    }

    /// <summary>How much of the active segment a start after a crash would read. Any thread.</summary>
    public int UncoveredBytesOf(Segment active) => active.SizeBytes - (active.BaseOffset == _baseOffset ? _sizeBytes : 0);

    public void Write(RecoveryState state, SyncedWrites writes)
    {
        // A write that fails may have happened.
        _nextOffset = Math.Max(_nextOffset, state.End.NextOffset);
        byte[] head = state.HeadBytes();
        store.Write(FilePath, head, durable: false);
        store.WriteFrom(FilePath, head.Length, state.Producers.Span);
        writes.SyncFile(FilePath);
        Note(state);
    }

    /// <summary>Deletes a state that reaches above an offset, durably. Call it before anything from that offset on is changed.</summary>
    public void DeleteIfAbove(long offset)
    {
        if (_nextOffset <= offset) return;
        store.Delete(FilePath);
        store.SyncDirectory(directory);
        (_nextOffset, _baseOffset) = (0, -1);
    }

    private void Note(RecoveryState state) =>
        (_nextOffset, _baseOffset, _sizeBytes) = (state.End.NextOffset, state.BaseOffset, state.End.SizeBytes);
}
