using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// A batch that still accepts the records of further steps. Its records are already applied, at the offsets that they will get. If the
/// append fails, the shard's state is ahead of the log and the shard must be reloaded. Used inside the shard's mailbox only.
/// </summary>
/// <param name="records">The records so far.</param>
/// <param name="baseOffset">Offset of the first record.</param>
/// <param name="wallClockMs">When the first step ran.</param>
/// <param name="dueMs">The deadline for appending the batch, on the monotonic clock.</param>
internal sealed class OpenBatch(RecordBatchBuilder records, long baseOffset, long wallClockMs, long dueMs)
{
    private readonly List<ShardStep> _steps = [];

    public RecordBatchBuilder Records => records;

    public long BaseOffset => baseOffset;

    public long WallClockMs => wallClockMs;

    public long DueMs => dueMs;

    /// <summary>Offset of the next record.</summary>
    public long NextOffset => baseOffset + records.RecordCount;

    /// <summary>The steps that wait for the batch, including reads.</summary>
    public IReadOnlyList<ShardStep> Steps => _steps;

    public void Add(ShardStep step) => _steps.Add(step);
}
