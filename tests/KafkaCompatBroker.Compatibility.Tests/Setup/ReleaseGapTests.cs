using System.Runtime.Versioning;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>Other releases are this program behind a script that prints another version.</summary>
[SupportedOSPlatform("linux")]
public sealed class ReleaseGapTests : IAsyncLifetime
{
    private readonly TestMachines _machines = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task A_restart_skips_no_release_while_a_node_runs_and_a_start_is_never_refused()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        for (int id = 1; id <= 2; id++) await _machines.SucceedsAsync(id, $"nodes install {Folder(id)}");

        foreach (int step in (int[])[-1, 1]) await _machines.SucceedsAsync(1, $"nodes restart --dry-run --switch-to {Release(step)}");
        foreach (int step in (int[])[-2, 2]) await _machines.IsRefusedAsync(1, $"nodes restart --switch-to {Release(step)}", "Node 1 runs");
        await _machines.KillAsync(2);
        await _machines.IsRefusedAsync(2, $"nodes restart --switch-to {Release(2)}", "more than one release away");

        File.Delete(_machines.Files["2/home"]);
        Directory.CreateSymbolicLink(_machines.Files["2/home"], Release(2));
        await _machines.IsRefusedAsync(2, "nodes restart --dry-run", "more than one release away");
        Assert.Contains("has started", await _machines.SucceedsAsync(2, "nodes start"));

        for (int id = 1; id <= 2; id++) await _machines.KillAsync(id);
        await _machines.SucceedsAsync(2, "nodes restart --dry-run");
    }

    [BrokerExecutableFact]
    public async Task Going_back_asks_if_the_previous_release_would_ignore_an_ACL()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.SucceedsAsync(1, $"nodes install {Folder(1)}");
        string back = $"nodes restart --accept-unavoidable --switch-to {Release(-1)}";
        await _machines.SucceedsAsync(1, "nodes restart --before-downgrade");
        string admin = $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";
        await _machines.SucceedsAsync(0, $"acls {admin} --add --deny-principal User:ann --deny-host 2001:db8::1 --topic orders");

        Assert.Contains("will ignore this ACL", await _machines.SucceedsAsync(1, $"{back} --dry-run"));
        await _machines.IsRefusedAsync(1, back, "give --yes", input: "");
        await _machines.IsRefusedAsync(1, "nodes restart --before-downgrade", "Take these steps");
        Assert.Equal(Requirements.BrokerHome, new DirectoryInfo(_machines.Files["1/home"]).LinkTarget);
        Assert.DoesNotContain("ACL", await _machines.SucceedsAsync(1, "nodes restart --accept-unavoidable", input: ""));
    }

    private string Release(int step)
    {
        Version own = typeof(ReleaseGapTests).Assembly.GetName().Version!;
        string folder = Directory.CreateDirectory(_machines.Files[$"release{step}"]).FullName;
        string program = _machines.Files.Write($"release{step}/kafka-broker", $"""
            #!/bin/bash
            [ "$1" = --version ] || exec '{Requirements.BrokerHome}/kafka-broker' "$@"
            echo 'KafkaCompatBroker {own.Major}.{own.Minor + step}.1+0123abcd, compatible with Apache Kafka 4.4'
            """);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return folder;
    }
}
