namespace KafkaCompatBroker.Protocol.Records;

/// <summary>
/// The empty batch that stands for offsets whose records were damaged beyond repair. Clients and followers take it for an empty batch of
/// compaction; unlike those it has neither a timestamp nor a producer, so that another replica does not mistake it for a good copy.
/// </summary>
public static class LostBatch
{
    /// <summary>The batch for the offsets from <paramref name="baseOffset"/> to <paramref name="lastOffset"/>, both inclusive.</summary>
    public static byte[] Build(long baseOffset, long lastOffset, int leaderEpoch) => new RecordBatchBuilder(
        new RecordBatchOptions { BaseOffset = baseOffset, LastOffset = lastOffset, PartitionLeaderEpoch = leaderEpoch }).Build();

    /// <summary>Whether a batch is a placeholder for lost records.</summary>
    public static bool Is(in RecordBatchView batch) => batch.RecordCount == 0 && batch.MaxTimestamp == -1 && !batch.HasProducerId;
}
