using System.Diagnostics;
using Amazon.Runtime;
using Amazon.S3;

namespace KafkaCompatBroker.Testing;

/// <summary>SeaweedFS on loopback: a real S3 server that checks signatures.</summary>
public sealed class Seaweed : IAsyncLifetime
{
    public const string AccessKey = "test-key-id";
    public const string Secret = "test-secret";
    public const string Bucket = "segments";

    private readonly string _directory = Directory.CreateTempSubdirectory("weed-").FullName;
    private readonly int _port = Ports.Next();
    private Process? _server;

    // Every test gives keys. This makes sure that a mistake in one does not send the SDK to the machine's metadata address.
    static Seaweed() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    /// <summary>SEAWEEDFS, which tests/run sets, or weed on the PATH.</summary>
    public static string? Program { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(directory => Path.Join(directory, "weed")).Prepend(Environment.GetEnvironmentVariable("SEAWEEDFS"))
        .FirstOrDefault(File.Exists);

    public Uri Endpoint => new($"http://127.0.0.1:{_port}");

    public AmazonS3Client Client() => new(
        new BasicAWSCredentials(AccessKey, Secret),
        new AmazonS3Config { ServiceURL = Endpoint.AbsoluteUri, ForcePathStyle = true, MaxErrorRetry = 0 });

    public async Task InitializeAsync()
    {
        if (Program is null) return;
        string identities = Path.Join(_directory, "s3.json");
        await File.WriteAllTextAsync(
            identities,
            $$"""
            {"identities":[{"name":"test","credentials":[{"accessKey":"{{AccessKey}}","secretKey":"{{Secret}}"}],
            "actions":["Admin","Read","Write","List"]}]}
            """);
        string[] ports =
            ["master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"];
        ProcessStartInfo start = new(
            Program,
            [
                "server", $"-dir={_directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
                "-master.volumeSizeLimitMB=64", "-volume.max=64", $"-filer.localSocket={_directory}/f.sock", "-s3", $"-s3.port={_port}",
                $"-s3.config={identities}", $"-s3.localSocket={_directory}/s.sock", "-s3.port.iceberg=0",
                .. ports.Select(name => $"-{name}={Ports.Next()}"),
            ])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _directory,
            Environment = { ["TMPDIR"] = _directory },
        };
        _server = Process.Start(start)!;
        _server.BeginOutputReadLine();
        _server.BeginErrorReadLine();
        using AmazonS3Client client = Client();
        await UntilAsync(() => Xunit.Record.ExceptionAsync(() => client.PutBucketAsync(Bucket)), failure => failure is null);
    }

    public async Task DisposeAsync()
    {
        if (_server is not null)
        {
            _server.Kill();
            await _server.WaitForExitAsync();
            _server.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }
}

public sealed class SeaweedFactAttribute : FactAttribute
{
    public SeaweedFactAttribute() => Skip = Seaweed.Program is null ? "SeaweedFS is not installed (bash tests/runner/seaweedfs)" : null;
}
