using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.S3.Tests;

/// <summary>A stand-in on loopback sends what a real store does not send on request.</summary>
public sealed class BadStoreTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public BadStoreTests()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData("200 OK", "0123456789", 10, ObjectStoreError.Corrupt)]
    [InlineData("206 Partial Content\r\nContent-Range: bytes 50-53/99", "0123", 4, ObjectStoreError.Corrupt)]
    [InlineData("206 Partial Content\r\nContent-Range: bytes 5-8/99", "01", 4, ObjectStoreError.Retriable)]
    [InlineData("206 Partial Content\r\nContent-Range: bytes 5-6/99", "01", 2, ObjectStoreError.Retriable)]
    [InlineData("503 Slow Down", "", 0, ObjectStoreError.Retriable)]
    [InlineData("404 Not Found", "", 0, ObjectStoreError.Refused)]
    [InlineData("403 Forbidden", "<Error><Code>Denied</Code><Message>hush</Message></Error>", 57, ObjectStoreError.Refused)]
    public async Task A_bad_response_is_an_error_and_never_bytes(string status, string body, int length, ObjectStoreError expected)
    {
        _ = ServeAsync(_ => Response(status, body, length));
        using S3Store store = Store();

        Assert.DoesNotContain("hush", await FailsAsync(expected, () => store.ReadAsync("a", 5, new byte[4], default)));
    }

    [Theory]
    [InlineData("AuthorizationHeaderMalformed", null, true, true)]
    [InlineData("AuthorizationHeaderMalformed", "nl-ams", true, false)]
    [InlineData("InvalidRegion", null, true, true)]
    [InlineData("InvalidArgument", null, false, false)]
    public async Task A_refused_region_names_its_property(string code, string? region, bool namesProperty, bool namesVariable)
    {
        string body = $"<Error><Code>{code}</Code></Error>";
        _ = ServeAsync(_ => Response("400 Bad Request", body, body.Length));
        using S3Store store = Store(region: region);

        string message = await FailsAsync(ObjectStoreError.Refused, () => store.DeleteAsync("a", default));

        Assert.Equal(namesProperty, message.Contains("Set storage.s3.region", StringComparison.Ordinal));
        Assert.Equal(namesVariable, message.Contains("AWS_REGION is ignored", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_certificate_of_an_unknown_CA_names_the_way_to_trust_it()
    {
        using TestCertificates certificates = new();
        using X509Certificate2 certificate = certificates.Issue("CN=store");
        _ = ShakeHandsAsync(certificate);
        using S3Store store = Store(scheme: "https");

        string message = await FailsAsync(ObjectStoreError.Retriable, () => store.DeleteAsync("a", default));

        Assert.Contains(OperatingSystem.IsLinux() ? "set SSL_CERT_FILE" : "the system's truststore", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_that_does_not_respond_times_out_or_is_cancelled()
    {
        using S3Store limited = Store(TimeSpan.FromMilliseconds(50)), unlimited = Store();
        using CancellationTokenSource cancellation = new(50);

        Assert.Contains("timed out", await FailsAsync(ObjectStoreError.Retriable, () => limited.DeleteAsync("a", default)));
        Assert.True((await Assert.ThrowsAsync<ObjectStoreException>(() => limited.ReadAsync("a", 0, new byte[4], default))).IsTimeout);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => unlimited.DeleteAsync("a", cancellation.Token));
    }

    [Fact]
    public async Task A_listing_follows_its_pages()
    {
        _ = ServeAsync(request =>
        {
            string page = request.Contains("continuation-token=next", StringComparison.Ordinal)
                ? "<Contents><Key>b</Key></Contents>"
                : "<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken><Contents><Key>a</Key></Contents>";
            string body = $"<ListBucketResult>{page}</ListBucketResult>";
            return Response("200 OK", body, body.Length);
        });
        using S3Store store = Store();

        Assert.Equal(["a", "b"], await store.ListAsync("", default).Select(listed => listed.Key).ToListAsync());
    }

    private static string Response(string status, string body, int length) =>
        $"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}";

    private S3Store Store(TimeSpan? timeout = null, string? region = null, string scheme = "http") => new(new S3Settings
    {
        Bucket = "bucket",
        Region = region,
        Endpoint = new Uri($"{scheme}://{_listener.LocalEndpoint}"),
        UsesPathStyle = true,
        AccessKeyId = "id",
        SecretAccessKey = "hush",
        CallTimeout = timeout,
    });

    private async Task ShakeHandsAsync(X509Certificate2 certificate)
    {
        SslServerAuthenticationOptions options =
            new() { ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true) };
        while (true)
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync();
            await using SslStream tls = new(client.GetStream());

            // The client breaks off, before or after the server's part of the handshake is complete.
            await Xunit.Record.ExceptionAsync(() => tls.AuthenticateAsServerAsync(options));
        }
    }

    private async Task ServeAsync(Func<string, string> respond)
    {
        while (true)
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync();
            using StreamReader reader = new(client.GetStream());
            string request = "";
            while (await reader.ReadLineAsync() is { Length: > 0 } line) request += line;
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(respond(request)));
        }
    }
}
