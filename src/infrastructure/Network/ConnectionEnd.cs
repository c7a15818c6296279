namespace KafkaCompatBroker.Network;

/// <summary>Why a connection closes, with the detail for the log line.</summary>
internal sealed record ConnectionEnd(CloseReason Reason, string? Detail);
