using System.Text;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// Input without the byte order mark at its start. After the mark of UTF-16 or UTF-32 it is converted to UTF-8; all other bytes stay as
/// they are.
/// </summary>
internal sealed class UnmarkedInput(Stream input)
{
    private const int BufferBytes = 64 * 1024;

    private readonly byte[] _raw = new byte[BufferBytes];
    private ReadOnlyMemory<byte> _ready;
    private Encoding? _encoding;
    private Decoder? _decoder;
    private bool _hasBegun;
    private bool _hasEnded;

    /// <summary>Reads as <see cref="Stream.Read(byte[], int, int)"/> does.</summary>
    /// <exception cref="ToolFailure">The input is not in the encoding that its mark names.</exception>
    public int Read(byte[] buffer, int offset, int count)
    {
        if (!_hasBegun) ReadMark();
        while (_ready.IsEmpty && !_hasEnded)
        {
            if (_decoder is null) return input.Read(buffer, offset, count);
            _ready = Convert(_raw.AsMemory(0, ReadRaw(0)));
        }

        count = Math.Min(count, _ready.Length);
        _ready.Span[..count].CopyTo(buffer.AsSpan(offset));
        _ready = _ready[count..];
        return count;
    }

    private void ReadMark()
    {
        _hasBegun = true;
        int length = 0;

        // A mark may come in pieces, but a short first line must not wait for more input.
        while (!_hasEnded && StrictText.Encodings.Any(IsIncomplete)) length += ReadRaw(length);
        _encoding = StrictText.Encodings.FirstOrDefault(encoding => _raw.AsSpan(0, length).StartsWith(encoding.Preamble));
        _decoder = _encoding is null or UTF8Encoding ? null : _encoding.GetDecoder();
        _ready = _raw.AsMemory((_encoding?.Preamble.Length ?? 0)..length);
        if (_decoder is not null) _ready = Convert(_ready);

        bool IsIncomplete(Encoding encoding) => length < encoding.Preamble.Length && encoding.Preamble.StartsWith(_raw.AsSpan(0, length));
    }

    private int ReadRaw(int offset)
    {
        int count = input.Read(_raw, offset, _raw.Length - offset);
        _hasEnded = count == 0;
        return count;
    }

    private byte[] Convert(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            char[] text = new char[_decoder!.GetCharCount(bytes.Span, flush: _hasEnded)];
            _decoder.GetChars(bytes.Span, text, flush: _hasEnded);
            return Encoding.UTF8.GetBytes(text);
        }
        catch (DecoderFallbackException)
        {
            throw new ToolFailure(
                $"The input has the byte order mark of {_encoding!.WebName.ToUpperInvariant()}, but is cut short or has other bytes. "
                + "Save it again as UTF-8.");
        }
    }
}
