using System.Buffers;
using System.Text.Unicode;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>Finds a text, in any case, in keys, values and headers; the empty one is in every record. For one thread.</summary>
internal sealed class TextFilter(string text)
{
    // Large fields are decoded piece by piece, so memory does not follow their size.
    private const int PieceLength = 16 * 1024;

    private readonly SearchValues<string> _text = SearchValues.Create([text], StringComparison.OrdinalIgnoreCase);
    private readonly char[] _piece = text.Length == 0 ? [] : new char[PieceLength + text.Length];

    public bool IsEmpty => text.Length == 0;

    public bool Matches(RecordView record)
    {
        if (IsEmpty || IsIn(record.Value) || IsIn(record.Key)) return true;
        foreach (RecordHeaderView header in record.Headers)
        {
            if (IsIn(header.Key) || IsIn(header.Value)) return true;
        }

        return false;
    }

    private bool IsIn(ReadOnlySpan<byte> bytes)
    {
        for (int kept = 0; !bytes.IsEmpty; kept = text.Length)
        {
            Utf8.ToUtf16(bytes, _piece.AsSpan(kept), out int read, out int written);
            ReadOnlySpan<char> decoded = _piece.AsSpan(0, kept + written);
            if (decoded.ContainsAny(_text)) return true;
            bytes = bytes[read..];
            // The text may begin in this piece and end in the next.
            if (!bytes.IsEmpty) decoded[^text.Length..].CopyTo(_piece);
        }

        return false;
    }
}
