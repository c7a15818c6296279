using System.Collections;

namespace KafkaCompatBroker.Host.Tests;

public sealed class RemoteStoreCheckTests : IDisposable
{
    private readonly ScratchDirectory _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Check_tries_the_store_leaves_no_file_and_names_ignored_properties()
    {
        (bool canStart, string output) = Check("rsm.config.fetch.chunk.cache.size=1", "tier.garbage=off");

        Assert.True(canStart, output);
        Assert.Contains($"the remote store {_store.Path} works", output);
        Assert.Contains("Warning: rsm.config.fetch.chunk.cache.size: ignored", output);
        Assert.DoesNotContain("Unknown property", output);
        Assert.Empty(Directory.GetFiles(_store.Path, "*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("rsm.config.storage.root=no-such-mount", "no-such-mount does not exist")]
    [InlineData("rsm.config.encryption.enabled=true", "encrypted objects are not supported")]
    [InlineData("tier.garbage=burn", "tier.garbage=burn")]
    public void Check_fails_with_the_reason(string property, string reason)
    {
        (bool canStart, string output) = Check(property);

        Assert.False(canStart);
        Assert.Contains(reason, output);
    }

    private (bool CanStart, string Output) Check(params string[] extra)
    {
        string[] properties =
        [
            "remote.log.storage.system.enable=true", "remote.log.storage.manager.class.name=directory",
            $"rsm.config.storage.root={_store.Path}", .. extra,
        ];
        using StringWriter output = new();
        HostOptions options = HostOptions.Parse(["check", .. properties.Select(property => $"--override={property}")]);
        return (CheckRun.Run(options, new Hashtable(), output), output.ToString());
    }
}
