using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>Everything that the names of a remote segment's objects are made of.</summary>
public readonly record struct RemoteSegmentKey(string Topic, Uuid TopicId, int Partition, long StartOffset, Uuid SegmentId)
{
    public static RemoteSegmentKey Of(RemoteLogSegmentMetadataRecord segment)
    {
        var partition = segment.RemoteLogSegmentId.TopicIdPartition;
        return new(partition.Name, partition.Id, partition.Partition, segment.StartOffset, segment.RemoteLogSegmentId.Id);
    }

    /// <summary>The id in the form that records have.</summary>
    public RemoteLogSegmentMetadataRecord.RemoteLogSegmentIdEntry ToRecordId() =>
        new() { Id = SegmentId, TopicIdPartition = new() { Name = Topic, Id = TopicId, Partition = Partition } };

    public override string ToString() => $"segment {SegmentId} of {Topic}-{Partition} at offset {StartOffset}";
}
