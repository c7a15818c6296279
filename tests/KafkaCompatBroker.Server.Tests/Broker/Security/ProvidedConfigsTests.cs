using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class ProvidedConfigsTests : IDisposable
{
    private const string Prefix = "listener.name.clients.";
    private readonly TestCertificates _certificates = new();

    private string Folder => Path.GetDirectoryName(_certificates.Authority)!;

    [Fact]
    public async Task A_dynamic_store_and_its_password_come_from_a_provider_and_follow_its_files()
    {
        await using TestBroker broker = await StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        string first = await ShownAsync(broker);
        Write("password", TestCertificates.Password + "\n");
        Write("location", NewStore("second"));
        Assert.Null((await SetAsync(admin, "ssl.keystore.password", $"${{dir:{Folder}:password}}")).ErrorMessage);
        Assert.Null((await SetAsync(admin, "ssl.keystore.location", $"${{dir:{Folder}:location}}")).ErrorMessage);
        string second = await UntilAsync(() => ShownAsync(broker), shown => shown != first);

        Write("location", NewStore("third"));
        Assert.NotEqual(first, await UntilAsync(() => ShownAsync(broker), shown => shown != second));
    }

    [Theory]
    [InlineData("ssl.keystore.location", "secret", "cannot be used")]
    [InlineData("ssl.keystore.password", "missing", "has no value")]
    [InlineData("ssl.principal.mapping.rules", "secret", Prefix + "ssl.principal.mapping.rules")]
    public async Task A_refusal_does_not_show_what_a_provider_read(string property, string file, string reason)
    {
        await using TestBroker broker = await StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        Write("secret", "hunter2");

        var response = await SetAsync(admin, property, $"${{dir:{Folder}:{file}}}");

        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
        Assert.Contains(reason, response.ErrorMessage);
        Assert.DoesNotContain("hunter2", response.ErrorMessage);
    }

    public void Dispose() => _certificates.Dispose();

    private static Task<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse> SetAsync(
        TestClient admin, string name, string value) =>
        admin.SetAsync(ConfigResourceType.Broker, "1", Prefix + name, value);

    private static async Task<string> ShownAsync(TestBroker broker)
    {
        using System.Net.Sockets.TcpClient socket = new();
        await socket.ConnectAsync(broker.Server.Endpoints["CLIENTS"]);
        await using SslStream tls = new(socket.GetStream(), false, static (_, certificate, _, _) => certificate is X509Certificate2);
        await tls.AuthenticateAsClientAsync("localhost");
        return tls.RemoteCertificate!.GetCertHashString();
    }

    private void Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(Folder, "new"), text);
        File.Move(Path.Combine(Folder, "new"), Path.Combine(Folder, name), overwrite: true);
    }

    private string NewStore(string name)
    {
        _certificates.WriteStore(Path.Combine(Folder, name), "CN=localhost");
        return Path.Combine(Folder, name);
    }

    // The blanks and line breaks are those that an editor or echo leaves behind.
    private Task<TestBroker> StartAsync() => SecuredBroker.StartAsync(
        ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SSL"),
        (Prefix + "ssl.keystore.location", NewStore("first") + " "), (Prefix + "ssl.keystore.password", TestCertificates.Password + "\n"),
        ("config.providers", "dir"), ("config.providers.dir.class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider"));
}
