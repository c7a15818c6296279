using KafkaCompatBroker.Coordination.Audit;
using KafkaCompatBroker.Coordination.Policies;

namespace KafkaCompatBroker.Registry;

/// <summary>The authenticated sender of a request.</summary>
/// <param name="Rights">What it may do.</param>
/// <param name="Audit">Receives its changes and refusals. A change may be reported after the sender has left.</param>
public sealed record RegistryUser(SubjectRights Rights, Action<AuditedAction, AuditOutcome> Audit);
