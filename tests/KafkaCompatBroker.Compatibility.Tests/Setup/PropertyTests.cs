using System.Runtime.Versioning;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>How properties get into the files of nodes: by cluster add, and by nodes restart --set.</summary>
[SupportedOSPlatform("linux")]
[Trait("Group", "Slow")]
public sealed class PropertyTests : IAsyncLifetime
{
    private const string Secret = "console.schema.registry.basic.auth.user.info";
    private const string Restart = "nodes restart --accept-unavoidable";

    private readonly TestMachines _machines = new();

    private ScratchDirectory Files => _machines.Files;

    public Task InitializeAsync() => _machines.PrepareAsync("cluster init 127.0.0.1");

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task A_new_node_gets_the_running_properties_without_secrets_or_what_providers_supply()
    {
        Files.Write("provided", "users=User:node;User:admin;User:hunter2");
        Files.Write("1/variables", "KAFKA_MESSAGE_MAX_BYTES=3000000\n");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"],
        [
            "policy.all.refuse=delete", "policy.all.topics=.*", "log.slow.request.ms=777", $"{Secret}=me:hunter2", "plugin.token=hunter2",
            "broker.rack=a", "config.providers=file", $"super.users=${{file:{Files["provided"]}:users}}",
            "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
        ]);
        await InstallAsync(1);

        string said = await _machines.SucceedsAsync(0, "cluster add 127.0.0.2 --broker-only");

        string copy = _machines.Read($"{Folder(2)}/server.properties");
        Assert.All(
            ["message.max.bytes=3000000", "policy.all.refuse=delete", "log.slow.request.ms=777", "super.users=${file:", "required;"],
            line => Assert.Contains(line, copy));
        Assert.DoesNotContain("hunter2", copy + said + await _machines.SucceedsAsync(0, "cluster config"));
        Assert.DoesNotContain("broker.rack", copy);
        Assert.Contains($"needs: {Secret}.", said);
        Assert.Contains("does not know them: plugin.token", said);
        await _machines.PrepareAsync("cluster add 127.0.0.2");
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", $"lacks: {Secret}");
        await File.AppendAllLinesAsync(Files[$"{Folder(2)}/server.properties"], [$"{Secret}=me:hunter2"]);
        Assert.DoesNotContain(" on node 2", await InstallAsync(2));
        Assert.DoesNotContain("mixedProperties", await _machines.ExamineAsync());
    }

    [BrokerExecutableFact]
    public async Task A_known_host_gets_no_secret_and_no_path_from_its_old_folder()
    {
        string file = $"{Folder(2)}/server.properties";
        string[] secrets = [Secret, "plugin.token", "ssl.key.password"];
        string[] paths = [$"metadata.log.dir={Files["2/former"]}", "console.hosts=former", "metrics.labels=site=former"];
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only --id 7");
        await File.AppendAllLinesAsync(Files[file], ["broker.rack=b", .. paths, .. secrets.Select(name => $"{name}=me:revoked")]);
        string disks = $"log.dirs={Files["1/data"]},{Files["1/added"]}";
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], [disks, $"{Secret}=me:changed", "plugin.token=changed"]);
        await InstallAsync(1);

        string said = await _machines.SucceedsAsync(0, "cluster add 127.0.0.2");

        string copy = _machines.Read(file);
        Assert.DoesNotContain("revoked", copy + said);
        Assert.DoesNotContain("former", copy);
        Assert.All([$"{disks}\n", "node.id=7\n", "process.roles=broker\n", "broker.rack=b\n"], line => Assert.Contains(line, copy));
        string dropped = Assert.Single(said.Split('\n'), line => line.StartsWith("Dropped", StringComparison.Ordinal));
        Assert.All([.. secrets, .. paths, $"log.dirs={Files["2/data"]}"], each => Assert.Contains(each, dropped));
        Assert.DoesNotContain("jaas", dropped);
        await _machines.PrepareAsync("cluster add 127.0.0.2");
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", $"lacks: {Secret}");
    }

    [BrokerExecutableFact]
    public async Task A_machine_that_has_kept_only_its_cluster_id_needs_the_secrets_too()
    {
        string file = Files[$"{Folder(1)}/server.properties"];
        string install = $"nodes install {Folder(1)} --files-only";
        await File.AppendAllLinesAsync(file, [$"{Secret}=me:hunter2"]);
        await InstallAsync(1);
        await _machines.PrepareAsync("cluster add 127.0.0.1");
        await _machines.KillAsync(1);
        Directory.Delete(Files["1/etc"], recursive: true);

        await _machines.IsRefusedAsync(1, install, $"lacks: {Secret}");

        await File.AppendAllLinesAsync(file, [$"{Secret}=me:hunter2"]);
        await _machines.SucceedsAsync(1, install);
        Assert.Contains(Secret, _machines.Read("1/etc/server.properties"));
    }

    [BrokerExecutableFact]
    public async Task An_installation_says_that_a_directory_cannot_be_read()
    {
        string failed = Files.Write("1/failed", "");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], [$"log.dirs={Files["1/data"]},{failed}"]);

        await _machines.IsRefusedAsync(1, $"nodes install {Folder(1)}", $"{failed} cannot be read: ");
    }

    [BrokerExecutableFact]
    public async Task A_host_that_still_runs_gets_the_paths_that_it_has_now()
    {
        await InstallAsync(1);
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        await InstallAsync(2);

        Assert.DoesNotContain("Dropped", await _machines.SucceedsAsync(0, "cluster add 127.0.0.2"));

        Assert.Contains($"log.dirs={Files["2/data"]}\n", _machines.Read($"{Folder(2)}/server.properties"));
    }

    [BrokerExecutableFact]
    public async Task A_running_node_that_has_lost_its_cluster_id_gets_only_that_again()
    {
        await InstallAsync(1);
        await _machines.SucceedsAsync(0, "cluster init 127.0.0.1 --dir other");
        await File.AppendAllLinesAsync(Files["1/etc/server.properties"], ["log.retention.hours=-1"]);
        string variable = _machines.Read("1/variables").Trim();
        string[] before = ReadMachine();

        foreach (string rewritten in (string[])["TZ=UTC\n", "CLUSTER_ID=\n"])
        {
            Files.Write("1/variables", rewritten);
            await _machines.IsRefusedAsync(1, "nodes install other/127.0.0.1", "not from this folder");
            Assert.Equal(rewritten, _machines.Read("1/variables"));

            await InstallAsync(1);

            Assert.Equal($"{rewritten}\n{variable}\n", _machines.Read("1/variables"));
            Assert.Equal(before, ReadMachine());
        }

        string[] ReadMachine() => [.. Directory.GetFiles(Files["1/etc"]).Order().Append("1/pid").Select(_machines.Read)];
    }

    [BrokerExecutableFact]
    public async Task A_host_without_a_folder_keeps_its_registration_and_an_unconfirmed_folder_is_compared_in_full()
    {
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only --id 7 --client-name 127.0.0.2=localhost");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], ["log.slow.request.ms=777"]);
        await File.AppendAllLinesAsync(Files[$"{Folder(2)}/server.properties"], ["broker.rack=b"]);
        await InstallAsync(1);
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", "log.slow.request.ms is 777 on node 1, but not set on node 7");
        await _machines.SucceedsAsync(2, $"nodes install {Folder(2)} --accept-differences");
        await _machines.KillAsync(2);
        Directory.Delete(Files[Folder(2)], recursive: true);

        await _machines.SucceedsAsync(0, "cluster add 127.0.0.2");

        string copy = _machines.Read($"{Folder(2)}/server.properties");
        Assert.All(
            ["node.id=7\n", "process.roles=broker\n", "broker.rack=b\n", "=CLIENT://localhost:", "log.slow.request.ms=777"],
            line => Assert.Contains(line, copy));
    }

    [BrokerExecutableFact]
    public async Task A_refusal_names_no_replication_factor_for_a_folder_that_sets_none()
    {
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], ["default.replication.factor=2"]);
        string second = $"{Folder(2)}/server.properties";
        Files.Write(second, _machines.Read(second).Replace("default.replication.factor=1\n", "", StringComparison.Ordinal));
        await InstallAsync(1);

        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", "default.replication.factor is 2 on node 1, but not set on node 2");
    }

    [BrokerExecutableFact]
    public async Task A_restart_sets_a_line_in_place_and_refuses_one_that_is_hidden_or_locks_the_nodes_out()
    {
        Files.Write("1/variables", "KAFKA_NUM_PARTITIONS=2\n");
        await InstallAsync(1);
        await _machines.SucceedsAsync(0, "cluster config log.retention.minutes=60");
        (string before, string process) = (_machines.Read("1/etc/server.properties"), _machines.Read("1/pid"));

        await _machines.IsRefusedAsync(1, $"{Restart} --set log.retention.hours=720", "dynamic default log.retention.ms=3600000");
        await _machines.IsRefusedAsync(1, $"{Restart} --set num.partitions=3", "a variable");
        await _machines.IsRefusedAsync(1, $"{Restart} --set super.users=User:admin", "lock the nodes out");
        await _machines.IsRefusedAsync(1, $"{Restart} --set listener.name.node.ssl.principal.mapping.rules=DEFAULT", "lock the nodes out");
        await _machines.IsRefusedAsync(1, $"{Restart} --set console.mode=wrong", "would not start");
        await _machines.IsRefusedAsync(1, $"{Restart} --set super.user=User:admin", "Did you mean super.users?");
        await _machines.IsRefusedAsync(1, $"{Restart} --set node.id=2", "cannot change its id");
        string registry = $"schema.registry.listeners=https://0.0.0.0:{_machines.PortFor(9092)}";
        await _machines.IsRefusedAsync(1, $"{Restart} --set {registry}", "Choose another");
        Assert.Contains("keeps less", await _machines.SucceedsAsync(1, $"{Restart} --dry-run --set log.retention.bytes=9"));
        await _machines.IsRefusedAsync(1, "nodes restart --accept-unavoidable --set log.retention.bytes=9", "give --yes");
        await _machines.IsRefusedAsync(1, "nodes restart --set console.mode=read", "--accept-unavoidable");
        Assert.Equal((before, process), (_machines.Read("1/etc/server.properties"), _machines.Read("1/pid")));

        await _machines.SucceedsAsync(1, $"{Restart} --set super.users=User:node;User:admin;User:bo");

        Assert.Equal(before.Replace("User:admin\n", "User:admin;User:bo\n"), _machines.Read("1/etc/server.properties"));
        Assert.Contains("User:admin;User:bo;User:node", await _machines.SucceedsAsync(0, "cluster config super.users"));
    }

    [BrokerExecutableFact]
    public async Task A_node_that_runs_with_a_file_that_locks_the_nodes_out_restarts_once_that_is_corrected()
    {
        await InstallAsync(1);
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        await InstallAsync(2);
        await File.AppendAllLinesAsync(Files["2/etc/server.properties"], ["super.users=User:admin"]);
        await _machines.IsRefusedAsync(2, "nodes restart --dry-run", "lock the nodes out");
        await _machines.KillAsync(2);
        await _machines.BootAsync(2);

        Assert.Contains("without a handover", await _machines.SucceedsAsync(2, "nodes restart --set super.users=User:node;User:admin"));
    }

    private Task<string> InstallAsync(int id) => _machines.SucceedsAsync(id, $"nodes install {Folder(id)}");
}
