using System.Buffers.Binary;
using System.Text;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>The forms in which Apache Kafka 3.6 to 3.9 leave segments, and objects with flipped bits.</summary>
public sealed class StoredFormsTests : IAsyncLifetime, IDisposable
{
    private readonly TestStore _store = new();
    private readonly LineLog _log = new();
    private TestPartition _partition = null!;

    private string Data => Path.Combine(_partition.Broker.Directory, "data");

    public async Task InitializeAsync() => _partition = new TestPartition(await TestBroker.StartAsync(_store.Properties, _log));

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task An_index_entry_for_all_batches_of_a_fetch_is_no_damage_before_or_after_its_segment_is_tiered()
    {
        await _partition.CreateAsync(null, ("local.retention.bytes", "-2"), ("remote.storage.enable", "false"));
        await _partition.ProduceAsync(0, 12);
        await _partition.Broker.Server.StopAsync();
        string local = Path.Combine(Data, "tiered-0");
        Array.ForEach(Directory.GetFiles(local, "0*.crc.deleted"), File.Delete);
        byte[] entry = OffsetEntry(relativeOffset: 3, position: BatchAt(0, new()).Length);
        foreach (string index in Directory.GetFiles(local, "*.index")) File.WriteAllBytes(index, entry);
        await _partition.Broker.RunAsync();
        await AssertEachOffsetAsync(0, 12);

        await _partition.AlterAsync(("remote.storage.enable", "true"), ("local.retention.bytes", "0"));
        await _partition.UntilOffsetAsync(EarliestLocal, 12);

        Assert.Equal(entry, File.ReadAllBytes(_store.Objects("*.index")[0]));
        await AssertEachOffsetAsync(0, 12);
    }

    [Fact]
    public async Task Indexes_with_unused_room_and_empty_snapshots_are_read_rebuilt_and_continued()
    {
        await _partition.FillAsync();
        await _partition.Broker.Server.StopAsync();
        foreach (string index in _store.Objects("*index")) File.AppendAllBytes(index, new byte[240]);
        foreach (string snapshot in _store.Objects("*.snapshot")) File.WriteAllBytes(snapshot, []);
        foreach (string lost in Directory.GetDirectories(Data, RemoteLogRecords.Topic + "-*").Append(Path.Combine(Data, "tiered-0")))
        {
            Directory.Delete(lost, recursive: true);
        }

        await _partition.Broker.RunAsync();
        await _partition.UntilOffsetAsync(-1, 12);

        await UntilAsync(() => _partition.Rebuild(_store.Open()).Contains("2 added, 1 already listed", StringComparison.Ordinal));

        await AssertEachOffsetAsync(0, 12);
        Assert.Equal(6, (await _partition.ListAsync(StartMs + 6)).Offset);
    }

    [Fact]
    public async Task A_consumer_passes_the_gaps_that_compaction_has_left_up_to_the_local_start()
    {
        await _partition.FillAsync();
        await RewriteAsOlderKafkaAsync(segment =>
        {
            // The second segment is empty, and the third has lost its last batch.
            segment.SegmentSizeInBytes = segment.SegmentSizeInBytes / 4 * segment.StartOffset switch { 0 => 4, 4 => 0, _ => 3 };
            string log = _store.Objects($"{segment.StartOffset:D20}-*.log").Single();
            File.WriteAllBytes(log, File.ReadAllBytes(log)[..segment.SegmentSizeInBytes]);
        });

        string[] expected = [.. Values(0, 4), .. Values(8, 11), .. Values(12, 13)];
        Assert.Equal(expected, Texts(await _partition.ConsumeAsync(0, 13)));
    }

    [Fact]
    public async Task A_committed_read_looks_no_further_than_the_segment_in_which_its_transactions_end()
    {
        await FillWithTransactionsAsync();
        await RewriteAsOlderKafkaAsync();
        Array.ForEach(_store.Objects($"{15:D20}-*"), File.Delete);

        Assert.Equal(Values(10, 11), Texts(await _partition.ConsumeAsync(10, 11, isCommitted: true, bytesMax: 1)));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_lost_last_segment_stops_no_committed_read_of_transactions_that_end_before_it()
    {
        await FillWithTransactionsAsync();
        Array.ForEach(_store.Objects($"{15:D20}-*"), File.Delete);
        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = RemoteLogRecords.Topic }] }, 6);
        await _partition.Broker.RestartAsync();
        await UntilAsync(() => _partition.Rebuild(_store.Open()).Contains("3 already listed", StringComparison.Ordinal));

        Assert.Equal(Values(10, 11), Texts(await _partition.ConsumeAsync(10, 11, isCommitted: true, bytesMax: 1)));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_committed_read_stops_only_at_a_transaction_whose_marker_may_be_in_an_unlisted_segment()
    {
        await FillWithTransactionsAsync();
        Array.ForEach(_store.Objects($"{5:D20}-*"), File.Delete);
        await _partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = RemoteLogRecords.Topic }] }, 6);
        await _partition.Broker.RestartAsync();
        await UntilAsync(() => _partition.Rebuild(_store.Open()).Contains("3 already listed", StringComparison.Ordinal));

        Assert.Equal(Values(0, 2), Texts(await _partition.ConsumeAsync(0, 2, isCommitted: true, bytesMax: 1)));
        Assert.Equal(ErrorCode.ReplicaNotAvailable, (await _partition.FetchAsync(3, isCommitted: true, bytesMax: 1)).ErrorCode);
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_flipped_bit_in_a_transaction_index_changes_what_a_consumer_gets(bool isOfOlderKafka)
    {
        await FillWithTransactionsAsync();
        if (isOfOlderKafka) await RewriteAsOlderKafkaAsync();
        string index = _store.Objects("*.txnindex").Single();
        byte[] good = File.ReadAllBytes(index);
        string[] committed = [.. Values(0, 2), .. Values(10, 12), .. Values(13, 21)];

        // The producer, the first offset in both directions, the marker, and the version.
        foreach ((int position, int bit) in ((int, int)[])[(9, 2), (17, 4), (17, 2), (25, 1), (1, 1)])
        {
            File.WriteAllBytes(index, [.. good[..position], (byte)(good[position] ^ bit), .. good[(position + 1)..]]);
            await _partition.Broker.RestartAsync();
            Assert.Equal(committed, Texts(await _partition.ConsumeAsync(0, 21, isCommitted: true)));
        }
    }

    [Fact]
    public async Task No_flipped_bit_in_the_other_indexes_makes_a_consumer_skip_a_record()
    {
        await _partition.FillAsync();
        string[] offsets = _store.Objects("*.index");
        Flip(offsets[0], position: 11, bit: 2);
        Flip(offsets[1], position: 15, bit: 1);
        Flip(_store.Objects("*.timeindex")[2], position: 11, bit: 3);

        await AssertEachOffsetAsync(0, 12);
        for (int offset = 8; offset < 12; offset++) Assert.Equal(offset, (await _partition.ListAsync(StartMs + offset)).Offset);
    }

    [Theory]
    [InlineData("*.snapshot")]
    [InlineData("*.txnindex")]
    public async Task An_emptied_file_of_older_Kafka_lets_no_aborted_record_through(string pattern)
    {
        // Producer 1 is silent in the second segment, where producer 2 aborts. It aborts in the third.
        await _partition.CreateAsync();
        for (int offset = 0; offset < 17; offset++)
        {
            long producer = offset switch { 0 or 10 => 1, 4 or 5 => 2, _ => -1 };
            RecordBatchOptions options = new() { ProducerId = producer, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
            if (offset is 5 or 10) await EndTransactionAsync(producer, commits: false);
            else await _partition.ProduceAsync(BatchAt(offset, producer < 0 ? new() : options));
        }

        await _partition.UntilOffsetAsync(EarliestLocal, 14);
        await RewriteAsOlderKafkaAsync();
        foreach (string path in _store.Objects(pattern)) File.WriteAllBytes(path, []);

        string[] committed = [.. Values(1, 4), .. Values(6, 10), .. Values(11, 17)];
        Assert.Equal(committed, Texts(await _partition.ConsumeAsync(0, 17, isCommitted: true, bytesMax: 1)));
    }

    [Fact]
    public async Task A_segment_whose_indexes_are_missing_is_read_from_its_start()
    {
        await _partition.FillAsync();
        Array.ForEach(_store.Objects("*index"), File.Delete);

        await AssertEachOffsetAsync(0, 12);
        Assert.Equal(6, (await _partition.ListAsync(StartMs + 6)).Offset);
    }

    [Theory]
    [InlineData("*.log", false)]
    [InlineData("*.index", false)]
    [InlineData("*.log", true)]
    public async Task A_copy_that_is_lost_or_damaged_when_its_segment_is_due_is_made_again(string pattern, bool isFlippedByOlderKafka)
    {
        await _partition.CreateAsync(null, ("local.retention.bytes", "-2"));
        await _partition.ProduceAsync(0, 13);
        await _partition.UntilOffsetAsync(LatestTiered, 11);
        if (isFlippedByOlderKafka) await RewriteAsOlderKafkaAsync();
        if (isFlippedByOlderKafka) Flip(_store.Objects(pattern)[1], position: 5000, bit: 1);
        else File.Delete(_store.Objects(pattern)[1]);

        await _partition.AlterAsync(("local.retention.bytes", "1"));

        await _partition.UntilOffsetAsync(EarliestLocal, 12);
        Assert.Equal(4, _store.Objects("*.snapshot").Length);
        await _partition.AssertRecordsAsync(0, 13);
    }

    [Fact]
    public async Task A_description_bypasses_damaged_indexes_and_refuses_a_damaged_last_offset()
    {
        await _partition.FillAsync();
        Flip(_store.Objects("*.index")[0], position: 23, bit: 1);
        File.WriteAllText(_store.Objects("*.leader_epoch_checkpoint")[1], "0\n1\n4 0\n");
        Flip(_store.Objects("*.log")[2], position: (3 * BatchAt(8, new()).Length) + 7, bit: 4);
        using var store = _store.Open();
        var stored = await store.ListAsync(CancellationToken.None).OrderBy(static segment => segment.Key.StartOffset).ToArrayAsync();

        Assert.Equal(3, (await store.DescribeAsync(stored[0], CancellationToken.None)).EndOffset);
        var epochs = (await store.DescribeAsync(stored[1], CancellationToken.None)).SegmentLeaderEpochs;
        Assert.Equal(_partition.LeaderEpoch, epochs.Single().LeaderEpoch);
        await Assert.ThrowsAsync<ObjectStoreException>(() => store.DescribeAsync(stored[2], CancellationToken.None));
    }

    [Fact]
    public async Task A_copy_whose_last_record_the_metadata_has_lost_is_kept_and_rebuilt()
    {
        await _partition.FillAsync();
        await _partition.Broker.Server.StopAsync();
        foreach (string log in Directory.GetFiles(Data, "*.log", SearchOption.AllDirectories).Where(IsOfMetadata))
        {
            byte[] bytes = File.ReadAllBytes(log);
            if (RecordBatchView.TryRead(bytes, out RecordBatchView first) != RecordBatchStatus.Ok) continue;
            File.WriteAllBytes(log, bytes[..first.SizeInBytes]);
        }

        await _partition.Broker.RunAsync();

        await _log.FindAsync("tier rebuild");
        await UntilAsync(() => _partition.Rebuild(_store.Open()).Contains("3 added", StringComparison.Ordinal));
        await _partition.AssertRecordsAsync(0, 13);

        static bool IsOfMetadata(string path) => path.Contains(RemoteLogRecords.Topic, StringComparison.Ordinal);
    }

    private static void Flip(string path, int position, int bit)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[position] ^= (byte)bit;
        File.WriteAllBytes(path, bytes);
    }

    private static byte[] OffsetEntry(int relativeOffset, int position)
    {
        byte[] entry = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(entry, ((long)relativeOffset << 32) + position);
        return entry;
    }

    private static string[] Values(int from, int to) => [.. Enumerable.Range(from, to - from).Select(static offset => ValueAt(offset))];

    private static string[] Texts(List<byte[]> values) => [.. values.Select(Encoding.ASCII.GetString)];

    // From the end, so that no read continues an earlier one and each needs the index.
    private async Task AssertEachOffsetAsync(int from, int to)
    {
        for (int offset = to - 1; offset >= from; offset--)
        {
            Assert.Equal(Values(offset, offset + 1), Texts(await _partition.ConsumeAsync(offset, offset + 1, bytesMax: 1)));
        }
    }

    // One producer commits offsets 0 and 1, aborts 3 to 8 across two segments, and commits 10 and 11. Plain records follow up to 20.
    private async Task FillWithTransactionsAsync()
    {
        await _partition.CreateAsync();
        int sequence = 0;
        foreach ((int from, int to, bool commits) in ((int, int, bool)[])[(0, 2, true), (3, 9, false), (10, 12, true)])
        {
            for (int offset = from; offset < to; offset++)
            {
                RecordBatchOptions options = new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = sequence++, IsTransactional = true };
                Assert.Equal(offset, await _partition.ProduceAsync(BatchAt(offset, options)));
            }

            await EndTransactionAsync(producerId: 1, commits);
        }

        for (int offset = 13; offset < 21; offset++) await _partition.ProduceAsync(BatchAt(offset, new()));
        await _partition.UntilOffsetAsync(EarliestLocal, 19);
    }

    private async Task EndTransactionAsync(long producerId, bool commits)
    {
        WriteTxnMarkersRequest.WritableTxnMarker marker = new()
        {
            ProducerId = producerId,
            TransactionResult = commits,
            Topics = [new() { Name = _partition.Topic, PartitionIndexes = [0] }],
        };
        await _partition.CallAsync(new WriteTxnMarkersRequest { Markers = [marker] }, 1);
    }

    // Kafka's segment ids are random, and before version 4.0 its records did not say that a segment has no transaction index.
    private async Task RewriteAsOlderKafkaAsync(Action<RemoteLogSegmentMetadataRecord>? change = null)
    {
        await _partition.Broker.Server.StopAsync();
        foreach (string directory in Directory.GetDirectories(Data, RemoteLogRecords.Topic + "-*"))
        {
            string log = Path.Combine(directory, $"{0:D20}.log");
            if (!File.Exists(log)) continue;
            File.WriteAllBytes(log, Rewrite(File.ReadAllBytes(log), change));
            Array.ForEach(Directory.GetFiles(directory, "0*index"), File.Delete);
        }

        await _partition.Broker.RunAsync();
    }

    private byte[] Rewrite(ReadOnlySpan<byte> log, Action<RemoteLogSegmentMetadataRecord>? change)
    {
        List<byte> rewritten = [];
        for (; RecordBatchView.TryRead(log, out RecordBatchView batch) == RecordBatchStatus.Ok; log = log[batch.SizeInBytes..])
        {
            RecordBatchBuilder builder = new(new() { BaseOffset = batch.BaseOffset, PartitionLeaderEpoch = batch.PartitionLeaderEpoch });
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                IMessage record = RemoteLogRecords.Read(records.Current.Value.ToArray());
                if (record is RemoteLogSegmentMetadataUpdateRecord { RemoteLogSegmentId: var updated }) updated.Id = Random(updated.Id);
                if (record is RemoteLogSegmentMetadataRecord { RemoteLogSegmentId: var added } segment)
                {
                    string former = $"{added.Id}";
                    added.Id = Random(added.Id);
                    foreach (string path in _store.Objects($"*{former}*")) File.Move(path, path.Replace(former, $"{added.Id}"));
                    segment.TxnIndexEmpty = false;
                    change?.Invoke(segment);
                }

                builder.Append(records.Current.TimestampMs, null, RemoteLogRecords.Write(record));
            }

            rewritten.AddRange(builder.Build());
        }

        return [.. rewritten];

        static Uuid Random(Uuid id) => id with { High = id.High ^ 0xC000 };
    }
}
