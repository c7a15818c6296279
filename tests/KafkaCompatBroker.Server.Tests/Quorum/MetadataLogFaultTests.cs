using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class MetadataLogFaultTests : IDisposable
{
    private readonly ScratchDirectory _root = new();
    private readonly Dictionary<string, string> _properties;
    private readonly FaultyFileStore _files;

    public MetadataLogFaultTests()
    {
        _properties = MetadataNode.Properties(_root["data"]);
        MetadataNode.Format(_properties);
        _files = new FaultyFileStore(_root["data"]);
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Every_acknowledged_append_was_synced_before()
    {
        using var node = await OpenAsync();
        for (var i = 0; i < 20; i++)
        {
            var before = _files.Flushes;
            await node.AppendTopicAsync($"topic-{i}");
            Assert.True(_files.Flushes > before, $"Append {i} was acknowledged without a sync.");
        }
    }

    [Fact]
    public async Task Appends_that_wait_share_a_sync()
    {
        using var node = await OpenAsync();
        var before = _files.Flushes;
        // A log that is as quick as the test would leave none waiting.
        TaskCompletionSource asked = new();
        node.Machine.Committing = asked.Task.Wait;
        Task appends = Task.WhenAll(Enumerable.Range(0, 1000).Select(i => node.AppendTopicAsync($"topic-{i}")));
        asked.SetResult();
        await appends;
        Assert.InRange(_files.Flushes - before, 1, 10);
    }

    [Fact]
    public async Task A_failed_sync_ends_the_log_and_nothing_more_is_acknowledged()
    {
        using var node = await OpenAsync();
        await node.AppendTopicAsync("kept");
        _files.FailsFlush = true;
        await Assert.ThrowsAsync<NotLeaderException>(() => node.AppendTopicAsync("lost"));
        await Assert.ThrowsAsync<NotLeaderException>(() => node.AppendTopicAsync("later"));
        Assert.NotNull(node.Failure);
        Assert.Equal(["kept"], node.Machine.Topics);
    }

    [Fact]
    public async Task A_full_disk_refuses_appends_until_there_is_space()
    {
        using var node = await OpenAsync();
        await node.AppendTopicAsync("before");
        _files.IsFull = true;
        await Assert.ThrowsAsync<NotLeaderException>(() => node.AppendTopicAsync("refused"));
        Assert.Null(node.Log.Describe());
        _files.IsFull = false;
        await UntilAsync(() => TryAppendAsync(node));
        Assert.Null(node.Failure);
        Assert.Contains("before", node.Machine.Topics);
        Assert.Contains("after", node.Machine.Topics);
        Assert.Equal(2, node.Log.Describe()!.Epoch);
    }

    [Fact]
    public async Task A_full_disk_is_survived_after_a_snapshot_has_replaced_the_start_of_the_log()
    {
        using var node = MetadataNode.Open(_properties, _ => _files, scrub: new ScrubOptions(PeriodMs: 20, long.MaxValue));
        await node.Log.Leading;
        await node.AppendTopicAsync("before");
        new MetadataFiles(_root["data"]).FlipIn("before"u8);
        await UntilAsync(() => node.Log.StartOffset > 0);
        _files.IsFull = true;
        await Assert.ThrowsAsync<NotLeaderException>(() => node.AppendTopicAsync("refused"));
        _files.IsFull = false;
        await UntilAsync(async () => node.Failure is not null || await TryAppendAsync(node));
        Assert.Null(node.Failure);
        Assert.Empty(Enumerable.Except(["before", "after"], node.Machine.Topics));
    }

    [Fact]
    public async Task A_full_disk_that_refuses_the_deletion_of_an_old_snapshot_is_survived()
    {
        _properties["metadata.log.max.record.bytes.between.snapshots"] = "1";
        _properties["metadata.max.retention.bytes"] = "1";
        using var node = await OpenAsync();
        int refusals = 0;
        _files.BeforeDelete = path =>
        {
            bool isSnapshot = path.Contains(".checkpoint", StringComparison.Ordinal);
            if (isSnapshot && Interlocked.Increment(ref refusals) == 1) throw new DiskFullException(path);
        };

        await UntilAsync(async () => node.Failure is not null || (await TryAppendAsync(node) && Volatile.Read(ref refusals) > 1));

        Assert.Null(node.Failure);
    }

    private async Task<MetadataNode> OpenAsync()
    {
        var node = MetadataNode.Open(_properties, _ => _files);
        await node.Log.Leading;
        return node;
    }

    // The log checks for free space once a second.
    private static async Task<bool> TryAppendAsync(MetadataNode node)
    {
        try
        {
            await node.AppendTopicAsync("after");
            return true;
        }
        catch (NotLeaderException)
        {
            return false;
        }
    }
}
