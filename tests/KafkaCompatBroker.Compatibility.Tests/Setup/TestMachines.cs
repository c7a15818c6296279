using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>
/// An operator's directory, and machines with the addresses 127.0.0.ID. Each is a directory with a unit, which a stand-in for systemctl
/// starts. Machine 0 is the operator's, and has no unit.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class TestMachines : IAsyncDisposable
{
    private const string Systemctl = """
        #!/bin/bash
        cd "$SYSTEMD_UNIT_PATH"
        # Unlike systemd, this does not restart a node that has given up waiting for its quorum.
        export KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS=900000
        has_started() { [ -e pid ] && grep -qs 'Kafka Server started' log; }
        case $1 in
          is-active) has_started ;;
          stop | kill)
            while [ -e pid ] && [ ! -s pid ]; do sleep 0.05; done
            [ ! -e pid ] || kill "${2/kafka-broker/-TERM}" "$(< pid)"
            while [ -e pid ]; do sleep 0.05; done ;;
          start)
            if [ ! -e pid ]; then
              : > log > pid
              ( set -a; . ./variables; $(sed -n s/^ExecStart=//p ./*.service) & echo $! > pid; wait; rm pid ) < /dev/null &> log &
            fi
            until has_started; do [ -e pid ] || exit 1; sleep 0.1; done ;;
        esac
        """;

    private static readonly string Program = Path.Combine(Requirements.BrokerHome, "kafka-broker");
    private static readonly int[] Ids = [1, 2, 3];

    private readonly Dictionary<string, int> _ports =
        ((string[])["9092", "9093", "9094", "9404"]).ToDictionary(usual => usual, _ => Ports.Next());

    public TestMachines(bool hasDefaultLogDirectory = false)
    {
        File.SetUnixFileMode(Files.Write("systemctl", Systemctl), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        foreach (int id in Ids)
        {
            Directory.CreateDirectory(Files[$"{id}"]);
            Directory.CreateSymbolicLink(Files[$"{id}/home"], Requirements.BrokerHome);
            string option = hasDefaultLogDirectory ? $" --default-log-dir {Files[$"{id}/data"]}" : "";
            Files.Write($"{id}/kafka-broker.service", $"""
                [Service]
                ExecStart={Files[$"{id}/home/kafka-broker"]} start {Files[$"{id}/etc/server.properties"]}{option} --auto-format
                EnvironmentFile=-{Files[$"{id}/variables"]}
                """);
        }
    }

    public ScratchDirectory Files { get; } = new();

    public static string Folder(int id) => $"kafka-cluster/127.0.0.{id}";

    public int PortFor(int usual) => _ports[$"{usual}"];

    public string Read(string file) => File.ReadAllText(Files[file]);

    public async Task<string> SucceedsAsync(int id, string command, string? input = null) =>
        (await RunAsync(id, Program, command, input)).Succeeded().Output;

    public async Task IsRefusedAsync(int id, string command, string reason, string? input = null)
    {
        CommandResult result = await RunAsync(id, Program, command, input);
        Assert.True(result.ExitCode == 1 && result.Errors.Contains(reason, StringComparison.Ordinal), $"Expected '{reason}': {result}");
    }

    /// <summary>Runs cluster init or add, and gives the files the paths and the ports of these machines.</summary>
    public async Task PrepareAsync(string command)
    {
        await SucceedsAsync(0, command);
        foreach (string file in Directory.GetFiles(Files["kafka-cluster"], "*.properties", SearchOption.AllDirectories))
        {
            char id = Path.GetDirectoryName(file)![^1];
            string text = Regex.Replace(Read(file), @"(?<=:)9(09[234]|404)\b", port => $"{_ports[port.Value]}");
            text = Regex.Replace(text, "(?<=://)(?=:)|(?<=(?m:^listeners=.*://|http.listener=))[0-9.]+", $"127.0.0.{id}");
            text = Regex.Replace(text, "(?<=store.location=).*/", Files[$"{id}/etc/"]);
            Files.Write(file, Regex.Replace(text, "(?<=log.dirs=).*", Files[$"{id}/data"]));
        }
    }

    public async Task<string> ExamineAsync(string option = "") => (await RunAsync(0, Program, $"doctor {option}".Trim())).Output;

    /// <summary>As at boot: without a command of the product. It ends when the node serves or has ended.</summary>
    public Task BootAsync(int id) => RunAsync(id, Files["systemctl"], "start");

    public Task KillAsync(int id) => RunAsync(id, Files["systemctl"], "kill -KILL");

    public async Task LoseDiskAsync(int id, string part = "")
    {
        await KillAsync(id);
        Directory.Delete(Files[$"{id}/data/{part}"], recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (int id in Ids) await KillAsync(id);
        Files.Dispose();
    }

    private Task<CommandResult> RunAsync(int id, string program, string command, string? input = null)
    {
        Dictionary<string, string> environment = new()
        {
            ["SYSTEMD_UNIT_PATH"] = Files[$"{id}"],
            ["PATH"] = $"{Files.Path}:{Environment.GetEnvironmentVariable("PATH")}",
            ["KAFKA_COMMAND_CONFIG"] = id == 0 ? "kafka-cluster/admin.properties" : "",
            // These machines have no public CAs. Reading those would double the work of most commands.
            ["SSL_CERT_FILE"] = "/dev/null",
            ["SSL_CERT_DIR"] = Files["no-public-authorities"],
        };
        return CommandResult.RunAsync(program, command.Split(' '), input, environment, Files.Path);
    }
}
