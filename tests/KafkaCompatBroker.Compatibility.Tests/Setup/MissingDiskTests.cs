using System.Runtime.Versioning;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>Machines that have served, and then start with an empty metadata directory.</summary>
[SupportedOSPlatform("linux")]
public sealed class MissingDiskTests : IAsyncLifetime
{
    private const string Refusal = "has served on this machine";

    private readonly TestMachines _machines = new(hasDefaultLogDirectory: true);

    private ScratchDirectory Files => _machines.Files;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task A_single_node_waits_for_its_disk_until_it_is_told_to_begin_again()
    {
        ConfigureSingleNode();
        await RequireBootsAsync();
        string identity = _machines.Read("1/data/meta.properties");
        Directory.Move(Files["1/data"], Files["1/disk"]);
        Directory.CreateDirectory(Files["1/data"]);

        await _machines.BootAsync(1);

        Assert.Empty(Directory.GetFileSystemEntries(Files["1/data"]));
        Assert.Contains($"delete {Files["1/data.served-by-node-1"]}", _machines.Read("1/log"));
        await _machines.IsRefusedAsync(1, "nodes start", Refusal);
        await _machines.IsRefusedAsync(1, "nodes restart --dry-run", Refusal);

        // The disk returns at another path, together with a new one.
        ConfigureSingleNode($"log.dirs={Files["1/disk"]},{Files["1/added"]}");
        await RequireBootsAsync();
        Assert.True(File.Exists(Files["1/added/meta.properties"]));
        Assert.Equal(identity, _machines.Read("1/disk/meta.properties"));

        await _machines.IsRefusedAsync(1, $"nodes restart --set log.dirs={Files["1/added"]},{Files["1/disk"]}", "bootstrap an empty one");
        Directory.CreateDirectory(Files["1/added/orders-0"]);
        Files.Write("1/added/orders-0/00000000000000000000.log", "records");
        await _machines.IsRefusedAsync(1, $"nodes restart --set log.dirs={Files["1/disk"]}", "leave out records");

        Directory.Delete(Files["1/added"], recursive: true);
        await _machines.BootAsync(1);
        Assert.Contains($"The log directory {Files["1/added"]} is not formatted", _machines.Read("1/log"));
        Assert.False(Directory.Exists(Files["1/added"]));

        ConfigureSingleNode();
        await _machines.IsRefusedAsync(1, "nodes start", $"from {Files["1/disk"]}");
        File.Delete(Files["1/data.served-by-node-1"]);
        await RequireBootsAsync();
    }

    [BrokerExecutableFact]
    public async Task A_directory_that_cannot_be_formatted_stops_no_node_and_starts_none()
    {
        const string Restart = "nodes restart --accept-unavoidable";
        string disks = $"log.dirs={Files["1/data"]},{Files.Write("1/file", "")}/disk";
        string unit = _machines.Read("1/kafka-broker.service");
        foreach (string variant in (string[])[unit, unit.Replace("--default-log-dir ", "--override log.dir=", StringComparison.Ordinal)])
        {
            Files.Write("1/kafka-broker.service", variant);
            ConfigureSingleNode();
            await _machines.BootAsync(1);
            (string before, string process) = (_machines.Read("1/etc/server.properties"), _machines.Read("1/pid"));

            await _machines.IsRefusedAsync(1, $"{Restart} --dry-run --set {disks}", "Cannot format");
            await _machines.IsRefusedAsync(1, $"{Restart} --set {disks}", "Cannot format");
            Assert.Equal(before, _machines.Read("1/etc/server.properties"));
            ConfigureSingleNode(disks);
            await _machines.IsRefusedAsync(1, Restart, "Cannot format");
            Assert.Equal(process, _machines.Read("1/pid"));

            await _machines.KillAsync(1);
            await _machines.IsRefusedAsync(1, "nodes start", "Cannot format");
        }
    }

    [BrokerExecutableFact]
    public async Task An_added_directory_that_cannot_be_read_is_refused()
    {
        const string Restart = "nodes restart --accept-unavoidable";
        string disks = $"log.dirs={Files["1/data"]},{Files.Write("1/file", "")}";
        string refusal = $"Cannot format {Files["1/file"]}: {Files["1/file"]} is not a directory";
        ConfigureSingleNode();
        await _machines.BootAsync(1);
        string process = _machines.Read("1/pid");

        await _machines.IsRefusedAsync(1, $"{Restart} --dry-run --set {disks}", refusal);
        ConfigureSingleNode(disks);
        await _machines.IsRefusedAsync(1, Restart, refusal);
        await _machines.IsRefusedAsync(1, "nodes start", refusal);

        // Without the marker, only the file before --set tells which directories are new.
        File.Delete(Files["1/data.served-by-node-1"]);
        await _machines.SucceedsAsync(1, $"{Restart} --dry-run");
        ConfigureSingleNode($"log.dirs={Files["1/data"]}");
        await _machines.IsRefusedAsync(1, $"{Restart} --set {disks}", refusal);
        Assert.Equal(process, _machines.Read("1/pid"));
    }

    [BrokerExecutableFact]
    public async Task A_directory_that_has_failed_since_it_was_used_allows_a_start_and_a_restart_and_is_named()
    {
        ConfigureSingleNode($"log.dirs={Files["1/data"]},{Files["1/failed"]}");
        await RequireBootsAsync();
        Directory.Delete(Files["1/failed"], recursive: true);
        Files.Write("1/failed", "");

        await _machines.SucceedsAsync(1, "nodes start");

        Assert.Contains($"in {Files["1/failed"]} are offline", await _machines.SucceedsAsync(1, "nodes restart --accept-unavoidable"));
    }

    [BrokerExecutableFact]
    public async Task A_node_that_cannot_write_the_marker_warns_and_serves()
    {
        ConfigureSingleNode();
        Directory.CreateDirectory(Files["1/data.served-by-node-1"]);

        await RequireBootsAsync();

        Assert.Contains("would format an empty disk", _machines.Read("1/log"));
    }

    [BrokerExecutableFact]
    public async Task A_voter_gets_an_empty_disk_only_together_with_its_vote()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1 127.0.0.2 127.0.0.3");
        for (int id = 1; id <= 3; id++) await _machines.SucceedsAsync(id, $"nodes install {Folder(id)}");
        await _machines.SucceedsAsync(3, "nodes start");
        await _machines.LoseDiskAsync(3);

        await _machines.IsRefusedAsync(3, "nodes start", "kafka-broker recover disk");
        await _machines.BootAsync(3);

        Assert.False(Directory.Exists(Files["3/data"]));
        Assert.DoesNotContain("begin again", _machines.Read("3/log"));
        Assert.Contains("Node 3 is a voter", await _machines.SucceedsAsync(3, "recover disk --yes"));
    }

    [BrokerExecutableFact]
    public async Task A_single_node_from_cluster_init_begins_again_as_the_refusal_says()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.SucceedsAsync(1, $"nodes install {Folder(1)}");
        await _machines.LoseDiskAsync(1);
        await _machines.IsRefusedAsync(1, "nodes start --timeout 60", "remove CLUSTER_ID");

        File.Delete(Files["1/variables"]);
        Directory.Move(Files["kafka-cluster"], Files["lost-cluster"]);
        await _machines.PrepareAsync("cluster init 127.0.0.1");

        Assert.Contains("Broker 1 is in service", await _machines.SucceedsAsync(1, $"nodes install {Folder(1)}"));
    }

    private void ConfigureSingleNode(string more = "")
    {
        Directory.CreateDirectory(Files["1/etc"]);
        Files.Write("1/etc/server.properties", $"""
            process.roles=broker,controller
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=127.0.0.1:{_machines.PortFor(9093)}
            listeners=PLAINTEXT://127.0.0.1:{_machines.PortFor(9092)},CONTROLLER://127.0.0.1:{_machines.PortFor(9093)}
            http.listener=127.0.0.1:{_machines.PortFor(9404)}
            {more}
            """);
    }

    private async Task RequireBootsAsync()
    {
        await _machines.BootAsync(1);
        Assert.Contains("Kafka Server started", _machines.Read("1/log"));
        await _machines.KillAsync(1);
    }
}
