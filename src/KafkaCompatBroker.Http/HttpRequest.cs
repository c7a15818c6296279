using System.Globalization;
using System.Net;
using System.Text;

namespace KafkaCompatBroker.Http;

/// <summary>An HTTP request.</summary>
/// <param name="Method">GET, HEAD, ...</param>
/// <param name="Target">Path and query as they came.</param>
/// <param name="Headers">By name, in any case; the values of one that came twice are joined by a comma.</param>
/// <param name="Body">Of a POST; a copy.</param>
/// <param name="KeepsConnection">Whether another request may follow.</param>
public sealed record HttpRequest(
    string Method, string Target, IReadOnlyDictionary<string, string> Headers, ReadOnlyMemory<byte> Body, bool KeepsConnection)
{
    /// <summary>Without the query, and without a slash at its end.</summary>
    public string Path { get; } = "/" + Target.Split('?', 2)[0][1..].TrimEnd('/');

    /// <summary>What follows the question mark; may be empty.</summary>
    public string Query { get; } = Target.Split('?', 2).ElementAtOrDefault(1) ?? "";

    /// <summary>The parts of the query, decoded.</summary>
    public IEnumerable<(string Name, string Value)> Parameters => Query.Split('&', StringSplitOptions.RemoveEmptyEntries)
        .Select(static part => part.Split('=', 2))
        .Select(static pair => (WebUtility.UrlDecode(pair[0]), WebUtility.UrlDecode(pair.ElementAtOrDefault(1) ?? "")));

    /// <summary>Whether the answer may be compressed.</summary>
    public bool TakesGzip => AcceptsGzip(Header("Accept-Encoding") ?? "");

    public string? Header(string name) => Headers.GetValueOrDefault(name);

    /// <summary>Reads a frame; null when it is no request, or a proxy might see its end elsewhere than this node.</summary>
    public static HttpRequest? Read(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> gap = "\r\n\r\n"u8;
        int headBytes = frame.IndexOf(gap);
        string[] lines = Encoding.Latin1.GetString(frame[..headBytes]).Split("\r\n");
        string[] start = lines[0].Split(' ');
        if (start.Length != 3 || !start[2].StartsWith("HTTP/1.", StringComparison.Ordinal) || !start[1].StartsWith('/'))
            return null;

        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        foreach (string line in lines.Skip(1))
        {
            if (line.Split(':', 2) is not [{ Length: > 0 } name, var value] || name.Any(char.IsWhiteSpace) || value.Contains('\n'))
                return null;
            headers[name] = headers.TryGetValue(name, out string? earlier) ? $"{earlier},{value.Trim()}" : value.Trim();
        }

        ReadOnlySpan<byte> body = frame[(headBytes + gap.Length)..];
        string announced = headers.GetValueOrDefault("Content-Length", "0");
        if (headers.ContainsKey("Transfer-Encoding") || announced != body.Length.ToString(CultureInfo.InvariantCulture))
            return null;
        bool closes = headers.GetValueOrDefault("Connection", "").Contains("close", StringComparison.OrdinalIgnoreCase);
        return new(start[0], start[1], headers, body.ToArray(), start[2] != "HTTP/1.0" && !closes);
    }

    private static bool AcceptsGzip(string encodings) => encodings.Split(',', StringSplitOptions.TrimEntries).Any(static encoding =>
        encoding.Equals("gzip", StringComparison.OrdinalIgnoreCase)
        || (encoding.StartsWith("gzip;", StringComparison.OrdinalIgnoreCase) && !encoding.EndsWith("q=0", StringComparison.Ordinal)));
}
