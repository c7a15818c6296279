using System.Buffers;
using System.Globalization;
using System.Net;
using System.Text;

namespace KafkaCompatBroker.Http.Tests;

public sealed class RequestFuzzTests
{
    private static readonly string[] Samples =
    [
        "GET /metrics?collect=broker&a=%20+b HTTP/1.1\r\nHost: localhost:9404\r\nAccept-Encoding: br, gzip;q=0.5\r\n\r\n",
        "PUT /subjects/a%2Fb/versions HTTP/1.1\r\nContent-Length: 7\r\nCookie: a=1\r\nCookie: b=2\r\n\r\n{\"a\":1}GET / HTTP/1.1\r\n\r\n",
        "POST / HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n3;a=b\r\n{\r\n\r\n0A\r\n\"a\":12345}\r\n0\r\nA: b\r\n\r\nGET / HTTP/1.1",
        "HEAD /files/a/b.js HTTP/1.0\r\nConnection: close\r\n\r\n",
    ];

    private static readonly HttpRoute[] Routes =
    [
        .. ((string[])["/", "/subjects/{subject}/versions", "/files/{*name}"])
            .Select(static template => new HttpRoute("GET", template, static _ => HttpResponse.Of(200, ""))),
    ];

    [Fact]
    [Trait("Group", "Slow")]
    public void A_request_is_read_the_same_however_it_arrives_and_ends_where_a_proxy_sees_it_end() => Fuzz.Bytes(
        [.. Samples.Select(Encoding.Latin1.GetBytes)],
        static input =>
        {
            RequestParser whole = new(), trickled = new();
            int length = whole.Measure(new(input)), trickledLength = 0;
            ReadOnlySequence<byte> segmented = Segment.Split(input, 1 + (input.Length % 7));
            for (int arrived = 1; arrived <= input.Length; arrived++) trickledLength = trickled.Measure(segmented.Slice(0, arrived));
            Assert.Equal((length, whole.Refusal?.Status), (trickledLength, trickled.Refusal?.Status));
            Assert.InRange(length, 0, HttpLimits.HeadBytesMax + HttpLimits.BodyBytesMax);
            if (length == 0 || whole.Head is not { } head) return false;

            (int proxyLength, string proxyBody) = ReadAsLenientProxy(Encoding.Latin1.GetString(input));
            Assert.Equal(proxyLength, length);
            if (length <= input.Length)
            {
                Assert.Equal(proxyBody, Encoding.Latin1.GetString(trickled.CopyBody(segmented.Slice(0, length))));
            }

            HttpRequest request = new(head.Method, head.Target, head.Headers, IPAddress.Loopback);
            Assert.InRange(request.Query.Count, 0, HttpLimits.QueryParametersMax);
            Assert.True(!request.AcceptsGzip || request.Header("Accept-Encoding") is not null);
            Assert.InRange(Routes.Count(route => route.Match(request.Path.Split('/')) is not null), 0, 1);
            return true;
        },
        quickSeeds: 20_000);

    // Takes a lone CR or LF as the end of a line, and ignores blanks around a header's name.
    private static (int Length, string Body) ReadAsLenientProxy(string text)
    {
        using StringReader reader = new(text);
        (int length, int bodyLength, bool isChunked, string body) = (0, 0, false, "");
        while (ReadLine() is { Length: > 0 } line)
        {
            string[] header = line.ToLowerInvariant().Split(':', 2, StringSplitOptions.TrimEntries);
            if (header[0] == "content-length") bodyLength = int.Parse(header[1], CultureInfo.InvariantCulture);
            isChunked |= header[0] == "transfer-encoding";
        }

        ReadBody(bodyLength);
        while (isChunked && Convert.ToInt32(ReadLine().Split(';')[0], 16) is > 0 and var size)
        {
            ReadBody(size);
            ReadLine();
        }

        while (isChunked) isChunked = ReadLine().Length > 0;
        return (length, body);

        string ReadLine()
        {
            string line = reader.ReadLine() ?? "";
            length += line.Length + 2;
            return line;
        }

        void ReadBody(int count)
        {
            char[] read = new char[Math.Min(count, text.Length)];
            body += new string(read, 0, reader.Read(read));
            length += count;
        }
    }

    /// <summary>Bytes as a pipe holds them, with boundaries anywhere.</summary>
    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public static ReadOnlySequence<byte> Split(byte[] bytes, int segmentBytes)
        {
            Segment first = new(), last = first;
            foreach (byte[] part in bytes.Chunk(segmentBytes))
            {
                Segment next = new() { Memory = part, RunningIndex = last.RunningIndex + last.Memory.Length };
                (last.Next, last) = (next, next);
            }

            return new(first, 0, last, last.Memory.Length);
        }
    }
}
