using System.Globalization;
using System.IO.Compression;
using System.Text;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Http;

/// <summary>An answer to an HTTP request. Whoever sends it gives its memory back.</summary>
/// <param name="Status">200, 404, ...</param>
/// <param name="ContentType">What the body is.</param>
/// <param name="Body">In pieces.</param>
/// <param name="Lease">What the pieces belong to; null when they need nobody.</param>
public sealed record HttpAnswer(int Status, string ContentType, IReadOnlyList<ReadOnlyMemory<byte>> Body, IDisposable? Lease = null)
{
    // Below, an answer is one packet anyway.
    private const int CompressedBytesMin = 1024;

    /// <summary>Further lines of the head; never with text that a peer has sent.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    public CompressionLevel Compression { get; init; } = CompressionLevel.Fastest;

    /// <summary>Whether the body is gzip, where its maker has decided that.</summary>
    public bool? IsCompressed { get; init; }

    public static HttpAnswer Of(int status, string text, string contentType = "text/plain; charset=utf-8") =>
        new(status, contentType, [Encoding.UTF8.GetBytes(text)]);

    /// <summary>The answer as it goes over the connection.</summary>
    public ResponseFrame ToFrame(HttpRequest? request)
    {
        IReadOnlyList<ReadOnlyMemory<byte>> body = Body;
        IDisposable? lease = Lease;
        bool isCompressed = IsCompressed
            ?? (request is { TakesGzip: true } && body.Sum(static piece => (long)piece.Length) >= CompressedBytesMin);
        if (isCompressed && IsCompressed is null)
        {
            body = [Compress(body, Compression)];
            lease?.Dispose();
            lease = null;
        }

        StringBuilder head = new("HTTP/1.1 ");
        head.Append(CultureInfo.InvariantCulture, $"{Status} {ReasonOf(Status)}\r\nContent-Type: {ContentType}\r\n");
        if (Status != 204)
            head.Append(CultureInfo.InvariantCulture, $"Content-Length: {body.Sum(static piece => (long)piece.Length)}\r\n");
        head.Append("Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n");
        foreach (string header in Headers)
            head.Append(header).Append("\r\n");
        if (isCompressed)
            head.Append("Content-Encoding: gzip\r\n");
        if (request is not { KeepsConnection: true })
            head.Append("Connection: close\r\n");
        ResponseFrame frame = new() { IsSized = false };
        frame.Add(Encoding.ASCII.GetBytes(head.Append("\r\n").ToString()));
        if (lease is not null)
            frame.AddLease(lease);
        if (request?.Method != "HEAD")
        {
            foreach (ReadOnlyMemory<byte> piece in body)
                frame.Add(piece);
        }

        return frame;
    }

    private static ReadOnlyMemory<byte> Compress(IReadOnlyList<ReadOnlyMemory<byte>> body, CompressionLevel level)
    {
        MemoryStream compressed = new();
        using (GZipStream stream = new(compressed, level, leaveOpen: true))
        {
            foreach (ReadOnlyMemory<byte> piece in body)
                stream.Write(piece.Span);
        }

        return compressed.GetBuffer().AsMemory(0, (int)compressed.Length);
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
        503 => "Service Unavailable",
        _ => "Internal Server Error",
    };
}
