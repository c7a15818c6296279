using System.Runtime.Versioning;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>Machines that get their folders again, after the cluster has changed.</summary>
[SupportedOSPlatform("linux")]
public sealed class RebuiltMachineTests : IAsyncLifetime
{
    private const string Difference = "log.retention.ms is -1 on node 1";

    private readonly TestMachines _machines = new();

    private ScratchDirectory Files => _machines.Files;

    private string AsAdmin => $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task Brokers_that_were_installed_while_the_survivor_was_off_join_only_when_compared_or_accepted()
    {
        await LoseTwoOfThreeAsync();
        await _machines.KillAsync(1);
        await InstallAsync(2);
        string third = $"{Folder(3)}/server.properties";
        Files.Write(third, _machines.Read(third).Replace("default.replication.factor=3\n", "", StringComparison.Ordinal));
        await InstallAsync(3);

        await _machines.SucceedsAsync(1, "nodes start");

        await _machines.IsRefusedAsync(2, "nodes start", Difference);
        await _machines.IsRefusedAsync(3, "nodes restart", Difference);
        await _machines.IsRefusedAsync(3, "nodes start", "default.replication.factor is 3 on node 1, but not set on node 3");
        Assert.False(Directory.Exists(Files["2/data/orders-0"]));
        await KeepRecordsAsync(2);
        await _machines.SucceedsAsync(2, "nodes restart");
        Assert.Equal(_machines.Read("2/etc/installation-id"), _machines.Read("2/data/accepted-properties"));
        Assert.Contains("has started", await _machines.SucceedsAsync(3, "nodes start --accept-differences"));
    }

    [BrokerExecutableFact]
    public async Task A_recovery_regains_the_quorum_but_lets_no_broker_join_with_other_properties()
    {
        await LoseTwoOfThreeAsync();
        for (int id = 2; id <= 3; id++) await _machines.SucceedsAsync(id, $"nodes install {Folder(id)} --files-only");
        string voters = (await _machines.SucceedsAsync(1, "recover voters")).Trim();

        await _machines.IsRefusedAsync(2, $"recover majority --voters {voters} --yes --aside .", Difference);
        await _machines.IsRefusedAsync(3, "recover disk --yes", Difference);

        Assert.False(File.Exists(Files["3/data/accepted-properties"]));
        await KeepRecordsAsync(3);
        Assert.Contains("Broker 3 is in service", await _machines.SucceedsAsync(3, "recover disk --yes"));
    }

    [BrokerExecutableFact]
    public async Task A_single_broker_serves_its_old_disk_with_new_properties_only_when_that_is_accepted()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        await _machines.SucceedsAsync(0, $"console-producer {AsAdmin} --sync --topic orders", "one\n");
        await _machines.KillAsync(1);
        File.Delete(Files["1/variables"]);
        Directory.Delete(Files["1/etc"], recursive: true);

        // The disk is mounted only after the first start.
        Directory.Move(Files["1/data"], Files["1/disk"]);
        await InstallAsync(1);
        await _machines.LoseDiskAsync(1);
        Directory.Move(Files["1/disk"], Files["1/data"]);
        Task boot = _machines.BootAsync(1);
        await Eventually.UntilAsync(() => _machines.Read("1/log").Contains("no other broker to compare", StringComparison.Ordinal));
        await _machines.IsRefusedAsync(1, $"nodes install {Folder(1)}", "no other broker to compare");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], ["log.retention.ms=-1"]);
        await _machines.IsRefusedAsync(1, $"nodes install {Folder(1)} --accept-differences", "differs from the folder's file");

        await KeepRecordsAsync(1);
        Assert.Contains("has started", await _machines.SucceedsAsync(1, "nodes start --accept-differences"));
        Assert.Contains(" retention.ms=-1", await _machines.SucceedsAsync(0, $"configs {AsAdmin} --describe --all --topic orders"));
        await boot;

        // Neither moved data nor an added disk needs another acceptance.
        await _machines.KillAsync(1);
        Directory.Move(Files["1/data"], Files["1/moved"]);
        await File.AppendAllLinesAsync(Files["1/etc/server.properties"], [$"log.dirs={Files["1/moved"]},{Files["1/added"]}"]);
        Assert.Contains("has started", await _machines.SucceedsAsync(1, "nodes start"));

        // As after an upgrade from 0.4.0.
        File.Delete(Files["1/etc/installation-id"]);
        File.Delete(Files["1/moved/accepted-properties"]);
        await _machines.SucceedsAsync(1, "nodes restart --accept-unavoidable");
    }

    [BrokerExecutableFact]
    public async Task The_dynamic_values_of_a_broker_count_while_it_is_down()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        for (int id = 1; id <= 2; id++) await InstallAsync(id);
        for (int id = 1; id <= 2; id++)
        {
            await _machines.SucceedsAsync(0, $"configs {AsAdmin} --alter --broker {id} --add-config log.retention.ms=-1");
        }

        await _machines.KillAsync(2);

        Assert.Contains("Broker 2 is in service", await InstallAsync(2));
    }

    [BrokerExecutableFact]
    public async Task The_first_folder_founds_no_second_cluster_beside_a_controller_that_was_added_offline()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.PrepareAsync("cluster add 127.0.0.2");
        Assert.Contains("cannot be asked", await _machines.SucceedsAsync(0, "cluster renew"));
        for (int id = 1; id <= 2; id++) await InstallAsync(id);
        await RebuildAsync(1);

        await _machines.IsRefusedAsync(1, $"nodes install {Folder(1)}", "would found a second cluster");

        Assert.False(File.Exists(Files["1/etc/server.properties"]));
    }

    [BrokerExecutableFact]
    public async Task An_old_directory_learns_ids_and_hosts_from_the_cluster_and_founds_it_no_more()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only --id 7");
        await InstallAsync(2);
        Directory.Delete(Files[Folder(2)], recursive: true);

        Assert.Contains("is node 8", await _machines.SucceedsAsync(0, "cluster add 127.0.0.3"));
        Assert.Contains("127.0.0.2 has a certificate", await _machines.SucceedsAsync(0, "cluster renew"));
        Assert.Contains("is node 7", await _machines.SucceedsAsync(0, "cluster add 127.0.0.2 --like 1/etc/server.properties"));
        await RebuildAsync(1);
        await _machines.IsRefusedAsync(1, $"nodes install {Folder(1)}", "To begin again on erased machines");
        Assert.Contains("To begin again on erased machines", await _machines.SucceedsAsync(0, "cluster init 127.0.0.1"));
    }

    [BrokerExecutableFact]
    public async Task A_new_machine_joins_with_the_second_disk_of_another_only_when_it_has_that_directory()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await AddSecondDiskAsync(1);
        await InstallAsync(1);
        string said = await _machines.SucceedsAsync(0, "cluster add 127.0.0.2 --broker-only");
        Assert.Contains($"gets log.dirs={Files["1/data"]},{Files["1/disk2"]}.", said);
        await _machines.PrepareAsync("cluster add 127.0.0.2");
        await AddSecondDiskAsync(2);
        await File.AppendAllLinesAsync(Files[$"{Folder(2)}/server.properties"], [$"metadata.log.dir={Files["2/metadata"]}"]);

        string refusal = $"{Files["2/disk2"]} of log.dirs does not exist, and would share a file system with {Files["2/data"]}";
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", refusal);
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)} --files-only", refusal);

        Assert.False(Directory.Exists(Files["2/etc"]));
        Directory.CreateDirectory(Files["2/disk2"]);
        Assert.Contains("Broker 2 is in service", await InstallAsync(2));
    }

    [BrokerExecutableFact]
    public async Task A_first_voter_that_is_replaced_needs_its_second_directory_too()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1 127.0.0.2 127.0.0.3");
        await AddSecondDiskAsync(3);
        for (int id = 1; id <= 3; id++)
        {
            await File.AppendAllLinesAsync(
                Files[$"{Folder(id)}/server.properties"], ["broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=300"]);
            await InstallAsync(id);
        }

        await _machines.SucceedsAsync(3, "nodes start");
        await RebuildAsync(3);
        Directory.Delete(Files["3/disk2"], recursive: true);

        await Eventually.UntilPassesAsync(() => _machines.IsRefusedAsync(3, $"nodes install {Folder(3)}", "would share a file system"));

        Assert.False(Directory.Exists(Files["3/disk2"]));
    }

    private Task AddSecondDiskAsync(int id) =>
        File.AppendAllLinesAsync(Files[$"{Folder(id)}/server.properties"], [$"log.dirs={Files[$"{id}/data"]},{Files[$"{id}/disk2"]}"]);

    // The cluster keeps its records for ever, which its folders do not know.
    private async Task LoseTwoOfThreeAsync()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1 127.0.0.2 127.0.0.3");
        for (int id = 1; id <= 3; id++)
        {
            await File.AppendAllLinesAsync(
                Files[$"{Folder(id)}/server.properties"], ["broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=300"]);
            await KeepRecordsAsync(id);
            await InstallAsync(id);
        }

        await _machines.SucceedsAsync(0, $"console-producer {AsAdmin} --sync --topic orders", "one\n");
        await RebuildAsync(2);
        await RebuildAsync(3);
    }

    private async Task RebuildAsync(int id)
    {
        await _machines.LoseDiskAsync(id);
        File.Delete(Files[$"{id}/variables"]);
        Directory.Delete(Files[$"{id}/etc"], recursive: true);
    }

    private Task KeepRecordsAsync(int id) => File.AppendAllLinesAsync(Files[$"{id}/variables"], ["KAFKA_LOG_RETENTION_MS=-1"]);

    private Task<string> InstallAsync(int id) => _machines.SucceedsAsync(id, $"nodes install {Folder(id)}");
}
