using System.Runtime.Versioning;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

[SupportedOSPlatform("linux")]
public sealed class RootCommandTests
{
    [RootFact("setpriv")]
    public async Task A_backup_by_root_belongs_to_the_owner_of_its_directory()
    {
        await using TestMachines machines = new();
        await machines.PrepareAsync("cluster init 127.0.0.1");
        await machines.SucceedsAsync(1, $"nodes install {TestMachines.Folder(1)}");
        string options = $"--bootstrap-server 127.0.0.1:{machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";
        await machines.SucceedsAsync(0, $"console-producer {options} --sync --topic orders", "one\n");
        await ShellAsync("chmod a+x . && install -d -o 971 -g 972 backups");

        await machines.SucceedsAsync(0, $"backup {options} --to backups");

        Assert.Equal("d 971:972\nf 971:972\n", await ShellAsync("find backups -printf '%y %U:%G\\n' | sort -u"));

        async Task<string> ShellAsync(string line) =>
            (await CommandResult.RunAsync("sh", ["-ec", line], workingDirectory: machines.Files.Path)).Succeeded().Output;
    }
}
