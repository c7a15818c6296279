using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller;

/// <summary>The error for one part of a command. With a null message the client uses its default text.</summary>
internal sealed record CommandError(ErrorCode Code, string? Message)
{
    public string? Message { get; } = ConfigText.Abridge(Message);

    /// <summary>The client has exceeded its controller mutation quota (KIP-599).</summary>
    public static CommandError QuotaExceeded { get; } = new(ErrorCode.ThrottlingQuotaExceeded, ErrorCode.ThrottlingQuotaExceeded.Message());

    /// <summary>POLICY_VIOLATION with the message of a topic rule; null if there is none.</summary>
    public static CommandError? OfRule(string? violation) => violation is null ? null : new(ErrorCode.PolicyViolation, violation);
}
