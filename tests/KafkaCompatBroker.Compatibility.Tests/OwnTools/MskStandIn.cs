using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.OwnTools;

/// <summary>A broker with the topic orders, which advertises the address of msk_stand_in.py.</summary>
public sealed class MskStandIn : IAsyncLifetime
{
    private readonly ScratchDirectory _files = new();
    private readonly int _port = Ports.Next();
    private readonly int _stsPort = Ports.Next();
    private TestBroker? _broker;
    private Process? _program;

    public static string? Missing { get; } = Requirements.NoBrokerExecutable
        ?? (Directory.Exists("/usr/lib/python3/dist-packages/botocore") ? null : "python3-botocore is not installed");

    public string Address => $"localhost:{_port}";

    public string StsUrl => $"http://127.0.0.1:{_stsPort}";

    public string CertificateFile => _files["certificate.pem"];

    public async Task InitializeAsync()
    {
        if (Missing is not null) return;
        WriteCertificate();
        _broker = await TestBroker.StartAsync(new Dictionary<string, string> { ["advertised.listeners"] = $"PLAINTEXT://{Address}" });
        await _broker.CreateTopicAsync("orders");
        string script = Path.Combine(Folders.Repository, "tests", "KafkaCompatBroker.Compatibility.Tests", "OwnTools", "msk_stand_in.py");
        _program = Process.Start(
            new ProcessStartInfo("/usr/bin/python3", [script, _files.Path, $"{_port}", $"{_stsPort}", $"{_broker.Port}"])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        Assert.Equal("listening", await _program.StandardOutput.ReadLineAsync());
    }

    public async Task DisposeAsync()
    {
        _program?.Kill();
        _program?.Dispose();
        if (_broker is not null) await _broker.DisposeAsync();
        _files.Dispose();
    }

    private void WriteCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=localhost", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        _files.Write("certificate.pem", certificate.ExportCertificatePem());
        _files.Write("store.pem", $"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}");
    }
}

internal sealed class MskTheoryAttribute : TheoryAttribute
{
    public MskTheoryAttribute() => Skip = MskStandIn.Missing;
}
