using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>What is no reason to delete a remote segment. Offsets 0 to 11 are in three of them, and offset 12 is local.</summary>
public sealed class DeletionTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private TestPartition _partition = null!;

    private string Local => Path.Combine(_partition.Broker.Directory, "data", "tiered-0");

    public async Task InitializeAsync()
    {
        _partition = new TestPartition(await TestBroker.StartAsync(_store.Properties, _log));
        await _partition.FillAsync();
    }

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_default_policy_of_compaction_does_not_apply_to_a_tiered_topic()
    {
        await _partition.AlterBrokersAsync(("log.cleanup.policy", "compact,delete"));

        Assert.StartsWith("Warning", await _log.FindAsync("does not make it compacted"), StringComparison.Ordinal);
        await _partition.ProduceAsync(13, 17);
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(0, 17);
    }

    [Theory]
    [InlineData("*", 12)]
    [InlineData("0*", 12)]
    [InlineData("leader-epoch-checkpoint", 13)]
    [InlineData("leader-epoch-checkpoint* *.snapshot", 13)]
    public async Task Lost_local_files_cost_no_remote_record_and_no_offset_is_used_again(string patterns, int end)
    {
        await DeleteRecordsAsync(4);
        await UntilAsync(() => _store.Objects("*.log").Length == 2);
        await _partition.Broker.Server.StopAsync();
        foreach (string pattern in patterns.Split(' ')) Array.ForEach(Directory.GetFiles(Local, pattern), File.Delete);

        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(end, 17);
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(4, 17);
        Assert.Equal(4, (await _partition.ListAsync(OffsetListing.Earliest)).Offset);
    }

    [Fact]
    public async Task A_log_that_has_lost_its_newest_segments_continues_after_their_copies()
    {
        await _partition.AlterAsync(("local.retention.bytes", "-2"));
        await _partition.Broker.RestartAsync();
        await _partition.ProduceAsync(13, 21);
        await _partition.UntilOffsetAsync(LatestTiered, 19);
        await _partition.Broker.Server.StopAsync();
        foreach (int lost in (int[])[16, 20]) File.Delete(Path.Combine(Local, $"{lost:D20}.log"));

        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(20, 22);
        await _partition.AssertRecordsAsync(0, 22);
    }

    [Fact]
    public async Task Epochs_that_were_cut_at_a_start_which_a_crash_has_undone_stop_neither_consumers_nor_retention()
    {
        int epoch = _partition.LeaderEpoch;
        await _partition.Broker.Server.StopAsync();
        Array.ForEach(Directory.GetFiles(Local, "leader-epoch-checkpoint*"), File.Delete);
        File.WriteAllText(Path.Combine(Local, "leader-epoch-checkpoint"), $"0\n1\n{epoch} 9\n");

        await _partition.Broker.RunAsync();

        await _partition.AssertRecordsAsync(0, 13);
        await _partition.AlterAsync(("retention.ms", "1000"));
        await UntilAsync(() => _store.Objects().Length == 0);
    }

    [Fact]
    public async Task Nothing_is_copied_to_or_deleted_from_an_empty_mount_point()
    {
        await _partition.Broker.Server.StopAsync();
        string volume = _store.Path + ".volume";
        Directory.Move(_store.Path, volume);
        Directory.CreateDirectory(_store.Path);
        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(13, 17);
        await DeleteRecordsAsync(4);

        // An attempt just after the start may have failed for another reason.
        string ofStore = $"for tiered-0 and will retry: {_store.Path}";
        Assert.Contains("Mount the volume", await _log.FindAsync($"failed to copy segments {ofStore}"));
        Assert.Contains("Mount the volume", await _log.FindAsync($"failed to delete remote segments {ofStore}"));
        Assert.Empty(Directory.GetFileSystemEntries(_store.Path));

        await _partition.Broker.Server.StopAsync();
        Directory.Delete(_store.Path);
        Directory.Move(volume, _store.Path);
        await _partition.Broker.RunAsync();
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await UntilAsync(() => _store.Objects("*.log").Length == 3);
        await _partition.AssertRecordsAsync(4, 17);
    }

    [Fact]
    public async Task A_store_without_a_marker_gets_one_because_it_has_the_listed_segments()
    {
        string marker = Directory.GetFiles(Path.Combine(_store.Path, ".kafka-clusters")).Single();
        File.Delete(marker);

        await _partition.ProduceAsync(13, 17);

        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        Assert.True(File.Exists(marker));

        // Also if nothing more is copied.
        await _partition.Broker.Server.StopAsync();
        File.Delete(marker);
        await _partition.Broker.RunAsync();
        await UntilAsync(() => File.Exists(marker));
    }

    [Fact]
    public async Task An_empty_mount_point_is_no_new_store_after_all_remote_segments_have_expired()
    {
        await DeleteRecordsAsync(12);
        await UntilAsync(() => _store.Objects().Length == 0);
        await _log.FindAsync("Deleted 3");
        await _partition.Broker.Server.StopAsync();
        Array.ForEach(Directory.GetDirectories(_store.Path), static path => Directory.Delete(path, recursive: true));
        await _partition.Broker.RunAsync();

        await _partition.ProduceAsync(13, 17);

        Assert.Contains("Mount the volume", await _log.FindAsync("failed to copy segments"));
        Assert.Empty(Directory.GetFileSystemEntries(_store.Path));
    }

    [Fact]
    public async Task A_copy_that_the_store_has_lost_is_made_again_while_its_records_are_local()
    {
        await _partition.AlterAsync(("local.retention.bytes", "-2"));
        await _partition.Broker.RestartAsync();
        await _partition.ProduceAsync(13, 17);
        await _partition.UntilOffsetAsync(LatestTiered, 15);
        await _partition.Broker.Server.StopAsync();
        Array.ForEach(_store.Objects($"{12:D20}-*"), File.Delete);
        await _partition.Broker.RunAsync();

        await _partition.AlterAsync(("local.retention.bytes", "200000"));

        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(0, 17);
    }

    private Task<DeleteRecordsResponse> DeleteRecordsAsync(long offset) =>
        _partition.CallAsync(new DeleteRecordsRequest
        {
            TimeoutMs = 60_000,
            Topics = [new() { Name = _partition.Topic, Partitions = [new() { Offset = offset }] }],
        }, 2);
}
