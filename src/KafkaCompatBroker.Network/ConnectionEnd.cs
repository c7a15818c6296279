namespace KafkaCompatBroker.Network;

/// <summary>Why a connection closes, with the detail for the log line.</summary>
internal readonly record struct ConnectionEnd(CloseReason Reason, string? Detail);
