namespace KafkaCompatBroker.Tools.Records;

/// <summary>Lines of bytes without their ends: line feed, carriage return or both.</summary>
/// <param name="read">Reads the input, as a stream does.</param>
/// <param name="beforeWaiting">Run before more input is waited for.</param>
internal sealed class LineSource(Func<byte[], int, int, int> read, Action beforeWaiting)
{
    private const int BufferBytes = 256 * 1024;

    private byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private bool _wasCarriageReturn;

    /// <summary>Reads the next line, which is valid until the next call. Returns false after the last line.</summary>
    public bool TryRead(out ReadOnlyMemory<byte> line)
    {
        int searched = 0;
        while (true)
        {
            if (_wasCarriageReturn && _start < _end)
            {
                _wasCarriageReturn = false;
                if (_buffer[_start] == '\n') _start++;
            }

            int length = _buffer.AsSpan(_start + searched, _end - _start - searched).IndexOfAny((byte)'\n', (byte)'\r');
            if (length >= 0)
            {
                line = _buffer.AsMemory(_start, searched + length);
                _start += searched + length + 1;
                _wasCarriageReturn = _buffer[_start - 1] == '\r';
                return true;
            }

            searched = _end - _start;
            if (TryFill()) continue;
            line = _buffer.AsMemory(_start, searched);
            _start = _end;
            return searched > 0;
        }
    }

    private bool TryFill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        if (_end == _buffer.Length) Array.Resize(ref _buffer, _buffer.Length * 2);
        beforeWaiting();
        int count = read(_buffer, _end, _buffer.Length - _end);
        _end += count;
        return count > 0;
    }
}
