using System.Buffers.Text;
using System.Collections.Specialized;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Web;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>A token issuer on loopback. A GET returns its key; a POST with the password "secret" or an assertion returns a token.</summary>
internal sealed class TestIssuer : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly TcpListener _tls = new(IPAddress.Loopback, 0);
    private int _keyId;

    public TestIssuer()
    {
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public string Address { get; } = $"http://127.0.0.1:{Ports.Next()}/";

    /// <summary>Signs the assertions that the issuer accepts.</summary>
    public ECDsa ClientKey { get; } = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>The request forms for which it has issued tokens.</summary>
    public List<NameValueCollection> Granted { get; } = [];

    /// <summary>Called for each request before it is served; the response waits for it.</summary>
    public Func<HttpListenerContext, Task> Receiving { get; set; } = static _ => Task.CompletedTask;

    /// <summary>The path to which requests for any other are redirected.</summary>
    public string? Moved { get; set; }

    /// <summary>The number of upcoming requests that get 503.</summary>
    public int Outage { get; set; }

    /// <summary>Serves by HTTPS as well, and gives that address.</summary>
    public string Secure(X509Certificate2 certificate)
    {
        _tls.Start();
        _ = Task.Run(async () =>
        {
            while (true) _ = PassOnAsync(await _tls.AcceptTcpClientAsync(), certificate);
        });
        return $"https://{_tls.LocalEndpoint}/";
    }

    public void ChangeKey()
    {
        _key.GenerateKey(ECCurve.NamedCurves.nistP256);
        _keyId++;
    }

    public string Token(
        string subject, string audience = "kafka", string algorithm = "ES256", string scope = "a", int seconds = 3_600) => JwtToken.Compose(
        new() { ["alg"] = algorithm, ["kid"] = $"k{_keyId}" },
        new()
        {
            ["iss"] = Address,
            ["sub"] = subject,
            ["aud"] = audience,
            ["scp"] = scope,
            ["iat"] = DateTimeOffset.UtcNow.AddSeconds(Math.Min(0, seconds - 1)).ToUnixTimeSeconds(),
            ["exp"] = DateTimeOffset.UtcNow.AddSeconds(seconds).ToUnixTimeSeconds(),
        },
        bytes => _key.SignData(bytes, HashAlgorithmName.SHA256));

    public void Dispose()
    {
        _listener.Close();
        _tls.Dispose();
        _key.Dispose();
        ClientKey.Dispose();
    }

    private async Task PassOnAsync(TcpClient client, X509Certificate2 certificate)
    {
        await using SslStream outer = new(client.GetStream());
        await outer.AuthenticateAsServerAsync(certificate);
        using TcpClient inner = new("127.0.0.1", new Uri(Address).Port);
        await Task.WhenAny(outer.CopyToAsync(inner.GetStream()), inner.GetStream().CopyToAsync(outer));
    }

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            HttpListenerContext call = await _listener.GetContextAsync();
            await Receiving(call);
            (call.Response.StatusCode, string body) = Outage-- > 0 ? (503, "") : call.Request.HasEntityBody ? Grant(call.Request) : Keys();
            if (Moved is { } path && call.Request.RawUrl != path) call.Response.Redirect(path);
            call.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
        }
    }

    private (int, string) Keys()
    {
        ECPoint point = _key.ExportParameters(includePrivateParameters: false).Q;
        (string x, string y) = (Base64Url.EncodeToString(point.X), Base64Url.EncodeToString(point.Y));
        return (200, $$"""{"keys":[{"kty":"EC","crv":"P-256","kid":"k{{_keyId}}","x":"{{x}}","y":"{{y}}"}]}""");
    }

    private (int, string) Grant(HttpListenerRequest request)
    {
        using StreamReader body = new(request.InputStream);
        NameValueCollection form = HttpUtility.ParseQueryString(body.ReadToEnd());
        string basic = Encoding.UTF8.GetString(Convert.FromBase64String(request.Headers["Authorization"]?["Basic ".Length..] ?? ""));
        JwtToken? assertion = JwtToken.Parse(form["assertion"] ?? form["client_assertion"] ?? "");
        string? subject = basic.Split(':') is [var id, "secret"] ? id
            : assertion is not null && ClientKey.VerifyData(assertion.SignedBytes, assertion.Signature, HashAlgorithmName.SHA256)
                ? assertion.Texts("sub").Single() : null;
        if (subject is null) return (401, $$"""{"error":"invalid_client","error_description":"Not\nknown","sent":"{{basic}}"}""");
        Granted.Add(form);
        return (200, $$"""{"access_token":"{{Token(subject)}}"}""");
    }
}
