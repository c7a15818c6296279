using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Records;
using static KafkaCompatBroker.Mirroring.Tests.SourceLogs;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class CopyCursorTests
{
    private static readonly LogRange UpTo20 = new(0, 20);

    [Fact]
    public void Any_log_is_copied_exactly_however_fetches_end_and_appends_are_lost()
    {
        for (int seed = 0; seed < 400; seed++)
        {
            Random random = new(seed);
            (List<byte[]> source, LogRange range) = RandomLog(random);
            List<byte[]> copy = [];

            LogRange copied = CopyWithCrashes(random, source, range, copy);

            Assert.True(copied == range, $"seed {seed}: {copied} of {range}");
            Assert.True(
                Records(source).Where(record => record.Offset >= range.Start)
                    .SequenceEqual(Records(copy).Where(record => record.Offset >= range.Start)),
                $"seed {seed}");
            Assert.All(copy, static bytes => Assert.True(View(bytes).IsCrcValid() && !LostBatch.Is(View(bytes))));
            Assert.All(copy, static bytes => Assert.True(View(bytes).ProducerId is -1 or >= MirrorNote.ProducerIdBit));
            Assert.DoesNotContain(copy, static bytes => BatchRewriting.IsUnknownControl(View(bytes)));
        }
    }

    [Fact]
    public void Arbitrary_bytes_fail_only_their_partition() => Fuzz.Bytes(
        [[.. Batch(0, 4), .. Batch(new() { BaseOffset = 5, Codec = CompressionType.Lz4, ProducerId = 3 }, Offsets(5, 9))]],
        bytes => Fuzz.RunsWithout<CopyException>(() => Cursor(Batch(0, 2), UpTo20).Take(new(bytes.ToArray(), UpTo20))));

    [Fact]
    public void A_backup_gets_the_bytes_of_the_source()
    {
        byte[] batch = Batch(new() { ProducerId = 0, PartitionLeaderEpoch = 7 }, Offsets(0, 4));

        Assert.Equal(batch, Cursor(null, UpTo20, new()).Take(Fetch(UpTo20, batch))!.Batches.ToArray());
    }

    [Fact]
    public void The_same_last_batch_proves_the_log_without_reading_the_copy()
    {
        byte[] last = Batch(new() { ProducerId = 5 }, Offsets(0, 4));
        byte[] marked = [.. last];
        BatchRewriting.MarkProducer(marked);
        CopyCursor cursor =
            new(new(new(0, 5), SameLog.MarkOf(View(marked))), new(0, 5), new() { Limit = 5 }, () => throw new IOException());

        Assert.Equal((4, last.Length), (cursor.FetchOffset, cursor.FetchBytes(1_000_000)));
        Assert.Null(cursor.Take(Fetch(new(0, 5), last)));
        Assert.True(cursor.IsAtLimit);
    }

    [Fact]
    public void Nothing_is_appended_before_the_proof()
    {
        CopyCursor cursor = Cursor(Batch(0, 4), new(2, 20));

        Assert.Null(cursor.Take(new(Batch(0, 4).AsMemory(0, 30), new(2, 20))));
        Assert.False(cursor.IsProven);
    }

    [Fact]
    public void A_batch_that_begins_inside_the_copy_loses_the_records_that_the_copy_has()
    {
        Piece piece = Cursor(Batch(0, 4), UpTo20).Take(Fetch(UpTo20, Batch(3, 7), Batch(8, 9)))!;

        Assert.Equal([5, 6, 7], Records(Split(piece.Batches.Span)).Select(static record => record.Offset));
        Assert.Equal((5, 8), (piece.ExpectedEnd, piece.Range.End));
    }

    [Fact]
    public void A_source_that_does_not_continue_the_copy_needs_a_new_one()
    {
        Broken("another record at offset 3", () => Cursor(Batch(0, 4), UpTo20).Take(Fetch(UpTo20, Batch(3, 7, "other"))));
        Broken("ends at offset 3", () => Cursor(Batch(0, 4), new(0, 3)));
        Broken("offsets 5 to 8", () => Cursor(Batch(0, 4), new(9, 20), new()));
        Broken("offsets 5 to 8", () => Cursor(Batch(0, 4), new(9, 20), new() { IsForCluster = true, FollowsStart = false }));

        static void Broken(string text, Func<object?> step)
        {
            CopyException failure = Assert.Throws<CopyException>(step);
            Assert.True(failure.NeedsNewCopy);
            Assert.Contains(text, failure.Message);
        }
    }

    [Theory]
    [InlineData(5, 1, 0, 0, false)]
    [InlineData(6, 1, 0, 0, true)]
    [InlineData(5, 2, 0, 0, true)]
    [InlineData(6, 2, 5, 20, true)]
    [InlineData(6, 2, 6, 20, false)]
    [InlineData(6, 2, 7, 20, true)]
    public void A_gap_is_passed_only_if_it_is_known_to_hide_no_tombstone(long first, long step, long tombstone, long knownEnd, bool fails)
    {
        byte[] next = Batch(new() { BaseOffset = first }, [first, first + step]);
        CopyCursor cursor = Cursor(Batch(0, 4), UpTo20);

        Exception? failure = Record.Exception(() => cursor.Take(Fetch(UpTo20, Batch(0, 4), next), new([tombstone], knownEnd)));

        Assert.Equal(fails, failure is CopyException { NeedsKeyCheck: true });
        Assert.NotNull(Cursor(Batch(0, 4), UpTo20).Take(Fetch(UpTo20, Batch(0, 4), next)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(70)]
    public void The_batches_before_a_damaged_one_are_copied(int position)
    {
        byte[] damaged = Batch(5, 9);
        damaged[position] ^= 1;
        CopyCursor cursor = Cursor(null, UpTo20);

        Assert.Equal(5, cursor.Take(Fetch(UpTo20, Batch(0, 4), damaged))!.Range.End);
        if (position < sizeof(long)) Assert.Null(cursor.Take(Fetch(UpTo20, damaged)));
        Assert.Contains("offset 5 is damaged", Assert.Throws<CopyException>(() => cursor.Take(Fetch(UpTo20, damaged))).Message);
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, null)]
    public void The_start_follows_the_source_without_new_records(bool follows, int? start) => Assert.Equal(
        start, Cursor(Batch(0, 4), new(0, 5), new() { FollowsStart = follows }).Take(Fetch(new(3, 5), Batch(0, 4)))?.Range.Start);

    [Fact]
    public void A_batch_beyond_the_high_watermark_of_its_response_is_no_damage()
    {
        CopyCursor cursor = Cursor(null, new(0, 0));

        Assert.Equal(5, cursor.Take(Fetch(new(0, 0), Batch(0, 4)))!.Range.End);
        Assert.Null(cursor.Take(Fetch(new(0, 7), Batch(7, 9))));
        Assert.Equal(10, cursor.Take(Fetch(new(0, 10), Batch(7, 9)))!.Range.End);
    }

    [Fact]
    public void A_batch_without_a_largest_timestamp_gets_that_of_its_records_and_still_proves_the_log()
    {
        byte[] batch = Batch(0, 4);
        RecordBatchEdit.SetMaxTimestamp(batch, TimestampType.CreateTime, -1);

        byte[] copied = Cursor(null, UpTo20).Take(Fetch(UpTo20, batch))!.Batches.ToArray();

        Assert.Equal(Batch(0, 4), copied);
        Assert.Equal(10, Cursor(copied, UpTo20).Take(Fetch(UpTo20, batch, Batch(5, 9)))!.Range.End);
    }

    [Fact]
    public void An_append_has_one_batch_however_small_the_segments_are() =>
        Assert.Equal(5, Cursor(null, UpTo20, new() { PieceBytesMax = 1 }).Take(Fetch(UpTo20, Batch(0, 4), Batch(5, 9)))!.Range.End);

    [Fact]
    public void The_start_follows_only_as_far_as_it_may()
    {
        CopyCursor cursor = Cursor(Batch(0, 4), new(0, 5), new());

        Assert.Null(cursor.Take(Fetch(new(3, 5), Batch(0, 4)), startMax: 0));
        Assert.Equal(2, cursor.Take(default, startMax: 2)?.Range.Start);
        Assert.Equal(3, cursor.Take(default, startMax: 4)?.Range.Start);
    }

    private static (List<byte[]> Batches, LogRange Range) RandomLog(Random random)
    {
        List<byte[]> batches = [];
        long first = random.GetItems<long>([0, 1_000, 5_000_000_000], 1)[0];
        long next = first;
        for (int count = random.Next(25); count > 0; count--)
        {
            next += random.GetItems<long>([0, 0, 0, 0, 0, 7, 3_000_000_000], 1)[0];
            long last = next + random.Next(6);
            RecordBatchOptions options = new() { BaseOffset = next, ProducerId = random.Next(-1, 2), ProducerEpoch = 0 };
            batches.Add(random.Next(8) switch
            {
                0 => ControlRecords.Batch(
                    ControlRecordType.Commit, new byte[6], 1, options with { ProducerId = 0, IsTransactional = true }),
                1 => ControlRecords.Batch((ControlRecordType)99, [], 1, options),
                _ => Batch(
                    options with { LastOffset = last, Codec = (CompressionType)random.Next(5) },
                    Offsets(next, last).Where(offset => offset == last || random.Next(4) > 0)),
            });
            next = View(batches[^1]).NextOffset;
        }

        long end = next + (random.Next(3) == 0 ? 9 : 0);
        return (batches, new(Math.Min(end, first + random.Next(4)), end));
    }

    private static LogRange CopyWithCrashes(Random random, List<byte[]> source, LogRange range, List<byte[]> copy)
    {
        LogRange copied = default;
        CopyRules rules = new() { IsForCluster = true, Limit = range.End };
        for (CopyCursor? cursor = null; cursor is not { IsAtLimit: true } || copied != range;)
        {
            cursor ??= new(new(copied, copy.Count > 0 ? SameLog.MarkOf(View(copy[^1])) : null), range, rules, () => copy[^1]);
            byte[] rest = [.. source.Where(bytes => View(bytes).NextOffset > cursor.FetchOffset).SelectMany(static bytes => bytes)];
            Piece? piece = cursor.Take(new(rest.AsMemory(0, random.Next(rest.Length + 1)), range, IsGapToEnd: rest.Length == 0));
            bool isLost = random.Next(6) == 0;
            if (piece is not null && !isLost)
            {
                List<byte[]> batches = Split(piece.Batches.Span);
                Assert.Equal(copied.End, piece.ExpectedEnd);
                Assert.True(batches.Count == 0 || View(batches[0]).BaseOffset >= copied.End);
                Assert.True(batches.Count == 0 || View(batches[^1]).NextOffset - View(batches[0]).BaseOffset <= int.MaxValue);
                copy.AddRange(batches);
                copied = new(piece.Range.Start, copy.Count > 0 ? View(copy[^1]).NextOffset : 0);
            }

            if (isLost || random.Next(6) == 0) cursor = null;
        }

        return copied;
    }
}
