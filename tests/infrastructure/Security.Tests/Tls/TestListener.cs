using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Tls;

/// <summary>A listener named TLS without a broker: its stores in a temporary directory, and handshakes with it on loopback.</summary>
internal sealed class TestListener : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("listener-");
    private TlsListener? _listener;
    private int _writes;

    public TestListener() => Properties = new()
    {
        ["ssl.keystore.location"] = Write("keys", Server.KeyStore),
        ["ssl.client.auth"] = "required",
    };

    public TestCertificate Server { get; } = new("server");

    public Dictionary<string, string> Properties { get; }

    public Dictionary<string, string> Dynamic { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>Opened at the first use.</summary>
    public TlsListener Listener => _listener ??= new TlsListener(
        new ListenerProperties("TLS", new ConfigResolver(Properties), () => DynamicBrokerConfigs.None with { OfBroker = Dynamic }),
        withSasl: false, Warnings.Add);

    /// <summary>The authorities that the last certificate request named.</summary>
    public string[] NamedAuthorities { get; private set; } = [];

    public void Dispose() => _directory.Delete(recursive: true);

    /// <summary>Writes a file with a new modification time, and gives its path.</summary>
    public string Write(string name, string text)
    {
        string path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(++_writes));
        return path;
    }

    public void Trust(params TestCertificate[] anchors) =>
        Properties["ssl.truststore.location"] = Write("trust", string.Concat(anchors.Select(static anchor => anchor.Pem)));

    /// <summary>Whether the listener completes a handshake with a client that has these properties and this key.</summary>
    public async Task<bool> AcceptsAsync(TestCertificate? client, params (string Name, string Value)[] properties)
    {
        Dictionary<string, string> all =
            new() { ["ssl.endpoint.identification.algorithm"] = "", ["ssl.truststore.certificates"] = Server.Pem };
        if (client is not null) all["ssl.keystore.key"] = all["ssl.keystore.certificate.chain"] = client.KeyStore;
        foreach ((string name, string value) in properties) all[name] = value;
        var options = new TlsClient(ListenerProperties.OfClient(all), Warnings.Add).Options("localhost", static _ => { });
        return await AcceptsAsync(options);
    }

    /// <summary>Begins a handshake without a certificate, and notes <see cref="NamedAuthorities"/>.</summary>
    public Task<bool> ReadRequestAsync() => AcceptsAsync(new SslClientAuthenticationOptions
    {
        RemoteCertificateValidationCallback = (_, shown, _, _) => Server.Certificate.Equals(shown),
        LocalCertificateSelectionCallback = (_, _, _, _, authorities) =>
        {
            NamedAuthorities = authorities;
            return (X509Certificate)null!;
        },
    });

    private static async Task<bool> SucceedsAsync(Task handshake, Stream stream)
    {
        try
        {
            await handshake;
            return true;
        }
        catch (Exception cause) when (cause is AuthenticationException or IOException)
        {
            await stream.DisposeAsync();
            return false;
        }
    }

    private async Task<bool> AcceptsAsync(SslClientAuthenticationOptions options)
    {
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using TcpClient outgoing = new();
        await outgoing.ConnectAsync((IPEndPoint)port.LocalEndpoint);
        using TcpClient incoming = await port.AcceptTcpClientAsync();
        await using SslStream server = new(incoming.GetStream()), client = new(outgoing.GetStream());
        bool[] sides = await Task.WhenAll(
            SucceedsAsync(server.AuthenticateAsServerAsync(Listener.Options()), server),
            SucceedsAsync(client.AuthenticateAsClientAsync(options), client));
        return sides is [true, true];
    }
}
