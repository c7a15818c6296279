namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>
/// Holds the offset of a partition, which each commit overwrites. A new object in an old table would survive, and every collection of the
/// young generation would have to find and move it. Offsets stored in the table itself would make its spare capacity expensive.
/// </summary>
internal sealed class OffsetSlot(in CommittedOffset first)
{
    public CommittedOffset Value { get; private set; } = first;

    public void Replace(in CommittedOffset next) => Value = next with
    {
        MovedMs = next.Offset == Value.Offset ? Value.MovedMs : next.MovedMs,
        Metadata = next.Metadata == Value.Metadata ? Value.Metadata : next.Metadata,
    };
}
