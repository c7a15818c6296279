using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>tests/download-kafka, against a mirror on loopback.</summary>
public sealed class DownloadKafkaTests : IAsyncLifetime, IDisposable
{
    private const string Name = "kafka_2.13-4.4.0";

    private readonly ScratchDirectory _scratch = new();
    private readonly TcpListener _mirror = new(IPAddress.Loopback, 0);
    private byte[] _archive = [];
    private string _sumFile = "";
    private bool _cutsArchive;
    private int _requests;

    private string Sum => Convert.ToHexString(SHA512.HashData(_archive));

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(_scratch[$"source/{Name}/bin"]);
        _scratch.Write($"source/{Name}/bin/kafka-server-start.sh", "the script");
        (await CommandResult.RunAsync("tar", ["-czf", _scratch["archive"], "-C", _scratch["source"], Name])).Succeeded();
        _archive = await File.ReadAllBytesAsync(_scratch["archive"]);
        _sumFile = $"{Name}.tgz: " + string.Join("\n     ", Sum.Chunk(8).Select(digits => new string(digits)).Chunk(6)
            .Select(groups => string.Join(' ', groups))) + "\n";
        _mirror.Start();
        _ = ServeAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _mirror.Dispose();
        _scratch.Dispose();
    }

    [Theory]
    [InlineData("Apache")]
    [InlineData("sha512sum")]
    public async Task Unpacks_a_download_with_the_right_sum_and_downloads_it_only_once(string format)
    {
        if (format == "sha512sum") _sumFile = $"{Sum.ToLowerInvariant()}  {Name}.tgz\n";

        string folder = Assert.Single((await DownloadAsync()).Succeeded().Lines);

        Assert.Equal("the script", await File.ReadAllTextAsync(Path.Combine(folder, "bin", "kafka-server-start.sh")));
        Assert.Equal([folder], (await DownloadAsync()).Succeeded().Lines);
        Assert.Equal(2, _requests);
    }

    [Fact]
    public async Task Refuses_a_download_with_another_sum()
    {
        _archive[^1]++;

        AssertRefused(await DownloadAsync(), "nothing was unpacked");
    }

    [Fact]
    public async Task Prefers_the_given_sum_to_that_of_the_mirror() =>
        AssertRefused(await DownloadAsync("--sha512", new string('a', 128)), "nothing was unpacked");

    [Fact]
    public async Task Refuses_a_sum_file_without_a_sum()
    {
        _sumFile = "";

        AssertRefused(await DownloadAsync(), "does not hold a SHA-512");
    }

    [Fact]
    public async Task Keeps_nothing_of_a_cut_download_and_succeeds_the_next_time()
    {
        _cutsArchive = true;
        AssertRefused(await DownloadAsync(), "could not download all");

        _cutsArchive = false;
        (await DownloadAsync()).Succeeded();
    }

    private void AssertRefused(CommandResult result, string reason)
    {
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(reason, result.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_scratch["with blank"]));
    }

    private Task<CommandResult> DownloadAsync(params string[] options) => CommandResult.RunAsync(
        Path.Combine(Folders.Repository, "tests", "download-kafka"),
        ["--mirror", $"http://{_mirror.LocalEndpoint}/kafka", "--into", _scratch["with blank"], .. options],
        environment: new Dictionary<string, string> { ["no_proxy"] = "*" });

    private async Task ServeAsync()
    {
        while (true)
        {
            using TcpClient client = await _mirror.AcceptTcpClientAsync();
            using StreamReader request = new(client.GetStream());
            string path = (await request.ReadLineAsync())!.Split(' ')[1];
            while (await request.ReadLineAsync() is { Length: > 0 }) continue;
            _requests++;
            byte[] body = path switch
            {
                $"/kafka/4.4.0/{Name}.tgz" => _archive,
                $"/kafka/4.4.0/{Name}.tgz.sha512" => Encoding.ASCII.GetBytes(_sumFile),
                _ => [],
            };
            byte[] head = Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n");
            await client.GetStream().WriteAsync((byte[])[.. head, .. _cutsArchive ? body[..(body.Length / 2)] : body]);
        }
    }
}
