using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A scan passes the ordinary batches of a window together, and must judge them as it does one by one.</summary>
public class BatchScannerTests
{
    [Fact]
    public void A_scan_finds_the_same_batches_and_damage_whatever_the_size_of_its_window()
    {
        int damaged = 0;
        for (int seed = 0; seed < 10_000; seed++)
        {
            // A window that holds only a header leaves every batch to the general rules.
            string alone = ScanRandomSegment(seed, windowBytes: 1);
            Assert.Equal($"seed {seed}: {alone}", $"seed {seed}: {ScanRandomSegment(seed, windowBytes: 64 + (seed % 3_000))}");
            damaged += alone.Contains(nameof(DamagedRange), StringComparison.Ordinal) ? 1 : 0;
        }

        Assert.InRange(damaged, 3_000, 9_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void An_epoch_is_looked_up_a_few_times_for_all_its_batches_also_between_gaps(int offsetStep)
    {
        const int Count = 3_000;
        var history = new EpochHistory();
        history.Load([new(4, 0), new(7, 1_500)]);
        byte[] file = Segment(Count, offsetStep, history);
        int lookUps = 0;
        using var scanner = new BatchScanner(Reader(file), file.Length, 0, Count * offsetStep)
        {
            EpochFrom = offset =>
            {
                lookUps++;
                return history.EpochFrom(offset);
            },
        };

        Assert.True(scanner.TryScanTo(file.Length, visit: null));
        Assert.Equal((file.Length, ((Count - 1) * offsetStep) + 1), (scanner.Position, scanner.NextOffset));
        Assert.InRange(lookUps, 2, 20);
    }

    [Fact]
    public void The_range_of_an_epoch_ends_where_the_next_begins()
    {
        var history = new EpochHistory();
        history.Load([new(4, 10), new(7, 20)]);
        Assert.Equal(
            [new(-1, 10), new(4, 20), new(4, 20), new EpochRange(7, long.MaxValue)], ((long[])[9, 10, 19, 20]).Select(history.EpochFrom));
    }

    // A mistake here ends the test process with SIGBUS.
    [MappingFact]
    public void A_mapping_is_checked_again_after_a_visitor_has_waited()
    {
        using var home = new TestDirectory();
        using SegmentFile file = new(Path.Combine(home.Path, "0.log"), new OpenSegments(16), MappedFileTests.Budget());
        file.Write(0, [], Segment(3_000, offsetStep: 1, new EpochHistory()));
        using var scanner = new BatchScanner(
            file.ReadInto, file.FileLength, 0, 3_000, (position, length) => file.TryMap(position, length, MappedContent.Records));

        Assert.False(scanner.TryScanToEnd((in RecordBatchView batch, int _) =>
        {
            if (batch.BaseOffset != 100) return;
            using (var other = new FileStream(file.Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite)) other.SetLength(0);
            Thread.Sleep(50);
        }));
        Assert.Equal(101, scanner.NextOffset);
    }

    private static byte[] Segment(int count, int offsetStep, EpochHistory history) =>
    [
        .. Enumerable.Range(0, count).Select(at => at * offsetStep)
            .SelectMany(offset => Batches.Assigned(Batches.Of("value"), offset, history.EpochOf(offset))),
    ];

    private static SegmentBytesReader Reader(byte[] file) => (position, destination) =>
    {
        int count = Math.Min(destination.Length, file.Length - position);
        file.AsSpan(position, count).CopyTo(destination);
        return count;
    };

    private static string ScanRandomSegment(int seed, int windowBytes)
    {
        var random = new Random(seed);
        var history = new EpochHistory();
        (byte[] file, long end) = RandomSegment(random, history);
        long knownEnd = random.Next(3) == 0 ? random.NextInt64(end) : long.MaxValue;
        using var scanner = new BatchScanner(Reader(file), file.Length, 0, end + random.Next(-2, 6))
        {
            WindowBytes = windowBytes,
            CleanEnd = random.Next(3) == 0 ? end : 0,
            ExpectsNoGap = random.Next(2) == 0,
            MayEndInLowerEpoch = random.Next(2) == 0,
            EpochFrom = offset => offset < knownEnd ? history.EpochFrom(offset).Below(knownEnd) : EpochRange.Unknown,
        };
        var seen = new List<object>();
        BatchVisitor? visit = random.Next(2) == 0 ? null : (in RecordBatchView batch, int at) => seen.Add((batch.BaseOffset, at));
        seen.Add((scanner.TryScanTo(random.Next(file.Length), visit), scanner.Position, scanner.NextOffset));
        while (!scanner.TryScanTo(file.Length, visit)) seen.Add(scanner.SkipDamage());
        return $"{string.Join(' ', seen)} {scanner.NextOffset}";
    }

    // Some have gaps, some a history that misses an epoch or has it at the wrong offset, and most have a damaged header or checksum.
    private static (byte[] File, long End) RandomSegment(Random random, EpochHistory history)
    {
        var batches = new List<byte[]>();
        (long offset, int epoch, int gapOdds) = (0, random.Next(-1, 2), random.GetItems([1, 8, 1_000], 1)[0]);
        history.Assign(epoch, 0);
        for (int count = random.Next(2, 16); count > 0; count--)
        {
            offset += random.Next(gapOdds) == 0 ? random.Next(4) : 0;
            int shift = random.Next(4) == 0 ? random.Next(-3, 4) : 0;
            if (random.Next(6) == 0) history.Assign(++epoch + (random.Next(8) / 7), offset + shift);
            int records = random.Next(1, 3);
            batches.Add(Batches.Assigned(Batches.Of([.. Enumerable.Repeat("value", records)]), offset, epoch));
            offset += records;
        }

        for (int faults = random.Next(4); faults > 0; faults--) Damage(batches[random.Next(batches.Count)], random);
        return ([.. batches.SelectMany(static batch => batch)], offset);
    }

    private static void Damage(byte[] batch, Random random)
    {
        switch (random.Next(4))
        {
            case 0:
                RecordBatchEdit.SetBaseOffset(batch, BinaryPrimitives.ReadInt64BigEndian(batch) + random.Next(-3, 4));
                break;
            case 1:
                RecordBatchEdit.SetPartitionLeaderEpoch(batch, random.Next(-2, 5));
                break;
            case 2:
                BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(RecordBatchLayout.LastOffsetDelta), random.Next(-2, 3));
                RecordBatchEdit.WriteCrc(batch);
                break;
            default:
                batch[random.Next(batch.Length)] ^= (byte)(1 << random.Next(8));
                break;
        }
    }
}
