using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;
using AcknowledgeType = KafkaCompatBroker.Coordinators.SharedPartitions.Delivery.AcknowledgeType;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>Unless a test says otherwise, offsets 0 to 11 are in three remote segments and offset 12 is local.</summary>
public sealed class OneNodeTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private TestBroker _broker = null!;
    private TestPartition _partition = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(new Dictionary<string, string>(_store.Properties)
        {
            ["log.dirs"] = "{directory}/data,{directory}/other",
            ["offsets.topic.replication.factor"] = "1",
            ["offsets.topic.num.partitions"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.min.isr"] = "1",
            ["share.coordinator.state.topic.num.partitions"] = "1",
        });
        _partition = new TestPartition(_broker);
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Old_segments_move_to_the_store_and_stay_readable()
    {
        await _partition.FillAsync();

        Assert.Equal(3, _store.Objects("*.log").Length);
        Assert.Single(Directory.GetFiles(LocalDirectory(), "*.log"));
        await _partition.AssertRecordsAsync(0, 13);
        await _partition.AssertRecordsAsync(6, 13);
        Assert.Equal(ValueAt(9), Encoding.ASCII.GetString((await _partition.ConsumeAsync(9, 10, bytesMax: 1)).Single()));
        long[] timestamps =
            [OffsetListing.Earliest, LatestTiered, EarliestPendingUpload, 0, StartMs + 6, StartMs + 12];
        Assert.Equal([0, 11, 12, 0, 6, 12],
            (await Task.WhenAll(timestamps.Select(time => _partition.ListAsync(time)))).Select(found => found.Offset));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_keeps_the_remote_part_and_copying_continues(bool isClean)
    {
        await _partition.FillAsync();

        await (isClean ? _broker.Server.StopAsync() : _broker.Server.KillAsync());
        await _broker.RunAsync();

        await _partition.UntilServedAsync();
        Assert.Equal(0, (await _partition.ListAsync(OffsetListing.Earliest)).Offset);
        await _partition.ProduceAsync(13, 17);
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(0, 17);
        Assert.Equal(4, _store.Objects("*.log").Length);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task DeleteRecords_and_then_the_total_retention_delete_remote_segments()
    {
        await _partition.FillAsync();

        await _partition.CallAsync(new DeleteRecordsRequest
        {
            TimeoutMs = 60_000,
            Topics = [new() { Name = _partition.Topic, Partitions = [new() { Offset = 6 }] }],
        }, 2);
        await UntilAsync(() => _store.Objects("*.log").Length == 2);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (await _partition.FetchAsync(5)).ErrorCode);
        await _partition.AssertRecordsAsync(6, 13);

        await _partition.AlterAsync(("retention.bytes", "1100000"));
        await UntilAsync(() => _store.Objects("*.log").Length == 1);
        await _broker.Server.KillAsync();
        await _broker.RunAsync();
        await _partition.UntilServedAsync();
        Assert.Equal(8, (await _partition.ListAsync(OffsetListing.Earliest)).Offset);

        await _partition.AlterAsync(("retention.ms", "1000"));
        await _partition.UntilOffsetAsync(OffsetListing.Earliest, 13);
        await UntilAsync(() => _store.Objects().Length == 0);
    }

    [Fact]
    public async Task Deleting_the_topic_deletes_its_objects()
    {
        await _partition.FillAsync();

        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, TopicNames = [_partition.Topic] }, 5);

        await UntilAsync(() => _store.Objects().Length == 0);
    }

    [Fact]
    public async Task Switching_a_topic_off_deletes_its_objects_and_switching_it_on_copies_again()
    {
        await _partition.FillAsync();

        await _partition.AlterAsync(("remote.storage.enable", "false"), ("remote.log.delete.on.disable", "true"));
        await _partition.UntilOffsetAsync(OffsetListing.Earliest, 12);
        await UntilAsync(() => _store.Objects().Length == 0);

        await _partition.ProduceAsync(13, 17);
        await _partition.AlterAsync(("remote.storage.enable", "true"));
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(12, 17);
    }

    [Fact]
    public async Task A_backup_waits_for_a_store_that_fails_for_a_while()
    {
        await _partition.FillAsync();
        string path = _store.Objects("*.log")[0];
        byte[] good = File.ReadAllBytes(path);
        File.WriteAllBytes(path, good[..1000]);
        using ScratchDirectory backups = new();

        Task<CommandResult> backup = ToolRun.ToEndAsync($"backup --to {backups.Path} --bootstrap-server 127.0.0.1:{_broker.Port}");
        await Task.Delay(1_500);
        File.WriteAllBytes(path, good);

        Assert.StartsWith("Restore point", (await backup).Succeeded().Output);
    }

    [Theory]
    [InlineData("flipped record")]
    [InlineData("flipped offset")]
    [InlineData("short")]
    [InlineData("other segment")]
    public async Task A_wrong_object_gives_an_error_until_it_is_put_right(string fault)
    {
        await _partition.FillAsync();
        string[] logs = _store.Objects("*.log");
        byte[] good = File.ReadAllBytes(logs[1]);
        byte[] bad = fault == "short" ? good[..1000] : File.ReadAllBytes(logs[fault == "other segment" ? 2 : 1]);
        if (fault.StartsWith("flipped", StringComparison.Ordinal)) bad[fault == "flipped offset" ? 7 : 1000] ^= 1;
        File.WriteAllBytes(logs[1], bad);

        FetchResponse.PartitionData data = await UntilAsync(
            () => _partition.FetchAsync(4), fetched => fetched.ErrorCode != ErrorCode.None || fetched.Records is { IsEmpty: false });

        Assert.Equal(ErrorCode.UnknownServerError, data.ErrorCode);
        File.WriteAllBytes(logs[1], good);
        await _partition.AssertRecordsAsync(0, 13);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_store_that_refuses_objects_costs_no_local_segment_and_copying_resumes()
    {
        string blocker = Path.Combine(_store.Path, "kafka-tiered-storage");
        File.WriteAllText(blocker, "not a directory");
        await _partition.CreateAsync(overrides: ("local.retention.bytes", "0"));
        await _partition.ProduceAsync(0, 13);

        // Local retention has run for another partition whose segments are newer.
        TestPartition plain = _partition with { Topic = "plain" };
        await plain.CreateAsync(null, ("remote.storage.enable", "false"), ("retention.bytes", "300000"));
        await plain.ProduceAsync(0, 9);
        await plain.UntilOffsetAsync(OffsetListing.Earliest, 4);
        Assert.Equal(0, (await _partition.ListAsync(EarliestLocal)).Offset);

        File.Delete(blocker);
        await _partition.UntilOffsetAsync(EarliestLocal, 13);
        await _partition.AssertRecordsAsync(0, 13);
    }

    [Fact]
    public async Task A_leader_whose_log_is_lost_continues_after_its_remote_segments()
    {
        await _partition.FillAsync();
        await _broker.Server.StopAsync();
        Directory.Delete(LocalDirectory(), recursive: true);

        await _broker.RunAsync();

        await _partition.UntilOffsetAsync(OffsetListing.Latest, 12);
        await _partition.UntilServedAsync();
        Assert.Equal(ProducerId, Assert.Single(await _partition.ProducersAsync()));
        await _partition.ProduceAsync(12, 14);
        await _partition.AssertRecordsAsync(0, 14);
    }

    [Fact]
    public async Task A_transaction_whose_marker_was_lost_with_the_log_is_aborted()
    {
        await _partition.CreateAsync(overrides: ("local.retention.bytes", "-2"));
        for (int sequence = 0; sequence < 5; sequence++)
        {
            RecordBatchOptions options = new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true };
            await _partition.ProduceAsync(BatchAt(sequence, options));
        }

        WriteTxnMarkersRequest.WritableTxnMarker commit =
            new() { ProducerId = 1, TransactionResult = true, Topics = [new() { Name = _partition.Topic, PartitionIndexes = [0] }] };
        await _partition.CallAsync(new WriteTxnMarkersRequest { Markers = [commit] }, 1);
        await _partition.UntilOffsetAsync(LatestTiered, 3);
        await _broker.Server.StopAsync();
        Directory.Delete(LocalDirectory(), recursive: true);

        await _broker.RunAsync();

        Assert.Equal(5, await _partition.ProduceAsync(Batches.Of("after")));
        Assert.Equal(["after"], (await _partition.ConsumeAsync(0, 6, isCommitted: true)).Select(Encoding.ASCII.GetString));
    }

    [Fact]
    public async Task A_move_to_another_directory_takes_the_remote_part_along()
    {
        await _partition.FillAsync();
        string target =
            Path.Combine(_broker.Directory, Path.GetFileName(Path.GetDirectoryName(LocalDirectory())) == "data" ? "other" : "data");

        await _partition.CallAsync(new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = target, Topics = [new() { Name = _partition.Topic, Partitions = [0] }] }],
        }, 2);

        await UntilAsync(() => Directory.Exists(Path.Combine(target, "tiered-0")));
        await _broker.RestartAsync();
        await _partition.AssertRecordsAsync(0, 13);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_share_group_receives_remote_records_and_copies_rejected_ones_to_its_dead_letter_topic()
    {
        await _partition.FillAsync();
        TestPartition deadLetters = _partition with { Topic = "dlq.tiered" };
        await deadLetters.CreateAsync(null, ("remote.storage.enable", "false"), ("errors.deadletterqueue.group.enable", "true"));
        await _partition.AlterGroupAsync(
            "g", ("share.auto.offset.reset", "by_duration:P1D"), ("errors.deadletterqueue.topic.name", deadLetters.Topic),
            ("errors.deadletterqueue.copy.record.enable", "true"));
        await _partition.CallAsync(new FindCoordinatorRequest { Key = "g" }, 2);
        ShareGroupHeartbeatResponse joined = await UntilAsync(
            () => _partition.CallAsync(
                new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "member", SubscribedTopicNames = [_partition.Topic] }, 1),
            response => response.Assignment is { TopicPartitions.Length: > 0 });
        using ShareMember member = new(await _broker.ConnectAsync(), "member", joined.Assignment!.TopicPartitions[0].TopicId);
        List<int> acquired = [];
        await UntilAsync(async () =>
        {
            foreach (string range in (await member.FetchAsync(waitMs: 100)).Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                int[] offsets = Array.ConvertAll(range.Split('-', 'x'), int.Parse);
                acquired.AddRange(Enumerable.Range(offsets[0], offsets[1] - offsets[0] + 1));
            }

            return acquired.Count >= 13;
        });
        Assert.Equal(Enumerable.Range(0, 13), acquired);

        // The rejected records are in two remote segments and in the local one.
        await member.AcknowledgeAsync((3, 4, AcknowledgeType.Reject), (12, 12, AcknowledgeType.Reject));

        Assert.Equal([ValueAt(3), ValueAt(4), ValueAt(12)], (await deadLetters.ConsumeAsync(0, 3)).Select(Encoding.ASCII.GetString));
    }

    [Fact]
    public async Task A_broker_with_tiered_storage_switched_off_refuses_a_log_that_it_has_tiered()
    {
        await _partition.FillAsync();
        await _broker.Server.KillAsync();

        await using TestBroker plain = TestBroker.Prepare(
            new Dictionary<string, string> { ["log.dirs"] = $"{_broker.Directory}/data,{_broker.Directory}/other" });

        Assert.Contains("Topic tiered uses tiered storage", (await Assert.ThrowsAsync<BrokerStartException>(plain.RunAsync)).Message);
    }

    private string LocalDirectory() => Directory.GetDirectories(_broker.Directory, "tiered-0", SearchOption.AllDirectories).Single();
}
