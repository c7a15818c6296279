using System.Security.Authentication;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>Maps protocol errors to the exception class names of Apache Kafka's client, which scripts look for in tool output.</summary>
public static class KafkaErrors
{
    private const string Package = "org.apache.kafka.common.errors.";

    /// <summary>The exception class of an error. Most are the error's name followed by "Exception".</summary>
    public static string ExceptionName(ErrorCode code) => Package + code switch
    {
        ErrorCode.UnknownServerError => "UnknownServerException",
        ErrorCode.CorruptMessage => "CorruptRecordException",
        ErrorCode.RequestTimedOut => "TimeoutException",
        ErrorCode.MessageTooLarge => "RecordTooLargeException",
        ErrorCode.RecordListTooLarge => "RecordBatchTooLargeException",
        ErrorCode.StaleControllerEpoch => "ControllerMovedException",
        ErrorCode.TopicAlreadyExists => "TopicExistsException",
        ErrorCode.InvalidConfig => "InvalidConfigurationException",
        ErrorCode.InvalidTopicException or ErrorCode.NetworkException => code.ToString(),
        ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
            or ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.DelegationTokenAuthorizationFailed =>
            code.ToString().Replace("Failed", "Exception", StringComparison.Ordinal),
        ErrorCode.NonEmptyGroup => "GroupNotEmptyException",
        ErrorCode.InvalidTxnState => "InvalidTxnStateException",
        ErrorCode.InvalidProducerIdMapping => "InvalidPidMappingException",
        ErrorCode.KafkaStorageError => "KafkaStorageException",
        ErrorCode.SaslAuthenticationFailed => "SaslAuthenticationException",
        ErrorCode.DelegationTokenAuthDisabled => "DelegationTokenDisabledException",
        ErrorCode.DelegationTokenRequestNotAllowed => "UnsupportedByAuthenticationException",
        ErrorCode.OutOfOrderSequenceNumber => "OutOfOrderSequenceException",
        ErrorCode.DuplicateSequenceNumber => "DuplicateSequenceException",
        _ => code + "Exception",
    };

    /// <summary>Formats an exception as Apache Kafka's tools do: class name and message.</summary>
    public static string WithName(Exception problem) => problem switch
    {
        ServerErrorException refusal => refusal.WithName,
        TimeoutException => $"{Package}TimeoutException: {problem.Message}",
        AuthenticationException => $"{Package}SslAuthenticationException: {problem.Message}",
        _ => problem.Message,
    };

    /// <summary>Formats an exception as Apache Kafka's tools do when it is wrapped in an ExecutionException.</summary>
    public static string AsCause(Exception problem) =>
        (problem is ServerErrorException or TimeoutException ? "java.util.concurrent.ExecutionException: " : "") + WithName(problem);

    /// <summary>The error of a topic, with its name.</summary>
    public static ServerErrorException OfTopic(MetadataResponse.MetadataResponseTopic topic) => new(topic.ErrorCode, topic.ErrorCode switch
    {
        ErrorCode.TopicAuthorizationFailed => $"Not authorized to access topics: [{topic.Name}]",
        ErrorCode.InvalidTopicException => $"Invalid topics: [{topic.Name}]",
        _ => null,
    });
}
