using System.Buffers;
using System.Globalization;
using System.Text;

namespace KafkaCompatBroker.Http;

/// <summary>
/// The only parser of HTTP/1 requests; one for each request. It looks at each byte of a head once, however the bytes arrive. It is
/// strict (RFC 9112): whatever a proxy in front might delimit differently is refused, and the connection is closed after the response.
/// </summary>
internal sealed class RequestParser
{
    private static readonly SearchValues<char> TokenCharacters =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private static readonly SearchValues<char> ControlCharacters = SearchValues.Create(
        [.. Enumerable.Range(0, ' ').Append(0x7F).Where(static code => code != '\t').Select(static code => (char)code)]);

    private int _headBytesMax = HttpLimits.HeadBytesMax;
    private int _searchedBytes;
    private int _headBytes;
    private int _requestBytes;
    private ChunkedBody? _chunks;

    /// <summary>Of the request that was measured; null when it is refused.</summary>
    public HttpRequestHead? Head { get; private set; }

    /// <summary>The response to a request that cannot be parsed or is too large.</summary>
    public HttpResponse? Refusal { get; private set; }

    /// <summary>Whether the request was refused for the size of a head that has a bearer token.</summary>
    public bool HasTooLongToken => Refusal is not null && _headBytes == HttpLimits.HeadBytesMax + HttpLimits.TokenBytesMax;

    private static ReadOnlySpan<byte> HeadEnd => "\r\n\r\n"u8;

    /// <summary>Whether a connection begins as HTTP does. Read as a length prefix, each of these is above a gigabyte.</summary>
    public static bool Recognizes(ReadOnlySpan<byte> firstBytes) =>
        Encoding.Latin1.GetString(firstBytes) is "GET " or "HEAD" or "POST" or "PUT " or "DELE" or "PATC" or "OPTI";

    /// <summary>
    /// The length of the request that the bytes begin with, which may be more than has arrived; 0 while it is not known. Each call gets
    /// the bytes of the previous one and those that have arrived since.
    /// </summary>
    public int Measure(ReadOnlySequence<byte> buffered)
    {
        if (_headBytes == 0) MeasureHead(buffered);
        if (_requestBytes == 0 && _chunks is not null) MeasureChunks(_chunks, buffered.Slice(_headBytes));
        return _requestBytes;
    }

    /// <summary>The body of the measured request, given all its bytes.</summary>
    public byte[] CopyBody(ReadOnlySequence<byte> request) =>
        _chunks?.Decode(request.Slice(_headBytes)) ?? request.Slice(_headBytes).ToArray();

    private void MeasureHead(ReadOnlySequence<byte> buffered)
    {
        ReadOnlySequence<byte> allowed = buffered.Slice(0, Math.Min(buffered.Length, _headBytesMax));
        SequenceReader<byte> reader = new(allowed);
        reader.Advance(Math.Max(0, _searchedBytes - HeadEnd.Length + 1));
        _searchedBytes = (int)allowed.Length;
        if (reader.TryReadTo(out ReadOnlySequence<byte> _, HeadEnd))
        {
            _headBytes = (int)reader.Consumed;
            Refusal = Parse(Encoding.Latin1.GetString(allowed.Slice(0, _headBytes - HeadEnd.Length)));
            if (_chunks is null) _requestBytes = _headBytes + (Head?.BodyBytes ?? 0);
        }
        else if (allowed.Length == _headBytesMax && _headBytesMax == HttpLimits.HeadBytesMax
            && Encoding.Latin1.GetString(allowed).Contains("\r\nAuthorization: Bearer ", StringComparison.OrdinalIgnoreCase))
        {
            _headBytesMax += HttpLimits.TokenBytesMax;
            MeasureHead(buffered);
        }
        else if (allowed.Length == _headBytesMax)
        {
            Refusal = Refuse(431, $"The request line and headers are longer than {_headBytesMax} bytes.");
            _requestBytes = _headBytes = _headBytesMax;
        }
    }

    private void MeasureChunks(ChunkedBody chunks, ReadOnlySequence<byte> encoded)
    {
        ChunkStatus status = chunks.Advance(encoded);
        if (status == ChunkStatus.Complete)
        {
            _requestBytes = _headBytes + chunks.EncodedBytes;
        }
        else if (status != ChunkStatus.Incomplete)
        {
            Refusal = status == ChunkStatus.TooLarge ? BodyTooLarge() : Refuse(400, "A chunk of the body is malformed.");
            Head = null;
            _requestBytes = _headBytes;
        }
    }

    private HttpResponse? Parse(string head)
    {
        string[] lines = head.Split("\r\n", HttpLimits.HeadersMax + 2);
        if (lines.Length > HttpLimits.HeadersMax + 1) return Refuse(431, $"The request has more than {HttpLimits.HeadersMax} headers.");
        if (lines[0].Split(' ', 4) is not [var method, ['/', ..] target, ("HTTP/1.0" or "HTTP/1.1") and var version]
            || !IsToken(method) || target.AsSpan().ContainsAny(ControlCharacters) || target.Contains('\t'))
        {
            return Refuse(400, "The request line is malformed.");
        }

        if (target.AsSpan().Count('&') >= HttpLimits.QueryParametersMax)
        {
            return Refuse(414, $"The query has more than {HttpLimits.QueryParametersMax} parameters.");
        }

        if (ParseHeaders(lines.AsSpan(1)) is not { } headers) return Refuse(400, "A header is malformed or wrongly repeated.");
        bool isChunked = headers.TryGetValue("Transfer-Encoding", out string? encoding);
        if (isChunked && (!"chunked".Equals(encoding, StringComparison.OrdinalIgnoreCase) || version != "HTTP/1.1"
            || headers.ContainsKey("Content-Length")))
        {
            return Refuse(400, "The only Transfer-Encoding is chunked, with HTTP/1.1 and without Content-Length.");
        }

        string length = headers.GetValueOrDefault("Content-Length", "0");
        if (length.Length == 0 || !length.All(char.IsAsciiDigit)) return Refuse(400, "Content-Length is not a number.");
        if (!int.TryParse(length, CultureInfo.InvariantCulture, out int bodyBytes) || bodyBytes > HttpLimits.BodyBytesMax)
        {
            return BodyTooLarge();
        }

        bool takesBody = method is "POST" or "PUT" or "PATCH" or "DELETE";
        if (!takesBody && (bodyBytes > 0 || isChunked)) return Refuse(400, "This method takes no body.");
        bool closes = headers.GetValueOrDefault("Connection", "").Contains("close", StringComparison.OrdinalIgnoreCase);
        Head = new(method, target, headers, bodyBytes, version == "HTTP/1.1" && !closes);
        if (isChunked) _chunks = new();
        return null;
    }

    private static Dictionary<string, string>? ParseHeaders(ReadOnlySpan<string> lines)
    {
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        foreach (string line in lines)
        {
            if (line.Split(':', 2) is not [var name, var text] || !IsToken(name)) return null;
            if (text.AsSpan().ContainsAny(ControlCharacters)) return null;
            string value = text.Trim(' ', '\t');
            if (headers.TryAdd(name, value)) continue;
            string lowerName = name.ToLowerInvariant();
            if (lowerName is "host" or "content-length" or "authorization") return null;
            headers[name] += (lowerName == "cookie" ? "; " : ",") + value;
        }

        return headers;
    }

    private static bool IsToken(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExcept(TokenCharacters);

    private static HttpResponse BodyTooLarge() => Refuse(413, $"The body is longer than {HttpLimits.BodyBytesMax} bytes.");

    private static HttpResponse Refuse(int status, string reason) => HttpResponse.Of(status, reason + "\n");
}
