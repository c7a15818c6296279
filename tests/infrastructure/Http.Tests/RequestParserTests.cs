using System.Text;

namespace KafkaCompatBroker.Http.Tests;

public sealed class RequestParserTests
{
    private const string Chunked = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

    [Theory]
    [InlineData("nonsense", 400)]
    [InlineData("GET http://elsewhere/ HTTP/1.1", 400)]
    [InlineData("GET  / HTTP/1.1", 400)]
    [InlineData("GET / HTTP/1.1x", 400)]
    [InlineData("GET /a\nb HTTP/1.1", 400)]
    [InlineData("GET / HTTP/1.1\r\nContent-Length: 5", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\nhost: b", 400)]
    [InlineData("GET / HTTP/1.1\r\nA: b\r\n folded", 400)]
    [InlineData("GET / HTTP/1.1\r\nA: b\rContent-Length: 5", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length : 5", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: +5", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 5,5", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 5\r\nContent-Length: 5", 400)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 5\r\nTransfer-Encoding: chunked", 400)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked", 400)]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\nTransfer-Encoding: chunked", 400)]
    [InlineData("POST / HTTP/1.0\r\nTransfer-Encoding: chunked", 400)]
    [InlineData("GET / HTTP/1.1\r\nTransfer-Encoding: chunked", 400)]
    [InlineData(Chunked + "0x1\r\na\r\n0", 400)]
    [InlineData(Chunked + "1 \r\na\r\n0", 400)]
    [InlineData(Chunked + "1;a\nb\r\na\r\n0", 400)]
    [InlineData(Chunked + "1\r\nab\r\n0", 400)]
    [InlineData(Chunked + "10000000000000001\r\na\r\n0", 400)]
    [InlineData(Chunked + "0\r\nGET / HTTP/1.1", 400)]
    [InlineData(Chunked + "1\r\na\r\n200000", 413)]
    [InlineData(Chunked + "FFFFFFFFFFFFFFFF", 413)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 2097153", 413)]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 99999999999999999999", 413)]
    public void Requests_that_a_proxy_might_parse_differently_are_refused(string head, int status) => Assert.Equal(status, StatusOf(head));

    [Fact]
    public void Limits_hold_even_when_everything_arrives_at_once()
    {
        Assert.Null(StatusOf("GET / HTTP/1.1" + Repeat("\r\na:", HttpLimits.HeadersMax)));
        Assert.Equal(431, StatusOf("GET / HTTP/1.1" + Repeat("\r\na:", HttpLimits.HeadersMax + 1)));
        Assert.Equal(414, StatusOf($"GET /?a{Repeat("&a", HttpLimits.QueryParametersMax)} HTTP/1.1"));
        Assert.Null(StatusOf("GET / HTTP/1.1\r\na:".PadRight(HttpLimits.HeadBytesMax - 4, 'x')));
        Assert.Equal(431, StatusOf("GET / HTTP/1.1\r\na:".PadRight(HttpLimits.HeadBytesMax - 3, 'x')));
        Assert.Equal(400, StatusOf(Chunked + "1;".PadRight(2000, 'x')));
        Assert.Equal(413, StatusOf(Chunked + Repeat("1\r\na\r\n", HttpLimits.ChunkFramingBytesMax / 4) + "0"));
    }

    [Fact]
    public void Repeated_headers_are_joined_and_the_length_includes_the_body()
    {
        byte[] head = "PUT /a HTTP/1.1\r\nAccept: a\r\naccept:\tb \r\nCookie: c=1\r\nCookie: d=2\r\ncontent-length: 7\r\n\r\n"u8.ToArray();
        RequestParser parser = new();
        Assert.Equal(0, parser.Measure(new(head.AsMemory(..^1))));
        Assert.Equal(head.Length + 7, parser.Measure(new(head)));
        Assert.Equal(("a,b", "c=1; d=2"), (parser.Head!.Headers["ACCEPT"], parser.Head.Headers["Cookie"]));
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static int? StatusOf(string head)
    {
        RequestParser parser = new();
        Assert.NotEqual(0, parser.Measure(new(Encoding.Latin1.GetBytes(head + "\r\n\r\n"))));
        return parser.Refusal?.Status;
    }
}
