using System.IO.Compression;
using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A record is a letter, which is its key: a small one has a value, and a capital one is a tombstone.</summary>
public sealed class BatchCleanerTests
{
    private const long NowMs = 50_000, RetentionMs = 1_000, HorizonMs = NowMs + RetentionMs;

    private readonly KeyOffsets _keys = new(bytesMax: 1 << 16, loadFactor: 0.9, keysMax: 100);
    private readonly Dictionary<long, ProducerRecord> _lastBatches = [];

    [Theory]
    [InlineData("abc", "10-12 a10 b11 c12", false)]
    [InlineData("aab", "10-12 a11 b12", false)]
    [InlineData("abb", "10-12 a10 b12", false)]
    [InlineData("aAB", "10-12 A11 B12", true)]
    [InlineData("ABc", "10-12 A10 B11 c12", true)]
    [InlineData("Aab", "10-12 a11 b12", false)]
    public void A_batch_keeps_its_range_and_gets_a_horizon_only_if_a_tombstone_stays(string records, string left, bool hasHorizon)
    {
        byte[] batch = Noted(Batch(10, records));
        BatchCleaner cleaner = Cleaner();

        byte[] cleaned = Clean(cleaner, batch);

        Assert.Equal((left, hasHorizon ? HorizonMs : null), (Describe(cleaned), View(cleaned).DeleteHorizonMs));
        Assert.Equal((hasHorizon ? HorizonMs : long.MaxValue, null), (cleaner.FirstHorizonMs, cleaner.Held));
    }

    [Fact]
    public void A_batch_that_loses_nothing_is_not_compressed_again()
    {
        byte[] batch = Noted(Batch(10, "abc", new() { Codec = CompressionType.Gzip }));

        Assert.True(Cleaner().Clean(View(batch), out _).Overlaps(batch));
    }

    [Theory]
    [InlineData("aB", NowMs + 5, NowMs + 5)]
    [InlineData("ab", NowMs + 5, long.MaxValue)]
    [InlineData("aB", -7, long.MaxValue)]
    [InlineData("aB", NowMs - 5, long.MaxValue)]
    public void Only_a_tombstone_that_has_yet_to_expire_makes_a_round_due(string records, long horizonMs, long dueMs)
    {
        byte[] batch = Noted(Batch(10, records, new() { DeleteHorizonMs = horizonMs }));
        BatchCleaner cleaner = Cleaner(replicatedEnd: 0);

        Assert.Equal(batch, Clean(cleaner, batch));
        Assert.Equal(dueMs, cleaner.FirstHorizonMs);
    }

    [Fact]
    public void Expired_tombstones_that_a_replica_may_lack_are_held_and_counted()
    {
        byte[][] batches =
            [.. ((string[])["A", "B", "c", "D"]).Select((key, at) => Noted(Batch(at, key, new() { DeleteHorizonMs = NowMs - 9 + at })))];
        BatchCleaner cleaner = Cleaner(replicatedEnd: 1);

        Assert.Equal([[], .. batches[1..]], batches.Select(batch => Clean(cleaner, batch)));
        Assert.Equal(new(Batches: 2, NextOffset: 4, FirstHorizonMs: NowMs - 8), cleaner.Held);
    }

    [Fact]
    public void A_marker_gets_no_horizon_while_its_transaction_has_a_record()
    {
        byte[] records = Noted(Batch(0, "a", new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true }));
        byte[] marker = Batches.Assigned(Batches.Marker(commit: true, 7, 0), 1, 0);
        _keys.Pass(1);
        BatchCleaner cleaner = Cleaner();

        Assert.Equal([records, marker], [Clean(cleaner, records), Clean(cleaner, marker)]);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(-1, false)] // A marker has ended its epoch, and stays in place of the batch.
    public void The_last_batch_of_a_producer_stays_empty_and_keeps_its_time(long lastOffset, bool stays)
    {
        byte[] batch = Noted(Batch(0, "a", new() { ProducerId = 7, ProducerEpoch = 2, BaseSequence = 0 }));
        Noted(Batch(1, "a"));
        _lastBatches[7] = new(7, ProducerEpoch: 2, LastSequence: 0, lastOffset, 0, NowMs, 0, -1);

        byte[] cleaned = Clean(Cleaner(), batch);

        Assert.Equal(stays, cleaned.Length > 0);
        if (stays) Assert.Equal(("0-0 ", NowMs, 7), (Describe(cleaned), View(cleaned).MaxTimestamp, View(cleaned).ProducerId));
    }

    [Fact]
    public void A_batch_with_a_gap_or_a_record_without_a_key_is_judged_by_its_records()
    {
        RecordBatchBuilder builder = new(new() { BaseOffset = 10, LastOffset = 14 });
        builder.AppendAt(10, NowMs, "a"u8.ToArray(), "v"u8.ToArray());
        builder.AppendAt(11, NowMs, key: null, "v"u8.ToArray());
        builder.AppendAt(13, NowMs, "a"u8.ToArray(), "v"u8.ToArray());
        byte[] batch = Noted(builder.Build());

        Assert.Equal("10-14 a13", Describe(Clean(Cleaner(), batch)));
    }

    [Fact]
    public void A_compressed_message_of_an_old_format_begins_at_its_first_staying_record()
    {
        using MemoryStream compressed = new();
        using (GZipStream gzip = new(compressed, CompressionMode.Compress))
        {
            foreach ((int at, char key) in "aabcb".Index()) gzip.Write(OldMessage(at, CompressionType.None, [(byte)key], "v"u8));
        }

        byte[] wrapper = Noted(OldMessage(14, CompressionType.Gzip, [], compressed.ToArray()));

        Assert.Equal("11-14 a11 c13 b14", Describe(Clean(Cleaner(), wrapper)));
    }

    private static byte[] Batch(long baseOffset, string records, RecordBatchOptions? options = null)
    {
        RecordBatchBuilder builder = new((options ?? new()) with { BaseOffset = baseOffset });
        foreach (char key in records) builder.Append(NowMs, [(byte)char.ToLowerInvariant(key)], char.IsUpper(key) ? null : [1]);
        return builder.Build();
    }

    // With magic 1. The cleaner's scan has checked the checksum.
    private static byte[] OldMessage(long offset, CompressionType codec, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        using WireBuffer message = new();
        message.WriteInt64(offset);
        message.WriteInt32(22 + key.Length + value.Length);
        message.WriteInt32(0);
        message.WriteInt8(1);
        message.WriteInt8((sbyte)codec);
        message.WriteInt64(NowMs);
        message.WriteInt32(key.Length);
        message.WriteRaw(key);
        message.WriteInt32(value.Length);
        message.WriteRaw(value);
        return message.ToArray();
    }

    private static RecordBatchView View(byte[] batch)
    {
        Assert.Equal(RecordBatchStatus.Ok, RecordBatchView.TryRead(batch, out RecordBatchView view));
        return view;
    }

    private static byte[] Clean(BatchCleaner cleaner, byte[] batch) => cleaner.Clean(View(batch), out _).ToArray();

    private static string Describe(byte[] batch)
    {
        List<string> left = [];
        using RecordReader records = new(View(batch));
        while (records.MoveNext())
        {
            string key = Encoding.ASCII.GetString(records.Current.Key);
            left.Add($"{(records.Current.HasValue ? key : key.ToUpperInvariant())}{records.Current.Offset}");
        }

        return $"{View(batch).BaseOffset}-{View(batch).LastOffset} {string.Join(' ', left)}";
    }

    private byte[] Noted(byte[] batch)
    {
        using RecordReader records = new(View(batch));
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.HasKey) Assert.True(_keys.TryPut(record.Key, record.Offset, isTombstone: !record.HasValue));
        }

        _keys.Pass(View(batch).LastOffset);
        return batch;
    }

    private BatchCleaner Cleaner(long replicatedEnd = long.MaxValue) =>
        new(new(_keys, FirstUncleanable: 100, _lastBatches, RetentionMs, ExpiryTime.At(NowMs)), replicatedEnd, holdMsMax: 60_000);
}
