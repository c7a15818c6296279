using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>Whether acknowledgements are accepted, and the state change that must be written before they take effect.</summary>
/// <param name="Error">INVALID_REQUEST, INVALID_RECORD_STATE, or None.</param>
/// <param name="Reason">What exactly is wrong.</param>
/// <param name="Change">Empty with an error, and when nothing has to be written.</param>
public sealed record AcknowledgeOutcome(ErrorCode Error, string? Reason, DeliveryChange Change);
