using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tiering;

/// <summary>The state of one tiered replica, for monitoring. Only a leader has lag.</summary>
/// <param name="Name">The partition.</param>
/// <param name="IsLeader">Whether this broker leads it.</param>
/// <param name="Remote">The copied segments.</param>
/// <param name="CopyLag">The full local segments that are not copied.</param>
/// <param name="DeleteLag">The remote segments that wait for deletion.</param>
/// <param name="LastError">Why the last run failed; null if it did not.</param>
public sealed record TieredPartitionReport(
    TopicPartition Name, bool IsLeader, SegmentTotal Remote, SegmentTotal CopyLag, SegmentTotal DeleteLag, string? LastError)
{
    /// <summary>The remote segments that do not fit the leader's epochs.</summary>
    public int DivergentSegments { get; init; }
}

/// <summary>The number and size of some segments.</summary>
public readonly record struct SegmentTotal(int Segments, long Bytes)
{
    internal static SegmentTotal Of(IEnumerable<int> sizes) =>
        sizes.Aggregate(default(SegmentTotal), static (sum, size) => new(sum.Segments + 1, sum.Bytes + size));
}
