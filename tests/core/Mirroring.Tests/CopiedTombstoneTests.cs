using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>Once the source has neither a value nor its tombstone, the next backup has neither, whatever replica was copied.</summary>
public sealed class CopiedTombstoneTests
{
    private const long Later = CopiedTombstones.RenewalMsMin;

    [Theory]
    [InlineData(false, "unmarked", false)]
    [InlineData(false, "marked", true)]
    [InlineData(false, "gone", true)]
    [InlineData(true, "marked", false)]
    [InlineData(true, "gone", true)]
    public void A_full_copy_is_renewed_when_the_source_has_moved_on_with_its_tombstone(bool wasMarked, string now, bool renews)
    {
        BackupLog first = new(null) { IsCompacted = true };
        byte[] copied = Tombstone(wasMarked);
        first.Add(new(0, copied, new(0, 1)), LogObjects.Describe(copied, static _ => "key"));
        PointPartition stored = first.Finish(null, 1);

        byte[] source = now == "gone" ? [] : Tombstone(isMarked: now == "marked");

        Assert.Equal(renews, new BackupLog(stored) { IsCompacted = true }.TryRenew(_ => new(source, new(0, 1)), Later));
    }

    [Fact]
    public void A_tombstone_that_a_purge_has_left_in_the_first_batch_renews_nothing()
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(1, "purged"u8.ToArray(), null);
        batch.Append(1, "kept"u8.ToArray(), []);

        Assert.Equal(CopiedTombstones.None, CopiedTombstones.FindFirst(new(0, batch.Build(), new(1, 2)), hasHorizon: null));
    }

    private static byte[] Tombstone(bool isMarked)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions { DeleteHorizonMs = isMarked ? 5 : null });
        batch.Append(1, "key"u8.ToArray(), null);
        return batch.Build();
    }
}
