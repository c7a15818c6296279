using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>Docker's health check in a container without a node.</summary>
public sealed class ImageHealthTests : IDisposable
{
    private const string Engine = """
        rm -f result
        unshare --map-root-user --net --pid --mount-proc --kill-child "$@" &
        until [ -s result ]; do sleep 0.05; done
        kill -9 $!
        cat result
        """;

    // The check runs beside process 1, once that has become the container's command.
    private const string Container = """
        check=$1 result=$2; shift 2
        (
          while grep -q container-script /proc/1/cmdline; do sleep 0.05; done
          sleep 0.2
          if KAFKA_HTTP_LISTENER=:1 "$check"; then echo healthy; else echo unhealthy; fi > "$result"
        ) &
        exec "$@"
        """;

    private readonly UnpackedImage _image = new();

    [ContainerFact]
    public async Task It_passes_only_if_the_command_idles_and_no_data_directory_is_formatted()
    {
        Assert.Equal("healthy", await CheckAsync("sleep", "infinity"));
        Assert.Equal("healthy", await CheckAsync("/usr/bin/tail", "-f", "/dev/null"));
        Assert.Equal("healthy", await CheckAsync("/bin/sh", "-c", "while true; do sleep 1; done"));
        Assert.Equal("unhealthy", await CheckAsync("/bin/sh", "-c", "until [ -e start ]; do sleep 1; done; ./start"));
        Assert.Equal("unhealthy", await CheckAsync("/bin/sh", "-c", "sleep 1000; ./start"));

        _image.Write("tmp/kafka-logs/meta.properties", "");
        Assert.Equal("unhealthy", await CheckAsync("sleep", "infinity"));
    }

    public void Dispose() => _image.Dispose();

    private async Task<string> CheckAsync(params string[] command) => (await CommandResult.RunAsync(
        "bash",
        [
            "-c", Engine, "bash", "bash", "-c", Container, "container-script", _image[$"{UnpackedImage.Scripts}/is-healthy"], "result",
            .. command,
        ],
        workingDirectory: _image[""])).Succeeded().Lines[0];

    private sealed class ContainerFactAttribute : FactAttribute
    {
        public ContainerFactAttribute() =>
            Skip = Requirements.NoBrokerExecutable ?? Requirements.NoNamespaces(["--map-root-user", "--pid", "--fork", "--mount-proc"]);
    }
}
