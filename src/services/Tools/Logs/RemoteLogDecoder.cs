using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>Records of __remote_log_metadata, in the text that Apache Kafka's tool prints.</summary>
internal sealed class RemoteLogDecoder : IRecordDecoder
{
    private static readonly string[] SegmentStates =
        ["COPY_SEGMENT_STARTED", "COPY_SEGMENT_FINISHED", "DELETE_SEGMENT_STARTED", "DELETE_SEGMENT_FINISHED"];

    private static readonly string[] PartitionStates = ["DELETE_PARTITION_MARKED", "DELETE_PARTITION_STARTED", "DELETE_PARTITION_FINISHED"];

    public (string? Key, string? Value) Read(RecordView record)
    {
        try
        {
            return (null, Text(RemoteLogRecords.Read(record.Value.ToArray())));
        }
        catch (WireFormatException problem)
        {
            return (null, $"Error at offset {record.Offset}, skipping. {problem.Message}");
        }
    }

    private static string Text(IMessage record) => record switch
    {
        RemoteLogSegmentMetadataRecord { RemoteLogSegmentId: { TopicIdPartition: var partition } id } segment =>
            $"RemoteLogSegmentMetadata{{{SegmentId(partition.Id, partition.Name, partition.Partition, id.Id)}, "
            + $"startOffset={segment.StartOffset}, endOffset={segment.EndOffset}, brokerId={segment.BrokerId}, "
            + $"maxTimestampMs={segment.MaxTimestampMs}, eventTimestampMs={segment.EventTimestampMs}, "
            + $"segmentLeaderEpochs={{{Epochs(segment)}}}, segmentSizeInBytes={segment.SegmentSizeInBytes}, "
            + $"{Custom(segment.CustomMetadata)}, {State(SegmentStates, segment.RemoteLogSegmentState)}, "
            + $"txnIdxEmpty={(segment.TxnIndexEmpty ? "true" : "false")}}}",
        RemoteLogSegmentMetadataUpdateRecord { RemoteLogSegmentId: { TopicIdPartition: var partition } id } update =>
            $"RemoteLogSegmentMetadataUpdate{{{SegmentId(partition.Id, partition.Name, partition.Partition, id.Id)}, "
            + $"{Custom(update.CustomMetadata)}, {State(SegmentStates, update.RemoteLogSegmentState)}, "
            + $"eventTimestampMs={update.EventTimestampMs}, brokerId={update.BrokerId}}}",
        RemotePartitionDeleteMetadataRecord { TopicIdPartition: var partition } deletion =>
            $"RemotePartitionDeleteMetadata{{topicPartition={partition.Id}:{partition.Name}-{partition.Partition}, "
            + $"{State(PartitionStates, deletion.RemotePartitionDeleteState)}, eventTimestampMs={deletion.EventTimestampMs}, "
            + $"brokerId={deletion.BrokerId}}}",

        // The snapshot record, which no broker writes to the topic.
        _ => ControlText.Json((IJsonMessage)record, version: 0),
    };

    private static string SegmentId(Uuid topicId, string topic, int partition, Uuid id) =>
        $"remoteLogSegmentId=RemoteLogSegmentId{{topicIdPartition={topicId}:{topic}-{partition}, id={id}}}";

    private static string Epochs(RemoteLogSegmentMetadataRecord segment) => string.Join(
        ", ",
        segment.SegmentLeaderEpochs.OrderBy(static epoch => epoch.LeaderEpoch)
            .Select(static epoch => $"{epoch.LeaderEpoch}={epoch.Offset}"));

    private static string Custom(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } custom ? $"customMetadata=Optional[CustomMetadata{{{custom.Length} bytes}}]" : "customMetadata=Optional.empty";

    private static string State(string[] names, sbyte state) => $"state={names.ElementAtOrDefault(state) ?? "null"}";
}
