using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>Restores into the cluster that was backed up, under another name.</summary>
public sealed class RestoreTests : IAsyncLifetime
{
    private readonly ScratchDirectory _store = new();
    private CopiedCluster _cluster = null!;

    private string Backup => $"backup --to {_store.Path}";

    private string Restore => $"restore --from {_store.Path} --topics orders --as copy";

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        await _cluster.Node.CreateTopicAsync("orders");
        await _cluster.WriteAsync("orders", "a", "b", "c");
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task One_damaged_batch_costs_that_batch()
    {
        await _cluster.RunAsync(Backup);
        await DamageMiddleAsync();

        await _cluster.FailsAsync(Restore, "--accept-loss restores");
        await _cluster.FailsAsync($"{Restore} --accept-loss", "the offsets 1 to 1 are lost");
        await _cluster.WriteAsync("copy", "here");

        Assert.Equal("0=a 2=c 3=here", _cluster.Read("copy"));
    }

    [Fact]
    public async Task Offsets_that_were_skipped_are_added_only_where_a_group_has_none()
    {
        await _cluster.CommitAsync("shop", "orders", 1);
        await _cluster.CommitAsync("moved", "orders", 1);
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"{Restore} --skip-groups");
        await _cluster.CommitAsync("moved", "copy", 3);
        await _cluster.RunAsync(Restore);
        Assert.Equal(-1, _cluster.Committed("shop", "copy"));

        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"{Restore} --add-groups");

        Assert.Equal((1, 3), (_cluster.Committed("shop", "copy"), _cluster.Committed("moved", "copy")));
    }

    [Fact]
    public async Task A_dry_run_names_a_missing_right_to_write()
    {
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation Read --topic copy");

        await _cluster.FailsAsync($"{Restore} --dry-run", "WRITE or CREATE on the topic copy");
    }

    [Fact]
    public async Task Appends_fit_the_limit_of_requests_and_a_larger_batch_names_it()
    {
        Random random = new(1);
        await _cluster.WriteAsync("orders", random.GetHexString(10_000), random.GetHexString(10_000), random.GetHexString(80_000));
        await _cluster.RunAsync(Backup);
        await using CopiedCluster small = await CopiedCluster.StartAsync("socket.request.max.bytes=16000");

        await small.FailsAsync(Restore, "socket.request.max.bytes");

        Assert.Equal(["copy:0:5"], (await small.RunAsync("get-offsets --topic copy")).Lines);
    }

    private async Task DamageMiddleAsync()
    {
        string path = Assert.Single(Directory.GetFiles(_store["logs"], "*", SearchOption.AllDirectories));
        byte[] bytes = await File.ReadAllBytesAsync(path);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
    }
}
