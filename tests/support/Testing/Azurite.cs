using System.Diagnostics;
using Azure.Storage.Blobs;
using Azure.Storage.Sas;

namespace KafkaCompatBroker.Testing;

/// <summary>Microsoft's emulator of Azure Blob Storage on loopback, in memory and without telemetry. It checks signatures.</summary>
public sealed class Azurite : IAsyncLifetime
{
    public const string Account = "account";
    public const string Key = "aHVzaC1odXNoLXRoZS1rZXktb2YtdGhlLXRlc3Rz";

    private readonly string _directory = Directory.CreateTempSubdirectory("azurite-").FullName;
    private readonly int _port = Ports.Next();
    private Process? _server;

    /// <summary>In AZURITE, the node_modules that tests/run installs.</summary>
    public static string? Script { get; } = Environment.GetEnvironmentVariable("AZURITE") is { Length: > 0 } modules
        ? Path.Join(modules, "azurite/dist/src/blob/main.js") : null;

    public string Endpoint => $"http://127.0.0.1:{_port}/{Account}";

    public string ConnectionString => $"DefaultEndpointsProtocol=http;AccountName={Account};AccountKey={Key};BlobEndpoint={Endpoint};";

    public static string SasToken(BlobContainerClient container, BlobContainerSasPermissions permissions, DateTimeOffset expiry) =>
        container.GenerateSasUri(permissions, expiry).Query;

    public async Task<BlobContainerClient> CreateContainerAsync()
    {
        BlobClientOptions options = new(BlobClientOptions.ServiceVersion.V2021_12_02) { Retry = { MaxRetries = 0 } };
        BlobContainerClient container = new(ConnectionString, $"c{Guid.NewGuid():N}", options);
        await container.CreateAsync();
        return container;
    }

    public async Task InitializeAsync()
    {
        if (Script is null) return;
        ProcessStartInfo start = new(
            "node",
            [
                Script, "--blobHost", "127.0.0.1", "--blobPort", $"{_port}", "--disableTelemetry", "--inMemoryPersistence", "--silent",
                "--disableProductStyleUrl",
            ])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _directory,
            Environment = { ["AZURITE_ACCOUNTS"] = $"{Account}:{Key}" },
        };
        _server = Process.Start(start)!;
        _server.BeginOutputReadLine();
        _server.BeginErrorReadLine();
        await UntilAsync(() => Xunit.Record.ExceptionAsync(CreateContainerAsync), failure => failure is null);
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

public sealed class AzuriteFactAttribute : FactAttribute
{
    public AzuriteFactAttribute() =>
        Skip = Azurite.Script is null ? "AZURITE does not name the result of bash tests/runner/npm-packages azurite" : null;
}
