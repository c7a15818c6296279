namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>What answers and tools say of an error when there is nothing more to tell than its code.</summary>
public static class ErrorTexts
{
    /// <summary>The words of Kafka's answer where applications and scripts match on them, else this broker's own.</summary>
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
