namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>The default message of an error code, for responses and tools that have no further detail.</summary>
public static class ErrorTexts
{
    /// <summary>Kafka's exact message where applications and scripts match on it; otherwise this broker's own.</summary>
    public static string Text(this ErrorCode code) => code switch
    {
        ErrorCode.UnknownTopicOrPartition => "This server does not host this topic-partition.",
        ErrorCode.UnknownTopicId => "This server does not host this topic ID.",
        ErrorCode.OffsetOutOfRange => "The requested offset is not within the range of offsets maintained by the server.",
        ErrorCode.GroupIdNotFound => "The group id does not exist.",
        ErrorCode.NonEmptyGroup => "The group is not empty.",
        ErrorCode.GroupSubscribedToTopic =>
            "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.",
        ErrorCode.TopicAuthorizationFailed => "Topic authorization failed.",
        ErrorCode.GroupAuthorizationFailed => "Group authorization failed.",
        ErrorCode.ClusterAuthorizationFailed => "Cluster authorization failed.",
        ErrorCode.TransactionalIdAuthorizationFailed => "Transactional Id authorization failed.",
        _ => code.Message(),
    };
}
