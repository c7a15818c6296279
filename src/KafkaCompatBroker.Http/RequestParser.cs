using System.Buffers;
using System.Globalization;
using System.Text;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Http;

/// <summary>
/// The only parser of HTTP/1 requests; one for each connection. It looks at each byte of a head once, however the bytes arrive. It is
/// strict (RFC 9112): whatever a proxy in front might delimit differently is refused, and the connection is closed after the response.
/// </summary>
internal sealed class RequestParser : IFraming
{
    private static readonly SearchValues<char> TokenCharacters =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private static readonly SearchValues<char> ControlCharacters = SearchValues.Create(
        [.. Enumerable.Range(0, ' ').Append(0x7F).Where(static code => code != '\t').Select(static code => (char)code)]);

    private int _searchedBytes;
    private int _requestBytes;

    /// <summary>Of the request that was measured; null when it is refused.</summary>
    public RequestHead? Head { get; private set; }

    /// <summary>The response to a request that cannot be parsed or is too large.</summary>
    public HttpResponse? Refusal { get; private set; }

    private static ReadOnlySpan<byte> HeadEnd => "\r\n\r\n"u8;

    /// <summary>Whether a connection begins as HTTP does. Read as a length prefix, each of these is above a gigabyte.</summary>
    public static bool Recognizes(ReadOnlySpan<byte> firstBytes) =>
        Encoding.Latin1.GetString(firstBytes) is "GET " or "HEAD" or "POST" or "PUT " or "DELE" or "PATC" or "OPTI";

    public int Measure(ReadOnlySpan<byte> buffered)
    {
        if (_requestBytes > 0) return _requestBytes;
        ReadOnlySpan<byte> allowed = buffered[..Math.Min(buffered.Length, HttpLimits.HeadBytesMax)];
        int from = Math.Max(0, _searchedBytes - HeadEnd.Length + 1);
        int found = allowed[from..].IndexOf(HeadEnd);
        _searchedBytes = allowed.Length;
        if (found >= 0)
        {
            Refusal = Parse(Encoding.Latin1.GetString(allowed[..(from + found)]));
            _requestBytes = from + found + HeadEnd.Length + (Head?.BodyBytes ?? 0);
        }
        else if (allowed.Length == HttpLimits.HeadBytesMax)
        {
            Refusal = Refuse(431, $"The request line and headers are longer than {HttpLimits.HeadBytesMax} bytes.");
            _requestBytes = allowed.Length;
        }

        return _requestBytes;
    }

    /// <summary>The measured request has been taken; the next bytes begin another.</summary>
    public void Reset() => (_searchedBytes, _requestBytes, Head, Refusal) = (0, 0, null, null);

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
        if (headers.ContainsKey("Transfer-Encoding")) return Refuse(400, "Transfer-Encoding is not supported: send Content-Length.");
        string length = headers.GetValueOrDefault("Content-Length", "0");
        if (length.Length == 0 || !length.All(char.IsAsciiDigit)) return Refuse(400, "Content-Length is not a number.");
        if (!int.TryParse(length, CultureInfo.InvariantCulture, out int bodyBytes) || bodyBytes > HttpLimits.BodyBytesMax)
        {
            return Refuse(413, $"The body is longer than {HttpLimits.BodyBytesMax} bytes.");
        }

        if (bodyBytes > 0 && method is not ("POST" or "PUT" or "PATCH" or "DELETE")) return Refuse(400, "This method takes no body.");
        bool closes = headers.GetValueOrDefault("Connection", "").Contains("close", StringComparison.OrdinalIgnoreCase);
        Head = new(method, target, headers, bodyBytes, version == "HTTP/1.1" && !closes);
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

    private static HttpResponse Refuse(int status, string reason) => HttpResponse.Of(status, reason + "\n");
}
