using System.Globalization;
using System.IO.Compression;
using System.Text;
using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Http;

/// <summary>The response to an HTTP request.</summary>
/// <param name="Status">200, 404 and so on.</param>
/// <param name="ContentType">The media type of the body.</param>
/// <param name="Body">In pieces.</param>
/// <param name="Lease">Owns the memory of the pieces and is disposed when they have been sent; null for plain arrays.</param>
public sealed record HttpResponse(int Status, string ContentType, IReadOnlyList<ReadOnlyMemory<byte>> Body, IDisposable? Lease = null)
{
    // A shorter response is one packet anyway.
    private const int CompressedBytesMin = 1024;

    /// <summary>Further header lines. They must not contain text that a client has sent.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    public CompressionLevel Compression { get; init; } = CompressionLevel.Fastest;

    /// <summary>Whether the body is gzip; null leaves the decision, and the compressing, to the server.</summary>
    public bool? IsCompressed { get; init; }

    internal long BodyBytes => Body.Sum(static piece => (long)piece.Length);

    public static HttpResponse Of(int status, string text, string contentType = "text/plain; charset=utf-8") =>
        new(status, contentType, [Encoding.UTF8.GetBytes(text)]);

    /// <summary>Compresses the body if that is left to the server and worth it. This response must not be used afterwards.</summary>
    internal HttpResponse EncodeFor(HttpRequest request)
    {
        if (IsCompressed is not null || BodyBytes < CompressedBytesMin || !request.AcceptsGzip) return this;
        MemoryStream compressed = new();
        using (GZipStream stream = new(compressed, Compression, leaveOpen: true))
        {
            foreach (ReadOnlyMemory<byte> piece in Body) stream.Write(piece.Span);
        }

        Lease?.Dispose();
        return this with { Body = [compressed.GetBuffer().AsMemory(0, (int)compressed.Length)], Lease = null, IsCompressed = true };
    }

    internal ResponseFrame ToFrame(bool hasBody, bool keepsAlive)
    {
        StringBuilder head = new("HTTP/1.1 ");
        head.Append(CultureInfo.InvariantCulture, $"{Status} {ReasonOf(Status)}\r\nContent-Type: {ContentType}\r\n");
        if (Status != 204) head.Append(CultureInfo.InvariantCulture, $"Content-Length: {BodyBytes}\r\n");
        head.Append("Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n");
        foreach (string header in Headers) head.Append(header).Append("\r\n");
        if (IsCompressed == true) head.Append("Content-Encoding: gzip\r\n");
        if (!keepsAlive) head.Append("Connection: close\r\n");
        ResponseFrame frame = new() { IsSized = false };
        frame.Add(Encoding.ASCII.GetBytes(head.Append("\r\n").ToString()));
        if (Lease is not null) frame.AddLease(Lease);
        foreach (ReadOnlyMemory<byte> piece in hasBody ? Body : []) frame.Add(piece);
        return frame;
    }

    private static string ReasonOf(int status) => status switch
    {
        200 => "OK",
        204 => "No Content",
        302 => "Found",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        409 => "Conflict",
        413 => "Content Too Large",
        414 => "URI Too Long",
        422 => "Unprocessable Content",
        431 => "Request Header Fields Too Large",
        500 => "Internal Server Error",
        503 => "Service Unavailable",
        _ => "",
    };
}
