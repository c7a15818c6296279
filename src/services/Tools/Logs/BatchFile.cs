using KafkaCompatBroker.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>The record batches of a segment or snapshot, which a broker may be writing at the same time.</summary>
internal sealed class BatchFile : IDisposable
{
    private const int BufferBytes = 256 * 1024;
    private const int HeaderBytes = 61;

    private readonly SafeFileHandle _file;
    private byte[] _buffer = new byte[BufferBytes];
    private long _from;
    private int _filled;

    /// <exception cref="IOException">It cannot be opened.</exception>
    public BatchFile(string path)
    {
        _file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, FileOptions.SequentialScan);
        Length = RandomAccess.GetLength(_file);
    }

    public long Length { get; }

    /// <summary>Reads the batch at a position; it is valid until the next call. Returns false when there is none.</summary>
    public bool TryRead(long position, long end, out RecordBatchView batch)
    {
        while (true)
        {
            ReadOnlySpan<byte> there = Bytes(position, end);
            RecordBatchStatus status = RecordBatchView.TryRead(there, out batch);
            if (status != RecordBatchStatus.NeedMoreBytes) return status == RecordBatchStatus.Ok;
            if (position + there.Length >= end || _filled < _buffer.Length) return false;
            // Either the buffer ends here, or the batch is larger than it.
            if (_from == position) Array.Resize(ref _buffer, checked(_buffer.Length * 2));
            Fill(position);
        }
    }

    /// <summary>Whether only unused space follows: a broker may preallocate its files.</summary>
    public bool IsUnused(long position)
    {
        byte[] start = new byte[HeaderBytes];
        int count = RandomAccess.Read(_file, start, position);
        return !start.AsSpan(0, count).ContainsAnyExcept((byte)0);
    }

    public void Dispose() => _file.Dispose();

    private ReadOnlySpan<byte> Bytes(long position, long end)
    {
        if (position < _from || position >= _from + _filled) Fill(position);
        int start = (int)(position - _from);
        return _buffer.AsSpan(start, (int)Math.Min(_filled - start, Math.Max(0, end - position)));
    }

    private void Fill(long position)
    {
        _from = position;
        _filled = 0;
        while (_filled < _buffer.Length && RandomAccess.Read(_file, _buffer.AsSpan(_filled), position + _filled) is > 0 and var count)
        {
            _filled += count;
        }
    }
}
