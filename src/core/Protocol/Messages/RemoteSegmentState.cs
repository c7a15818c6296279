namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>The values of the field RemoteLogSegmentState in the records of <see cref="RemoteLogRecords.Topic"/>.</summary>
public enum RemoteSegmentState : sbyte
{
    CopyStarted = 0,
    CopyFinished = 1,
    DeleteStarted = 2,
    DeleteFinished = 3,
}
