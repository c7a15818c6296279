using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Scrubbing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class OnlyVoterDamageTests : IDisposable
{
    private const int Topics = 12;

    private readonly ScratchDirectory _root = new();
    private readonly Dictionary<string, string> _properties;
    private readonly MetadataFiles _files;

    public OnlyVoterDamageTests()
    {
        _properties = MetadataNode.Properties(_root["data"]);
        _properties["internal.metadata.log.segment.bytes"] = "600";
        _files = new MetadataFiles(_root["data"]);
        MetadataNode.Format(_properties);
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_flipped_bit_in_any_byte_of_the_log_is_found_and_nothing_wrong_is_kept()
    {
        await FillAsync(topics: 3);
        LogPosition end = await FillAsync(topics: 2);
        Assert.False(_files.Scan(end).HasLostRecords);
        foreach (string segment in _files.Segments)
        {
            foreach ((int start, int size, long baseOffset) in MetadataFiles.Batches(segment))
            {
                for (int position = start; position < start + size; position++)
                {
                    // Every bit of the fields that the checksum does not cover.
                    foreach (int bit in position - start < 17 ? Enumerable.Range(0, 8) : [position % 8])
                    {
                        MetadataFiles.Flip(segment, position, 1 << bit);
                        MetadataLogScan scan = _files.Scan(end);
                        MetadataFiles.Flip(segment, position, 1 << bit);
                        Assert.True(
                            scan.HasLostRecords && scan.UsableEnd.Offset <= baseOffset && scan.SyncedEnd == end,
                            $"Bit {bit} of byte {position - start} at offset {baseOffset}: {scan.UsableEnd} of {scan.SyncedEnd}.");
                    }
                }
            }
        }
    }

    [Theory]
    [InlineData("old batch")]
    [InlineData("old batch, as another release left it")]
    [InlineData("last batch")]
    [InlineData("shortened segment")]
    [InlineData("emptied segment")]
    [InlineData("missing segment")]
    [InlineData("missing last segment")]
    public async Task It_refuses_to_start_until_the_loss_is_accepted(string damage)
    {
        await FillAsync();
        string[] segments = _files.Segments;
        switch (damage)
        {
            case "last batch": _files.FlipIn("topic-11"u8); break;
            case "shortened segment": File.WriteAllBytes(segments[^1], File.ReadAllBytes(segments[^1])[..^5]); break;
            case "emptied segment": File.WriteAllBytes(segments[1], []); break;
            case "missing segment": File.Delete(segments[1]); break;
            case "missing last segment": File.Delete(segments[^1]); break;
            default: _files.FlipIn("topic-05"u8); break;
        }

        if (damage.EndsWith("left it", StringComparison.Ordinal)) File.Delete(_files.SyncedEnd);
        Assert.Contains(OfflineCheck.Check(_files.Log), file => file.Problem is not null);
        long bytes = SizeOf(_files.Segments);
        QuorumException refusal = Assert.Throws<QuorumException>(() => MetadataNode.Open(_properties));
        Assert.Contains($"touch {_files.Accept}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(bytes, SizeOf(_files.Segments));

        File.WriteAllBytes(_files.Accept, []);
        MetadataNode.Open(_properties, isStarted: false).Dispose();
        Assert.Equal(bytes, SizeOf(_files.Segments) + SizeOf(_files.Kept));
        Assert.False(File.Exists(_files.Accept));
        using MetadataNode again = await MetadataNode.LeadAsync(_properties);
        Assert.InRange(again.Machine.Topics.Count(), 1, Topics - 1);
        Assert.Equal(Enumerable.Range(0, again.Machine.Topics.Count()).Select(Name), again.Machine.Topics);
    }

    [Fact]
    public async Task A_copy_of_an_idle_node_opens_although_its_log_was_copied_first()
    {
        _properties.Remove("internal.metadata.log.segment.bytes");
        byte[] copied;
        using (MetadataNode node = await MetadataNode.LeadAsync(_properties))
        {
            await node.AppendTopicAsync(Name(0));
            copied = Storage.Files.SharedFile.ReadAllBytes(_files.Segments[0]);
            await node.AppendAsync([(new NoOpRecord(), 0)], atomic: true);
        }

        File.WriteAllBytes(_files.Segments[0], copied);
        using MetadataNode again = await MetadataNode.LeadAsync(_properties);
        Assert.Equal([Name(0)], again.Machine.Topics);
    }

    [Fact]
    public async Task The_synced_end_of_a_change_reaches_the_disk_without_the_kernel_and_delays_no_commit()
    {
        FaultyFileStore disk = new(_root["data"]);
        using MetadataNode node = MetadataNode.Open(_properties, _ => disk);
        await node.Log.Leading;
        TaskCompletionSource released = new();
        byte[] durable = [];
        disk.BeforeSync = path =>
        {
            if (path != _files.SyncedEnd) return;
            byte[] written = Storage.Files.SharedFile.ReadAllBytes(path);
            Assert.True(released.Task.Wait(TimeSpan.FromMinutes(1)));
            Volatile.Write(ref durable, written);
        };

        await node.AppendTopicAsync(Name(0));
        await node.AppendTopicAsync(Name(1));
        released.SetResult();

        await UntilAsync(() => Volatile.Read(ref durable).SequenceEqual(Storage.Files.SharedFile.ReadAllBytes(_files.SyncedEnd)));
    }

    [Fact]
    public async Task A_missing_directory_is_a_loss()
    {
        await FillAsync();
        Array.ForEach(_files.Snapshots, path => File.SetAttributes(path, FileAttributes.Normal));
        Directory.Delete(_files.Log, recursive: true);
        Assert.Throws<QuorumException>(() => MetadataNode.Open(_properties));
    }

    [Theory]
    [InlineData("torn")]
    [InlineData("zeros")]
    [InlineData("garbage")]
    [InlineData("unwritten sector")]
    public async Task What_a_crash_leaves_above_the_synced_end_is_no_damage(string tail)
    {
        _properties.Remove("internal.metadata.log.segment.bytes");
        await FillAsync();
        byte[] syncedEnd = File.ReadAllBytes(_files.SyncedEnd);
        byte[] synced = File.ReadAllBytes(_files.Segments[0]);
        await FillAsync();
        byte[] unsynced = File.ReadAllBytes(_files.Segments[0])[synced.Length..];
        int hole = 512 - (synced.Length % 512) + 512;
        File.WriteAllBytes(_files.SyncedEnd, syncedEnd);
        File.WriteAllBytes(_files.Segments[0], tail switch
        {
            "torn" => [.. synced, .. unsynced[..70]],
            "zeros" => [.. synced, .. new byte[300]],
            "garbage" => [.. synced, .. Enumerable.Repeat((byte)0x5a, 300)],
            _ => [.. synced, .. new byte[hole], .. unsynced[hole..]],
        });

        Assert.DoesNotContain(OfflineCheck.Check(_files.Log), file => file.Problem is not null || file.Damage.Count > 0);
        using MetadataNode again = await MetadataNode.LeadAsync(_properties);
        Assert.Equal((Topics, 0), (again.Machine.Topics.Count(), again.Log.DamageCount));
    }

    [Fact]
    public async Task A_flipped_bit_in_any_byte_of_the_quorum_state_changes_no_epoch_or_vote()
    {
        await FillAsync(topics: 1);
        var file = new QuorumStateFile(new Storage.Files.LocalFileStore(_root["data"]), _files.Log);
        QuorumStateRecord? state = file.Read();
        byte[] intact = File.ReadAllBytes(_files.QuorumState);
        for (int position = 0; position < intact.Length; position++)
        {
            File.WriteAllBytes(_files.QuorumState, intact);
            MetadataFiles.Flip(_files.QuorumState, position);
            file.Repair(isLossAccepted: false, _files.Accept, NullLogger.Instance);
            Assert.Equal(state, file.Read());
        }
    }

    [Fact]
    public async Task A_damaged_quorum_state_without_a_copy_needs_the_operator()
    {
        await FillAsync();
        MetadataFiles.Flip(_files.QuorumState, 12);
        File.Delete(_files.QuorumState + ".copy");
        Assert.Contains(OfflineCheck.Check(_files.Log), file => file.Path == _files.QuorumState && file.Problem is not null);
        Assert.Throws<QuorumException>(() => MetadataNode.Open(_properties));
        File.WriteAllBytes(_files.Accept, []);
        await AssertWholeAsync();
    }

    [Fact]
    public async Task A_damaged_synced_end_costs_nothing()
    {
        await FillAsync();
        MetadataFiles.Flip(_files.SyncedEnd, 30);
        await AssertWholeAsync();
    }

    [Theory]
    [InlineData("log")]
    [InlineData("snapshot")]
    public async Task The_scrub_replaces_damage_by_a_snapshot_while_the_node_runs(string damaged)
    {
        using (MetadataNode node = MetadataNode.Open(_properties, scrub: new ScrubOptions(PeriodMs: 20, long.MaxValue)))
        {
            await node.Log.Leading;
            for (int index = 0; index < Topics; index++) await node.AppendTopicAsync(Name(index));
            _files.FlipIn("topic-05"u8);
            await UntilAsync(() => node.Log.StartOffset > 0);
            if (damaged == "snapshot")
            {
                MetadataFiles.Flip(Assert.Single(_files.Snapshots), 200);
                await UntilAsync(() => node.Log.DamageCount > 1 && _files.Scan(default).DamagedSnapshots.Count == 0);
            }
        }

        using MetadataNode again = await MetadataNode.LeadAsync(_properties);
        Assert.Equal(Topics, again.Machine.Topics.Count());
    }

    [Theory]
    [InlineData(7)]
    [InlineData(15)]
    [InlineData(70)]
    public async Task A_leader_serves_a_new_snapshot_in_place_of_a_damaged_batch(int position)
    {
        using MetadataNode node = await MetadataNode.LeadAsync(_properties);
        for (int index = 0; index < Topics; index++) await node.AppendTopicAsync(Name(index));
        MetadataFiles.Flip(_files.Segments[0], position, mask: 2);
        await UntilAsync(async () =>
        {
            var response = (RaftFetchResponse)await node.Log.HandleRequestAsync(id => new RaftFetchRequest(
                id, 9, 1, new ReplicaKey(9, DirectoryId.Zero), node.Log.Leadership.Epoch, default, 0, 0));
            Assert.Empty(response.Entries);
            return response.Snapshot is not null;
        });
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(10, Topics + 13)]
    public async Task A_truncation_lowers_the_synced_end_unless_records_are_still_lost(int lost, long expected)
    {
        LogPosition end = await FillAsync();
        var store = LogStore.Open(new LogStoreOptions { Directories = [_root["data"]] }, TimeProvider.System, NullLogger.Instance);
        LogDirectory directory = store.Directories[0];
        var synced = new SyncedEndFile(directory.Store, directory.Id);
        synced.Set(end with { Offset = end.Offset + lost }, isOnlyVoter: false);
        var log = new RaftLogAdapter(
            store.OpenMetadataLog(directory, new LogConfig()),
            new SnapshotStore(directory.Store, _files.Log, TimeProvider.System, NullLogger.Instance), synced,
            new VoterIdsFile(directory.Store), new MetadataRunFile(directory.Store), TimeProvider.System);
        log.TruncateTo(5);
        log.NoteSynced(isOnlyVoter: false);
        log.Close(clean: false);
        store.Close(clean: false);
        Assert.Equal(end with { Offset = expected }, new SyncedEndFile(directory.Store, directory.Id).End);
    }

    private static string Name(int index) => $"topic-{index:d2}";

    private static long SizeOf(string[] paths) => paths.Sum(path => new FileInfo(path).Length);

    private async Task<LogPosition> FillAsync(int topics = Topics)
    {
        using MetadataNode node = await MetadataNode.LeadAsync(_properties);
        long last = 0;
        for (int index = 0; index < topics; index++) last = await node.AppendTopicAsync(Name(index));
        return new LogPosition(last + 1, node.Log.Leadership.Epoch);
    }

    private async Task AssertWholeAsync()
    {
        using MetadataNode node = await MetadataNode.LeadAsync(_properties);
        Assert.Equal((Topics, 1), (node.Machine.Topics.Count(), node.Log.DamageCount));
    }
}
